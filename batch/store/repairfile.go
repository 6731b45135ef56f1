package store

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/effects/binding"
	"reprise.dev/reprise/batch/internal/effects/doubt"
	"reprise.dev/reprise/batch/replay"
)

// repairRequestsSQL leaves out the statements, because a restore takes their writes back together with their records.
const repairRequestsSQL = `
	select int8multirange(int8range(primeira, primeira + 1000000000))::text as positions, array_agg(step.kind) as kinds
	from reparo, jsonb_each(passos) step(kind, facts)
	where not step.facts @> '{"IsStatement": true}' group by primeira`

// repairsInDoubt returns a range for each repair file that the database knows. Anybody may have run such a file in the
// lost time, whatever the times of its rows are.
func (s *Store) repairsInDoubt(ctx context.Context) ([]doubt.Range, error) {
	ranges, err := db.Collect(ctx, s.pool, func(row pgx.CollectableRow) (doubt.Range, error) {
		requests := doubt.Range{Handler: standIn{types: []string{doubt.Any}}}
		err := row.Scan(&requests.Positions, &requests.Kinds)
		return requests, err
	}, repairRequestsSQL)
	if err != nil {
		return nil, fmt.Errorf("the requests of repair files: %w", err)
	}
	return ranges, nil
}

// Restated returns the effects of a scope that ran under another statement than their kind has now, and that no person
// has acknowledged.
func (s *Store) Restated(ctx context.Context, handler string, scope replay.Scope) (found []replay.Restated, err error) {
	err = db.LongTx(ctx, s.pool, func(tx pgx.Tx) (err error) {
		found, err = binding.Restated(ctx, tx, handler, s.rules, scope, s.StoredMeanings())
		return err
	})
	return found, err
}
