package store

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
)

// AskProviders requests look-ups for uncertain effects, which a runner makes soon. It returns the number of effects
// that will be looked up, which leaves out those whose provider has no look-up. The reviewer's own process calls no
// provider and needs no provider secret.
func (s *Store) AskProviders(ctx context.Context, effects *ledger.Ledger, keys []string) (int64, error) {
	var kinds []string
	for kind, rule := range s.rules {
		if rule.Mode == replay.ModeApply && rule.Policy.OnFailure == ledger.LookUp {
			kinds = append(kinds, kind)
		}
	}
	asked, err := effects.RequestLookUps(ctx, keys, kinds)
	if err != nil || asked == 0 {
		return 0, err
	}
	// The job only saves time. Without it, a later sweep would look the effects up.
	err = pgx.BeginFunc(ctx, s.pool, func(tx pgx.Tx) error {
		_, err := s.jobs.InsertTx(ctx, tx, LookUpArgs{Requested: time.Now()}, insertOpts(ControlQueue, 1))
		return err
	})
	if err != nil {
		return 0, fmt.Errorf("hand out the look-ups: %w", err)
	}
	return asked, nil
}
