package runner

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/roundtrip"
	"reprise.dev/reprise/batch/record/jobqueue"
	"reprise.dev/reprise/batch/store/job"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/bilingual"
)

// River's leader maintains all jobs in its tables, and a team may have put its own there. So no runner is ever that
// leader. Each one maintains Reprise's jobs itself, with every heartbeat.

// tidyJobsSQL makes the jobs available whose pause is over, and removes those that have ended long ago.
const tidyJobsSQL = `
	with due as (
		update ` + jobqueue.Jobs + ` set state = 'available'
		where state in ('retryable', 'scheduled') and scheduled_at <= clock_timestamp() and` + jobqueue.IsOwn + `
	), idle_queues as (
		delete from ` + jobqueue.Queues + `
		where name ~ ` + jobqueue.ReplayQueues + ` and updated_at < now() - interval '1 day')
	delete from ` + jobqueue.Jobs + ` where id = any(array(
		select id from ` + jobqueue.Jobs + `
		where (state in ('completed', 'cancelled') and finalized_at < now() - interval '1 day'
			or state = 'discarded' and finalized_at < now() - interval '7 days') and` + jobqueue.IsOwn + `
		limit @most))`

// The most jobs that one statement removes. A heartbeat must stay short.
const (
	mostRemovedByPass      = 100_000
	mostRemovedByHeartbeat = 2000
)

// requeueLostSQL starts the jobs again whose process has missed its heartbeats. It also restarts a job of this process
// that is beyond its time limit, because River has then failed to store its end. All jobs are safe to restart.
const requeueLostSQL = `
	update ` + jobqueue.Jobs + ` job set state = 'available', scheduled_at = clock_timestamp()
	where state = 'running' and` + jobqueue.IsOwn + ` and (not` + jobqueue.IsAlive + `
		or starts_with(attempted_by[array_upper(attempted_by, 1)], left(@host, 80) || '-')
			and attempted_at < clock_timestamp() - make_interval(
				secs => case when kind = any(@short_kinds::text[]) then @short::float8 else @long::float8 end))`

// errQueueMoved ends a runner whose jobs a migration has taken elsewhere.
var errQueueMoved = bilingual.New(`"reprise migrate" has moved the job queue: start this process again`,
	`"reprise migrate" moveu a fila de tarefas: inicie este processo de novo`)

// queueSchema returns the schema in which this process works its jobs.
func (r *Runner) queueSchema(ctx context.Context) (string, error) {
	return r.queueSchemaBy(ctx, roundtrip.Unprepared(r.pool))
}

func (r *Runner) queueSchemaBy(ctx context.Context, q db.Querier) (string, error) {
	if known := r.queuePlace.Load(); known != nil {
		return *known, nil
	}
	found, err := schema.FindQueue(ctx, q)
	if err == nil {
		r.queuePlace.CompareAndSwap(nil, &found)
	}
	return found, err
}

// execOnJobs runs a statement that names the tables of package jobqueue.
func (r *Runner) execOnJobs(ctx context.Context, sql string, args ...any) error {
	place, err := r.queueSchema(ctx)
	if err == nil {
		_, err = r.pool.Exec(ctx, jobqueue.In(place, sql), append([]any{pgx.QueryExecModeExec}, args...)...)
	}
	return err
}

// askJobs runs a query that names the tables of package jobqueue, and returns yes or no.
func (r *Runner) askJobs(ctx context.Context, sql string, args ...any) (yes bool, err error) {
	place, err := r.queueSchema(ctx)
	if err == nil {
		err = roundtrip.Unprepared(r.pool).QueryRow(ctx, jobqueue.In(place, sql), args...).Scan(&yes)
	}
	return yes, err
}

func (r *Runner) tidyJobs(ctx context.Context, mostRemoved int) error {
	if err := r.execOnJobs(ctx, tidyJobsSQL, pgx.StrictNamedArgs{"most": mostRemoved}); err != nil {
		return fmt.Errorf("tidy the job queue: %w", err)
	}
	return nil
}

func (r *Runner) requeueLost(ctx context.Context, q db.Querier) error {
	place, err := r.queueSchemaBy(ctx, q)
	if err != nil {
		return err
	}
	return db.Exec(ctx, q, jobqueue.In(place, requeueLostSQL), pgx.StrictNamedArgs{
		"host": r.engine.Host(), "short_kinds": []string{job.SliceArgs{}.Kind(), job.ResendArgs{}.Kind()},
		"short": r.shortJob().Seconds(), "long": max(longJob, r.shortJob()).Seconds(),
	})
}

// shortJob is the time limit of a job that works one slice: the slice itself, and the grace for its calls in flight.
func (r *Runner) shortJob() time.Duration { return r.engine.Options().Slice + r.engine.Grace() }

// noticeMove ends the work of this process if its queue is no longer Reprise's.
func (r *Runner) noticeMove(ctx context.Context) error {
	used, err := r.queueSchema(ctx)
	if err != nil {
		return err
	}
	present, err := schema.FindQueue(ctx, r.pool)
	if err == nil && present != used {
		r.queueHasMoved.Store(true)
	}
	return err
}
