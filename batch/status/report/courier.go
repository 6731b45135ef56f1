package report

import (
	"bytes"
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/schema/bilingual"
)

// Courier creates reports and delivers them to their targets.
type Courier struct {
	Pool     *pgxpool.Pool
	Store    *store.Store
	Next     func(time.Time) []record.NextFiring // the configured schedules
	Limits   status.Limits
	Sources  []string // the configured ones
	Language message.Language
	Zone     *time.Location
	Handlers record.Handlers // for the words of a report; may be nil

	To     map[string]Target // by name
	Ending []record.State    // final states that are reported
}

// Targets returns the names of the targets.
func (c *Courier) Targets() []string { return slices.Sorted(maps.Keys(c.To)) }

// States returns the final states that are reported.
func (c *Courier) States() []record.State { return c.Ending }

// Deliver sends the report of a replay, or of the 24 hours before until if id is "".
func (c *Courier) Deliver(ctx context.Context, id string, until time.Time, target string) error {
	to, ok := c.To[target]
	if !ok {
		return bilingual.Errorf(
			"report to %s: this runner's configuration has no such target",
			"relatório para %s: a configuração deste executor não tem esse destino",
			target,
		)
	}
	var r Report
	var err error
	if id != "" {
		r, err = OfReplay(ctx, c.Pool, c.Store, id)
	} else {
		from := schedule.DayBefore(until, cmp.Or(c.Zone, time.UTC))
		q := status.Query{Since: from, Next: c.Next, Limits: c.Limits, Sources: c.Sources}
		r, err = OfStatus(ctx, c.Pool, q, until)
	}
	if err != nil {
		return err
	}
	r.Language, r.Zone = c.Language, c.Zone
	if c.Handlers != nil {
		r.Handlers = &c.Handlers
	}
	l, err := letterOf(r)
	if err != nil {
		return err
	}
	return to.Send(ctx, l)
}

func letterOf(r Report) (Letter, error) {
	l := Letter{Name: r.Name(), Subject: r.Subject(), Brief: r.Brief()}
	var text, html, data bytes.Buffer
	for format, to := range map[Format]*bytes.Buffer{
		Text: &text, HTML: &html,
		JSON: &data,
	} {
		if err := r.Write(to, format); err != nil {
			return l, err
		}
	}
	l.Text, l.HTML, l.JSON = text.String(), html.String(), data.Bytes()
	return l, nil
}
