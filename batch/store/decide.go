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
func (s *Store) Decide(ctx context.Context, l *ledger.Ledger, d ledger.Decision) (ledger.DecisionRecord, error) {
	var rec ledger.DecisionRecord
	err := pgx.BeginFunc(ctx, s.pool, func(tx pgx.Tx) (err error) {
		var behind int64
		if err := tx.QueryRow(ctx, `select efeito_espera_atras($1)`, canonical.Text(d.Key)).Scan(&behind); err != nil {
			return fmt.Errorf("effects behind %s: %w", d.Key, err)
		}
		if rec, err = l.DecideTx(ctx, tx, d); err != nil || rec.Requested {
			return err
		}
		if d.Verdict == ledger.Resend {
			if err := binding.BindResend(ctx, tx, canonical.Text(d.Key), rec.ID, s.StoredMeanings()); err != nil {
				return err
			}
		}
		if d.Verdict != ledger.Resend && behind == 0 {
			return nil
		}
		if _, err = s.jobs.InsertTx(ctx, tx, ResendArgs{Key: d.Key, Decision: rec.ID},
			insertOpts(ControlQueue, 1)); err != nil {
			return fmt.Errorf("hand out the re-send of %s: %w", d.Key, err)
		}
		return nil
	})
	if err != nil {
		return rec, l.RecordRefusal(ctx, d, err)
	}
	failpoint.Hit(failpoint.AfterDecision)
	return rec, nil
}
