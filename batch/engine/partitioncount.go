package engine

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/replay"
)

// worthwhilePartition is the number of events from which a partition's work outweighs its jobs, leases and checkpoints.
// Those cost about as much as sending fifty effects.
const worthwhilePartition = 2500

// countRunnersSQL counts the processes that take slices from the shared queue.
const countRunnersSQL = `
	select count(*) from executor
	where papel in ('run', 'once') and visto_em > clock_timestamp() - interval '30 seconds'`

// choosePartitionCount returns the number of partitions for a scope of so many events. The default is an upper limit,
// and any other number is taken as it was asked for.
func (e *Engine) choosePartitionCount(ctx context.Context, tx pgx.Tx, r replay.Replay, events int64) (int, error) {
	if r.Partitions != replay.DefaultPartitions {
		return r.Partitions, nil
	}
	var runners int
	if err := tx.QueryRow(ctx, countRunnersSQL).Scan(&runners); err != nil {
		return 0, err
	}
	return partitionsForWorkers(events, e.opts.Workers*max(runners, 1)), nil
}

// partitionsForWorkers gives each worker the same number of partitions, and a further one only if all of them are still
// worthwhile. A slow handler or provider therefore keeps every worker busy, however few the events are.
func partitionsForWorkers(events int64, workers int) int {
	perWorker := max(events/worthwhilePartition/int64(workers), 1)
	return int(min(perWorker*int64(workers), replay.DefaultPartitions))
}
