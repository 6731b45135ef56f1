package check_test

import (
	"testing"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/handler/commission"
	"reprise.dev/reprise/batch/record"
)

// A check has seen a wrong effect, an apply has corrected it, and the transactions that end the two overlap.
func TestP16_Verdict_EndsTogetherWithApply(t *testing.T) {
	t.Parallel()
	for _, firstToEnd := range []string{"check", "apply"} {
		t.Run(firstToEnd, func(t *testing.T) {
			s := newShop(t)
			s.sell(14, 1, 1)
			right := s.Handlers
			s.Handlers = record.Handlers{record.Original: commission.New(commission.Options{Divisor: 1000})}
			s.Replay(record.Apply, 1)
			s.Handlers = right
			rule := s.Rules[batchtest.Notify]
			s.Rules["corrigir"] = rule
			rule.Correction = "corrigir"
			s.Rules[batchtest.Notify] = rule

			// The check and the apply do all their work, and are then put back to the moment before their ends.
			check := s.Run(s.fire("check", day(14)))
			s.want(check.ID, open, found{OtherValue: 1, Wrong: 1})
			apply := s.Replay(record.Apply, 1)
			s.Exec(`update reprocessamento set estado = 'executando', terminado_em = null where id in ($1, $2)`,
				check.ID, apply.ID)
			s.Exec(`update verificacao set estado = 'aberta', fechada_em = null`)

			if firstToEnd == "check" {
				s.endTogether(check, apply)
			} else {
				s.endTogether(apply, check)
			}
			s.want(check.ID, repaired, found{})
		})
	}
}

// endTogether commits the end of the first replay only when the second one has ended too, or waits for a lock.
func (s *shop) endTogether(first, second record.Replay) {
	ctx := s.T.Context()
	replays := s.Store()
	secondEnded := make(chan error, 1)
	s.must(pgx.BeginFunc(ctx, s.Pool, func(tx pgx.Tx) error {
		s.must(replays.End(ctx, tx, first, *first.Summary))
		go func() {
			secondEnded <- pgx.BeginFunc(ctx, s.Pool, func(tx pgx.Tx) error {
				return replays.End(ctx, tx, second, *second.Summary)
			})
		}()
		s.Until(`select terminado_em is not null or exists (
				select from pg_stat_activity where datname = current_database() and wait_event_type = 'Lock')
			from reprocessamento where id = $1`, second.ID)
		return nil
	}))
	s.must(<-secondEnded)
}
