package planner

import (
	"context"

	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// EachSkipped visits the values of the rows that a read has skipped in the newest plan. It asks the query, because a
// plan stores nothing of such a row.
func (r *Repair) EachSkipped(ctx context.Context, visit func(values []byte)) error {
	return r.WithReader(ctx, func(events rowstore.Reader) error {
		return r.eachOfQuery(ctx, func(found []FoundRow) error {
			planned, err := eventsOf(ctx, events, found)
			for i, row := range planned {
				if row != nil && row.Reading != nil && row.Reading.IsSkipped {
					visit(found[i].Values)
				}
			}
			return err
		})
	})
}
