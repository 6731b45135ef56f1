package store

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/internal/effects/binding"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/canonical"
	"reprise.dev/reprise/schema/failpoint"
)

// Decide records a reviewer's decision. For a re-send, or if effects wait for it, it inserts a job in the same
// transaction. The reviewer's own process sends nothing and needs no provider secret. Refused decisions are
// recorded too.
func (s *Store) Decide(ctx context.Context, effects *ledger.Ledger, decision ledger.Decision) (
	ledger.DecisionRecord, error,
) {
	var record ledger.DecisionRecord
	err := pgx.BeginFunc(ctx, s.pool, func(tx pgx.Tx) (err error) {
		var behind int64
		if err := tx.QueryRow(ctx, `select efeito_espera_atras($1)`,
			canonical.Text(decision.Key)).Scan(&behind); err != nil {
			return fmt.Errorf("effects behind %s: %w", decision.Key, err)
		}
		record, err = effects.DecideTx(ctx, tx, decision)
		if err != nil || record.Requested {
			return err
		}
		if decision.Verdict == ledger.Resend {
			if err := binding.BindResend(ctx, tx, canonical.Text(decision.Key), record.ID,
				s.StoredMeanings()); err != nil {
				return err
			}
		}
		if decision.Verdict != ledger.Resend && behind == 0 {
			return nil
		}
		_, err = s.jobs.InsertTx(ctx, tx, ResendArgs{Key: decision.Key, Decision: record.ID},
			insertOpts(ControlQueue, 1))
		if err != nil {
			return fmt.Errorf("hand out the re-send of %s: %w", decision.Key, err)
		}
		return nil
	})
	if err != nil {
		return record, effects.RecordRefusal(ctx, decision, err)
	}
	failpoint.Hit(failpoint.AfterDecision)
	return record, nil
}
