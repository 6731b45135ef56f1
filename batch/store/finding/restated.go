package finding

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/send/binding"
	"reprise.dev/reprise/batch/store/internal/base"
	"reprise.dev/reprise/schema/bilingual"
)

// A trigger writes either decision into the chain.
const (
	acknowledgeRecordedSQL = `update reprocessamento_comando set nota = $2 where execucao_id = $1 and nota is null`
	acknowledgeFoundSQL    = `insert into reprocessamento_comando (execucao_id, efeitos, nota) values ($1, $2, $3)`
)

// acknowledgeRestated records that a person has checked the effects of an apply that ran under another statement. It
// reports false if the apply has none. The caller holds the apply's row lock.
func (s Decider) acknowledgeRestated(ctx context.Context, tx pgx.Tx, apply record.Replay, note string) (bool, error) {
	if !isNote(note) {
		return false, bilingual.Errorf(
			"acknowledge %s: write a note that says what became of its effects: %w",
			"reconhecer %s: escreva uma nota que diga o que foi feito dos efeitos: %w", apply.ID, record.ErrUsage)
	}
	if err := db.RaiseLimits(ctx, tx); err != nil {
		return false, err
	}
	if _, err := tx.Exec(ctx, base.NameOriginSQL, s.Origin); err != nil {
		return false, err
	}
	recorded, err := tx.Exec(ctx, acknowledgeRecordedSQL, apply.ID, note)
	if err != nil || recorded.RowsAffected() > 0 {
		return err == nil, err
	}
	found, err := binding.Restated(ctx, tx, apply.Handler, apply.Rules, apply.Scope, s.StoredMeanings())
	var effects int64
	for _, restated := range found {
		if restated.Apply == apply.ID {
			effects += restated.Effects
		}
	}
	if err != nil || effects == 0 {
		return false, err
	}
	_, err = tx.Exec(ctx, acknowledgeFoundSQL, apply.ID, effects, note)
	return true, err
}
