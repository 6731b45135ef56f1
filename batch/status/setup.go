package status

import (
	"context"
	"fmt"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/support/roundtrip"
	"reprise.dev/reprise/schema"
)

// preferIndexesSQL is [db.DisableSeqScan] as a query, so that it can share a round trip.
const preferIndexesSQL = `select set_config('enable_seqscan', 'off', true)`

// setUp has the planner use indexes where statistics are missing, and finds the job queue. It takes one round trip.
func (r *reader) setUp(ctx context.Context) error {
	answered, err := roundtrip.Prefetch(ctx, r.tx, func(empty db.Querier) {
		_ = empty.QueryRow(ctx, preferIndexesSQL)
		_, _ = schema.FindQueue(ctx, empty)
	})
	if err != nil {
		return fmt.Errorf("read the status: %w", err)
	}
	r.queueSchema, err = schema.FindQueue(ctx, answered)
	return err
}
