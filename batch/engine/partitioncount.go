package engine

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/rows/recheck"
)

// worthwhilePartition is the number of events from which a partition's work outweighs its jobs, leases and checkpoints.
const worthwhilePartition = 2500

// adjustableSQL reads whether the number of partitions was left open, and counts the processes that take slices from
// the shared queues.
const adjustableSQL = `
	select particoes_ajustaveis, (select count(*) from executor
		where papel in ('run', 'once') and visto_em > clock_timestamp() - interval '30 seconds')
	from reprocessamento where id = $1`

// choosePartitionCount returns the number of partitions for a scope of so many events. A number that somebody has asked
// for is kept, and the default is only an upper limit.
func (e *Engine) choosePartitionCount(ctx context.Context, tx pgx.Tx, r record.Replay, events int64) (int, error) {
	var isAdjustable bool
	var runners int
	if err := tx.QueryRow(ctx, adjustableSQL, r.ID).Scan(&isAdjustable, &runners); err != nil || !isAdjustable {
		return r.Partitions, err
	}
	// The steps of a repair file cost nothing to compute, and a few chunks in a row keep their providers busy.
	if !r.Abilities().ReadsLog && events <= int64(min(4*smallestChunk, e.opts.Chunk)) {
		return 1, nil
	}
	// Each partition would run a slow query of its own.
	if r.Mode == record.Apply && recheck.IsSlow(e.opts.Handlers[r.Handler]) {
		return 1, nil
	}
	return min(partitionsForWorkers(events, e.opts.Workers*max(runners, 1)), r.Partitions), nil
}

// partitionsForWorkers gives each worker the same number of partitions, and a further one only if all of them are still
// worthwhile. A slow handler or provider therefore keeps every worker busy, however few the events are.
func partitionsForWorkers(events int64, workers int) int {
	perWorker := max(int(events/worthwhilePartition)/workers, 1)
	return perWorker * workers
}
