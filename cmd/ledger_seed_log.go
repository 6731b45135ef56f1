package cmd

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/importer/value"
	"reprise.dev/reprise/batch/seed"
	"reprise.dev/reprise/tui/text"
)

// seedReview returns why a provider's log has put an effect in doubt; nil if none has.
func (a *app) seedReview(ctx context.Context, key string) (*seed.Review, error) {
	pool, err := a.migrated(ctx)
	if err != nil {
		return nil, err
	}
	return seed.ReviewOf(ctx, pool, key)
}

// seedLogs prints how the lines of logs without event ids were matched.
func (s sheet) seedLogs(r seed.Report) {
	row := func(first string, what text.Text, args ...any) {
		fmt.Fprintf(s.w, "%12s  %s\n", first, s.say(what, args...))
	}
	count := func(n int64, what text.Text) {
		if n > 0 {
			row(s.Int(n), what)
		}
	}
	for _, kind := range slices.Sorted(maps.Keys(r.Logs)) {
		log := r.Logs[kind]
		if log.Matched+log.Unclear+log.Stray == 0 {
			continue
		}
		s.line(text.Text{"the log of %s:", "o log de %s:"}, kind)
		count(log.Matched, text.Text{"lines are each of one effect", "linhas são, cada uma, de um só efeito"})
		count(log.Unclear, text.Text{
			"lines may be of an effect, but prove nothing", "linhas podem ser de um efeito, mas nada provam",
		})
		count(log.Review, text.Text{
			"effects may have been sent: uncertain, for a person to decide",
			"efeitos podem ter sido enviados: incertos, para uma pessoa decidir",
		})
		for _, review := range log.Reviews {
			row("", text.Text{`"%s": %s`, `"%s": %s`}, review.Key, review.Why)
		}
		count(log.Reserved, text.Text{
			"effects may have been sent, but are reserved in the ledger and stay so: a runner may send them",
			"efeitos podem ter sido enviados, mas estão reservados no ledger e ficam assim: um executor pode enviá-los",
		})
		count(log.Stray, text.Text{
			"lines match no effect, and keep none from being sent",
			"linhas não correspondem a nenhum efeito, e não impedem nenhum envio",
		})
		for _, l := range log.Strays {
			var cells []string
			for _, column := range slices.Sorted(maps.Keys(l.Values)) {
				cells = append(cells, fmt.Sprintf("%s=%q", column, value.Excerpt(l.Values[column])))
			}
			row("", text.Text{"%s line %s, %s: %s", "%s linha %s, %s: %s"}, l.File, digits(l.Line), l.At,
				strings.Join(cells, " "))
		}
	}
}
