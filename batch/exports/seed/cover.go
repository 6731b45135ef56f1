package seed

import (
	"cmp"
	"context"
	"fmt"

	"github.com/jackc/pgx/v5/pgxpool"
)

// coverSpansOfLogs widens what a seed covers. The ledger knows the span of the effects that it has recorded, but a log
// also speaks for the time of its other lines. The messages of its last events may have left after its end.
func (o *Options) coverSpansOfLogs(ctx context.Context, pool *pgxpool.Pool, report *Report) error {
	for kind, log := range report.Logs {
		if !o.Apply || log.Account.First.IsZero() {
			continue
		}
		lastEvent := log.Account.Last.Add(-cmp.Or(o.Logs[kind].Within, DefaultWithin))
		if lastEvent.Before(log.Account.First) {
			continue
		}
		_, err := pool.Exec(ctx, `select semeadura_cobre($1, $2, $3, $4)`, report.Record, kind, log.Account.First, lastEvent)
		if err != nil {
			return fmt.Errorf("record the span of the log of %s: %w", kind, err)
		}
	}
	return nil
}
