package lifecycle

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/jobqueue"
	"reprise.dev/reprise/batch/store/job"
)

// A queued or running replay always has an unfinished job, because both change in one transaction. Without one, the job
// was deleted or River gave it up.

const (
	// withoutJobSQL returns those of the replays $1 whose queues, $2, have no unfinished job.
	withoutJobSQL = `
		select r.id from unnest($1::text[], $2::text[]) r(id, fila)
		where not exists (select from ` + jobqueue.Jobs + ` job where job.queue = r.fila and` + jobqueue.IsOpen + `)`
	givenUpSQL = `
		select coalesce(errors[cardinality(errors)]->>'error', '') from ` + jobqueue.Jobs + `
		where queue = $1 and state = 'discarded' and (args->>'geracao')::int = $2 order by id desc limit 1`
)

// ReplaceLostJobs finds, among replays to be worked, those without an unfinished job. It gives new jobs to those whose
// job was deleted, and returns them. Those whose job used up its attempts fail with the job's last error.
func (s Keeper) ReplaceLostJobs(ctx context.Context, ids []string) (replaced []string, err error) {
	lost, err := s.withoutJob(ctx, s.Pool, ids)
	if err != nil {
		return nil, err
	}
	for _, id := range lost {
		again := false
		err := db.InTx(ctx, s.Pool, func(tx pgx.Tx) error {
			run, err := LockReplay(ctx, tx, id)
			isActive := run.State == record.Queued || run.State == record.Running
			if err != nil || !isActive {
				return err
			}
			// The replay may have moved on between the query and the lock.
			if still, err := s.withoutJob(ctx, tx, []string{id}); err != nil || len(still) == 0 {
				return err
			}
			sql, err := jobqueue.Locate(ctx, tx, givenUpSQL)
			if err != nil {
				return err
			}
			var reason string
			err = tx.QueryRow(ctx, sql, job.ReplayQueue(id), run.Generation).Scan(&reason)
			again = db.IsNoRows(err)
			if again {
				return s.EnqueueJobs(ctx, tx, run)
			}
			if err != nil {
				return err
			}
			return failLocked(ctx, tx, id, message.GivenUp(message.Text(reason)))
		})
		if err != nil {
			return replaced, fmt.Errorf("lost jobs of %s: %w", id, err)
		}
		if again {
			replaced = append(replaced, id)
		}
	}
	return replaced, nil
}

// withoutJob returns those of some replays that have no unfinished job.
func (s Keeper) withoutJob(ctx context.Context, q db.Querier, ids []string) ([]string, error) {
	if len(ids) == 0 {
		return nil, nil
	}
	queues := make([]string, len(ids))
	for i, id := range ids {
		queues[i] = job.ReplayQueue(id)
	}
	sql, err := jobqueue.Locate(ctx, q, withoutJobSQL)
	if err != nil {
		return nil, err
	}
	lost, err := db.Collect(ctx, q, pgx.RowTo[string], sql, ids, queues)
	if err != nil {
		return nil, fmt.Errorf("look for lost jobs: %w", err)
	}
	return lost, nil
}
