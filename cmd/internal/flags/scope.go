package flags

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/schema/bilingual"
)

// Scope select the events of a replay, and their handler.
type Scope struct{ From, To, Positions, Zone string }

func (s *Scope) Define(c *cobra.Command, q *record.Request) {
	f := c.Flags()
	f.StringVar(&s.From, "from", "", "`start` of the window, inclusive: date, local time, or timestamp with offset")
	f.StringVar(&s.To, "to", "", "`end` of the window, exclusive")
	f.StringVar(&s.Zone, "zone", "", "time `zone` of --from and --to, such as America/Sao_Paulo (default: the configured one)")
	f.StringVar(&s.Positions, "positions", "", "positions from A to B, both inclusive: `A:B`")
	f.BoolVar(&q.Rewrite, "rewrite-accepted", false,
		"also rewrite and correct the results from before a change that was accepted")
	f.StringArrayVar(&q.Scope.Types, "type", nil, "only events of this `type` (repeat the flag for more)")
	f.StringArrayVar(&q.Scope.Orders, "order", nil, "only events of this `order` (repeat the flag for more)")
	f.StringVar(&q.Handler, "handler", "", "`handler` to use (default: the one for these event types)")
}

func (s *Scope) Parse(scope *record.Scope, times schedule.Reader) error {
	if err := ParseScope(scope, s.From, s.To, s.Positions, s.Zone, times); err != nil {
		return exit.AsUsage(err)
	}
	return nil
}

// ParseScope reads the flags of a scope.
func ParseScope(s *record.Scope, from, to, positions, zone string, times schedule.Reader) error {
	if zone != "" {
		var err error
		if times.Zone, err = schedule.Zone(zone); err != nil {
			return bilingual.Errorf(
				"--zone %q is not a time zone (write it like America/Sao_Paulo)",
				"--zone %q não é um fuso horário (escreva como America/Sao_Paulo)",
				zone,
			)
		}
	}
	for _, end := range []struct {
		flag, text string
		to         **time.Time
	}{{"--from", from, &s.From}, {"--to", to, &s.To}} {
		if end.text == "" {
			continue
		}
		t, _, err := times.Instant(end.text)
		if err != nil {
			return fmt.Errorf("%s: %w", end.flag, err)
		}
		*end.to = &t
	}
	if s.From != nil || s.To != nil {
		s.Zone = times.Zone.String()
	}
	if positions != "" {
		a, b, ok := strings.Cut(positions, ":")
		first, err1 := strconv.ParseInt(a, 10, 64)
		last, err2 := strconv.ParseInt(b, 10, 64)
		if !ok || err1 != nil || err2 != nil {
			return bilingual.Errorf(
				"--positions %q: write A:B, both positions of the log",
				"--positions %q: escreva A:B, duas posições do log",
				positions,
			)
		}
		s.FirstPos, s.LastPos = &first, &last
	}
	return nil
}
