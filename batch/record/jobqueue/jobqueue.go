// Package jobqueue lets a statement read and change Reprise's jobs in River's tables.
//
// The tables are not in the same schema in every database, and a team may have put its own jobs into them. So a
// statement writes [Schema] for the schema, and one that could reach any job has the condition [IsOwn].
package jobqueue

import (
	"context"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/schema"
)

// These stand in a statement until [In] replaces them.
const (
	Schema = "{job queue}"
	Jobs   = Schema + ".river_job"
	Queues = Schema + ".river_queue"
)

// IsOwn is the condition that a job is Reprise's. A team may use the same kind or the same queue, but hardly both.
const IsOwn = ` (
	kind in ('planejar', 'fatiar', 'gravar', 'concluir', 'varrer', 'reenviar', 'consultar', 'relatar')
	and (queue in ('control', 'reports') or queue ~ ` + ReplayQueues + `))`

// ReplayQueues is a pattern in SQL for the names of the queues of replays.
const ReplayQueues = `'^replay-[0-9a-f]{16}$'`

// In returns a statement for the queue in a schema.
func In(queueSchema, sql string) string {
	return strings.ReplaceAll(sql, Schema, pgx.Identifier{queueSchema}.Sanitize())
}

// Locate returns a statement for the queue where it is now.
func Locate(ctx context.Context, q db.Querier, sql string) (string, error) {
	queueSchema, err := schema.FindQueue(ctx, q)
	return In(queueSchema, sql), err
}

// IsOpen is the SQL condition that the job with the alias "job" is unfinished.
const IsOpen = ` job.state in ('available', 'pending', 'running', 'retryable', 'scheduled')`

// IsAlive is the SQL condition that the process of the running job "job" has sent a heartbeat lately, or has just
// started the job.
const IsAlive = ` (
	job.attempted_at > clock_timestamp() - interval '30 seconds' or exists (
		select from executor
		where executor.visto_em > clock_timestamp() - interval '30 seconds'
		  and starts_with(job.attempted_by[array_upper(job.attempted_by, 1)], left(executor.id, 80) || '-')))`
