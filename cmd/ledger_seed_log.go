package cmd

import (
	"context"
	"maps"
	"slices"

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
	count := func(n int64, what text.Text) {
		if n > 0 {
			s.seedRow(s.Int(n), what)
		}
	}
	for _, kind := range slices.Sorted(maps.Keys(r.Logs)) {
		log := r.Logs[kind]
		if log.Account.First.IsZero() {
			continue
		}
		s.printAccount(kind, log.Account)
		count(log.Review, text.Text{
			"effects may have been sent: uncertain, for a person to decide",
			"efeitos podem ter sido enviados: incertos, para uma pessoa decidir",
		})
		for _, review := range log.Reviews {
			s.seedRow("", text.Text{`"%s": %s`, `"%s": %s`}, review.Key, review.Why)
		}
		count(log.Reserved, text.Text{
			"effects may have been sent, but are reserved in the ledger and stay so: a runner may send them",
			"efeitos podem ter sido enviados, mas estão reservados no ledger e ficam assim: um executor pode enviá-los",
		})
	}
}
