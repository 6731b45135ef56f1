package compare

import (
	"context"
	"encoding/json"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/record"
)

// Effect is an effect that differs between the replays: it is in one of them only, or has another content.
type Effect struct {
	Key   string          `json:"key"`
	Kind  string          `json:"kind"`
	Event string          `json:"event"`
	Order string          `json:"order"`
	In    string          `json:"in"` // "a", "b" or "both"
	A     json.RawMessage `json:"a"`  // content; null: no such effect, or no content
	B     json.RawMessage `json:"b"`
}

const keptSQL = `select coalesce(sum(cardinality(posicoes)), 0) from reprocessamento_efeito where execucao_id = $1`

// unknown lists the replays without stored effects: they ran before effects were stored, or a purge removed them.
func unknown(ctx context.Context, tx pgx.Tx, runs []record.Replay) (ids []string, err error) {
	for _, r := range runs {
		var kept, counted int64
		for _, c := range r.Summary.Effects {
			counted += c.Kept()
		}
		if err := tx.QueryRow(ctx, keptSQL, r.ID).Scan(&kept); err != nil {
			return nil, err
		}
		if kept != counted {
			ids = append(ids, r.ID)
		}
	}
	return ids, nil
}

// readEffects compares the stored effects.
func (r *Report) readEffects(ctx context.Context, tx pgx.Tx, runs []record.Replay, most int) (err error) {
	if r.Unkept, err = unknown(ctx, tx, runs); err != nil || len(r.Unkept) > 0 {
		return err
	}
	r.EffectCounts, err = eachEffect(ctx, tx, r.A.ID, r.B.ID, most, func(e Effect) error {
		r.EffectRows = append(r.EffectRows, e)
		return nil
	})
	return err
}
