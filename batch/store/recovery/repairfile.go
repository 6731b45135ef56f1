package recovery

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/send/doubt"
)

// repairRequestsSQL leaves out the statements, because a restore takes their writes back together with their records.
const repairRequestsSQL = `
	select int8multirange(int8range(primeira, primeira + 1000000000))::text as positions, array_agg(step.kind) as kinds
	from reparo, jsonb_each(passos) step(kind, facts)
	where not step.facts @> '{"IsStatement": true}' group by primeira`

// repairsInDoubt returns a range for each repair file that the database knows. Anybody may have run such a file in the
// lost time, whatever the times of its rows are.
func (s Recoverer) repairsInDoubt(ctx context.Context) ([]doubt.Range, error) {
	ranges, err := db.Collect(ctx, s.Pool, func(row pgx.CollectableRow) (doubt.Range, error) {
		requests := doubt.Range{Handler: standIn{types: []string{doubt.Any}}}
		err := row.Scan(&requests.Positions, &requests.Kinds)
		return requests, err
	}, repairRequestsSQL)
	if err != nil {
		return nil, fmt.Errorf("the requests of repair files: %w", err)
	}
	return ranges, nil
}
