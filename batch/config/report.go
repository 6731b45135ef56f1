package config

import (
	"log/slog"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status/report"
	"reprise.dev/reprise/batch/store"
)

// places returns the targets of reports, by name.
func (c *Config) places() map[string]report.Target {
	to := map[string]report.Target{}
	if c.Report.Folder != "" {
		to["folder"] = report.Folder(c.Report.Folder)
	}
	if c.Mail.Host != "" {
		for _, one := range c.Mail.Each() { // one refused mailbox does not stop the other reports
			to["mail to "+one.To] = one
		}
	}
	if c.Webhook.URL != "" {
		to["webhook"] = c.Webhook
	}
	return to
}

func (c *Config) targets() []string { return slices.Sorted(maps.Keys(c.places())) }

// OpenCourier returns the sender of reports; nil without a target.
func (c *Config) OpenCourier(pool *pgxpool.Pool, st *store.Store) *report.Courier {
	to := c.places()
	if len(to) == 0 {
		return nil
	}
	courier := &report.Courier{
		Pool: pool, Store: st, Next: c.NextFirings, Limits: c.StatusLimits(), Zone: c.Location(), To: to,
		Sources: slices.Collect(maps.Keys(c.Sources)), Handlers: c.Handlers(),
	}
	if c.Language == "pt" {
		courier.Language = message.Portuguese
	}
	switch c.Report.Replays {
	case "all":
		courier.Ending = []record.State{record.Done, record.Partial, record.Failed, record.Cancelled}
	case "attention":
		courier.Ending = []record.State{record.Partial, record.Failed}
	}
	return courier
}

// OpenPings returns the client of the health service; nil without one.
func (c *Config) OpenPings(log *slog.Logger) *report.Pings { return report.NewPings(c.Health, log) }
