package query

import (
	"context"
	"fmt"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/sifted"
)

const listedSQL = `select coalesce(sum(cardinality(posicoes)), 0) from reprocessamento_efeito where execucao_id = $1`

// Binds reports whether a simulation lists all the effects that it counted, so that an apply can be held to them.
func Binds(ctx context.Context, q db.Querier, simulation record.Replay) (bool, error) {
	var listed int64
	if err := q.QueryRow(ctx, listedSQL, simulation.ID).Scan(&listed); err != nil {
		return false, fmt.Errorf("effects of %s: %w", simulation.ID, err)
	}
	if simulation.Summary != nil {
		listed -= simulation.Summary.AllEffects().Kept()
	}
	agreed, err := sifted.ReadAgreed(ctx, q, simulation.ID)
	return listed+agreed.Counters.AllEffects().Kept() >= 0, err
}
