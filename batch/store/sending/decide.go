package sending

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/debt"
	"reprise.dev/reprise/batch/send/binding"
	"reprise.dev/reprise/batch/store/job"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/canonical"
	"reprise.dev/reprise/schema/failpoint"
)

// Decide records a reviewer's decision. For a re-send, or if effects wait for it, it inserts a job in the same
// transaction. The reviewer's own process sends nothing and needs no provider secret. Refused decisions are
// recorded too.
func (s Reviewer) Decide(ctx context.Context, effects *ledger.Ledger, decision ledger.Decision) (
	ledger.DecisionRecord, error,
) {
	var record ledger.DecisionRecord
	isOutdated, err := s.hasOutdatedContent(ctx, decision)
	if err != nil {
		return record, err
	}
	err = pgx.BeginFunc(ctx, s.Pool, func(tx pgx.Tx) (err error) {
		var behind int64
		if err := tx.QueryRow(ctx, `select efeito_espera_atras($1)`,
			canonical.Text(decision.Key)).Scan(&behind); err != nil {
			return fmt.Errorf("effects behind %s: %w", decision.Key, err)
		}
		if err := refuseReplannedStep(ctx, tx, decision); err != nil {
			return err
		}
		record, err = effects.DecideTx(ctx, tx, decision)
		if err != nil || record.Requested {
			return err
		}
		if isOutdated {
			_, kind, _ := ledger.SplitKey(decision.Key)
			isOwed, err := debt.OweOutdated(ctx, tx, canonical.Text(decision.Key), s.Rules[kind].ProvidersMemory)
			if err != nil || isOwed {
				return err
			}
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
		_, err = s.Jobs.InsertTx(ctx, tx, job.ResendArgs{Key: decision.Key, Decision: record.ID},
			job.InsertOpts(job.ControlQueue, 1))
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

// hasOutdatedContent reports whether a decision would resend an effect that should now say something else.
func (s Reviewer) hasOutdatedContent(ctx context.Context, decision ledger.Decision) (bool, error) {
	if decision.Verdict != ledger.Resend {
		return false, nil
	}
	about, err := s.About(ctx, []string{canonical.Text(decision.Key)})
	if err != nil {
		return false, err
	}
	return about[0].Now != nil && about[0].Now.IsOwedAfterResend, nil
}

// AskProviders requests look-ups for uncertain effects, which a runner makes soon. It returns the number of effects
// that will be looked up, which leaves out those whose provider has no look-up. The reviewer's own process calls no
// provider and needs no provider secret.
func (s Reviewer) AskProviders(ctx context.Context, effects *ledger.Ledger, keys []string) (int64, error) {
	var kinds []string
	for kind, rule := range s.Rules {
		if rule.Mode == record.ModeApply && rule.Policy.OnFailure == ledger.LookUp {
			kinds = append(kinds, kind)
		}
	}
	asked, err := effects.RequestLookUps(ctx, keys, kinds)
	if err != nil || asked == 0 {
		return 0, err
	}
	// The job only saves time. Without it, a later sweep would look the effects up.
	err = pgx.BeginFunc(ctx, s.Pool, func(tx pgx.Tx) error {
		_, err := s.Jobs.InsertTx(ctx, tx, job.LookUpArgs{Requested: time.Now()}, job.InsertOpts(job.ControlQueue, 1))
		return err
	})
	if err != nil {
		return 0, fmt.Errorf("hand out the look-ups: %w", err)
	}
	return asked, nil
}
