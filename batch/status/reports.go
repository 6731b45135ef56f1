package status

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record/jobqueue"
	"reprise.dev/reprise/batch/store/job"
)

const reportsSQL = `
	select count(*) as count, min(created_at) as since,
		coalesce((array_agg(errors[array_upper(errors, 1)]->>'error' order by attempted_at desc))[1], '') as why
	from ` + jobqueue.Jobs + `
	where queue = $1 and state in ('retryable', 'discarded') and (state = 'retryable' or finalized_at >= $2)
		and` + jobqueue.IsOwn + `
	group by args->>'destino' order by since, args->>'destino'`

// reports finds reports that wait for a retry, or were given up since the given time, by target: each has its own
// cause.
func (r *reader) reports(ctx context.Context) error {
	type unsent struct {
		Count int64
		Since time.Time
		Why   string
	}
	sql := jobqueue.In(r.queueSchema, reportsSQL)
	found, err := db.Collect(ctx, r.from, pgx.RowToStructByName[unsent], sql, job.ReportQueue, r.Since)
	if err != nil {
		return fmt.Errorf("reports: %w", err)
	}
	for _, u := range found {
		r.need(Finding{
			Kind: Reports, Count: u.Count, Since: &u.Since, Command: "reprise report --night --send",
			What: message.ReportsUnsent(u.Count, message.Text(u.Why)),
		})
	}
	return nil
}
