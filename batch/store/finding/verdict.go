package finding

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/send/hold"
	"reprise.dev/reprise/batch/store/internal/base"
	"reprise.dev/reprise/batch/store/lifecycle"
	"reprise.dev/reprise/schema/bilingual"
)

// The database adds the role and the time, and writes the chain of decisions.
const acknowledgeSQL = `
	update verificacao set estado = 'reconhecida', nota = $2, relatar = false
	where execucao_id = $1 and removida_em is null`

// Acknowledge closes the open finding of a check without a repair. seen, unless nil, is what the person was shown: it
// refuses if more was found since.
func (s Decider) Acknowledge(ctx context.Context, id, note string, seen *record.Findings) error {
	return db.InTx(ctx, s.Pool, func(tx pgx.Tx) error { return s.acknowledgeIn(ctx, tx, id, note, seen) })
}

// acknowledgeIn is [Decider.Acknowledge] in the caller's transaction.
func (s Decider) acknowledgeIn(ctx context.Context, tx pgx.Tx, id, note string, seen *record.Findings) error {
	run, err := lifecycle.LockReplay(ctx, tx, id)
	if err != nil {
		return err
	}
	if run.Mode == record.Apply {
		wasRestated, err := s.acknowledgeRestated(ctx, tx, run, note)
		if err != nil {
			return err
		}
		hasHeldKeys, err := hold.AcknowledgeUnanswered(ctx, tx, run.ID, note)
		if err != nil || wasRestated || hasHeldKeys {
			return err
		}
	}
	if err := mayAcknowledge(run, note, seen); err != nil {
		return err
	}
	if _, err := tx.Exec(ctx, base.NameOriginSQL, s.Origin); err != nil {
		return err
	}
	_, err = tx.Exec(ctx, acknowledgeSQL, id, note)
	return err
}

// mayAcknowledge refuses an acknowledgement that has no note, or that is not about the finding which the person saw.
func mayAcknowledge(run record.Replay, note string, seen *record.Findings) error {
	switch {
	case !isNote(note):
		return bilingual.Errorf(
			"acknowledge %s: write a note that says why it needs no repair: %w",
			"reconhecer %s: escreva uma nota que diga por que não precisa de reparo: %w", run.ID, record.ErrUsage)
	case !run.Verdict.Open():
		return bilingual.Errorf(
			"acknowledge %s: it has no open finding: %w",
			"reconhecer %s: não há achado em aberto: %w", run.ID, record.ErrState)
	case seen != nil && run.Verdict.Left.Beyond(*seen):
		return bilingual.Errorf(
			"acknowledge %s: more was found since it was shown; look again: %w",
			"reconhecer %s: há mais achados do que os mostrados; olhe de novo: %w", run.ID, record.ErrState)
	}
	return nil
}
