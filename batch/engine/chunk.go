package engine

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/rows/recheck"
	"reprise.dev/reprise/batch/send"
	"reprise.dev/reprise/batch/store/lifecycle"
	"reprise.dev/reprise/schema/failpoint"
)

// smallestChunk is the usual minimum number of events in a chunk. That many events keep a provider busy, but waste
// little reading if the slice ends early.
const smallestChunk = 256

// smallestChunkOfTenants is larger, because the end of each chunk waits until its slow tenants are known.
const smallestChunkOfTenants = 2048

// nextChunkSize returns the number of events for the next chunk, based on the size and duration of the previous one. A
// chunk should take about a second and fit into memory.
func (e *Engine) nextChunkSize(events, bytes int, took time.Duration) int {
	size := events
	switch {
	case took < 500*time.Millisecond:
		// The faster the previous chunk was, the larger the growth factor. A large fixed factor would be too much after
		// a chunk that took almost 500 ms: the next chunk would be huge, and its effects would fill the memory.
		size *= int(min(32, 1500*time.Millisecond/max(took, time.Millisecond)))
	case took > 2*time.Second:
		size /= 2
	}
	size = max(size, smallestChunk)
	if events > 0 && bytes > 0 {
		size = min(size, projection.ChunkBytes/(bytes/events+1))
	}
	return min(max(size, 1), e.opts.Chunk)
}

func (run *sliceRun) hasSlowQuery() bool {
	return run.Mode == record.Apply && recheck.IsSlow(run.Handler)
}

// workChunk sends the effects of a chunk, and moves the checkpoint over the events whose effects are finished or wait
// in the queue. The results are stored in the same transaction as the checkpoint, so each event is counted exactly
// once.
func (e *Engine) workChunk(ctx context.Context, run *sliceRun, lease *partitionLease, chunk []projection.Event,
	isLastChunk bool,
) (*send.Blocked, error) {
	for _, prepare := range run.steps.beforeEffects {
		if err := prepare(ctx, *lease, chunk); err != nil {
			return nil, err
		}
	}
	sendingBegan := time.Now()
	hasSlowQuery := run.hasSlowQuery()
	if hasSlowQuery {
		run.Deadline = sendingBegan.Add(recheck.FreshFor)
	}
	run.lastRead = lease.LastPosition
	if !isLastChunk {
		run.lastRead = chunk[len(chunk)-1].Position
	}
	stopPublishing := e.publishProgress(ctx, run, *lease)
	settled, err := e.sender.Settle(ctx, &run.Run, chunk)
	stopPublishing()
	if err != nil {
		// The checkpoint stays where it was. The next slice reads the chunk again, and the ledger shows what was sent.
		return nil, err
	}
	if hasSlowQuery {
		wide := recheck.WideChunk(int64(settled.Events), time.Since(sendingBegan))
		e.wideChunks.Store(run.Execution, min(max(wide, smallestChunk), e.opts.Chunk))
	}
	reachedEnd := isLastChunk && settled.Events == len(chunk)
	passed := chunk[:settled.Events]
	advanced := *lease
	advanced.Counters = lease.Counters.Plus(countEvents(run, passed).Plus(settled.Counters()))
	switch {
	case reachedEnd:
		advanced.Checkpoint = lease.LastPosition
	case len(passed) > 0:
		// A live consumer also processes late events, whose positions must not move its checkpoint back.
		advanced.Checkpoint = max(lease.Checkpoint, passed[len(passed)-1].Position)
	default:
		return settled.Blocked, nil
	}
	partitionIsDone := reachedEnd && !run.Live && advanced.Counters.Waiting == 0

	// The checkpoint is saved even if the slice is being stopped.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), e.grace)
	defer cancel()
	result := chunkResult{run: run, lease: *lease, chunk: passed, settled: &settled}
	err = db.InTx(ctx, e.pool, func(tx pgx.Tx) error {
		if err := result.recordWith(ctx, tx, run.steps.afterEffects); err != nil {
			return err
		}
		if err := e.advanceStage(ctx, tx, effectsStage, advanced, partitionIsDone); err != nil {
			return err
		}
		return lifecycle.MoveCheckpoint(ctx, tx, lease.execution)
	})
	if err != nil {
		return nil, err
	}
	failpoint.Hit(failpoint.AfterCheckpoint)
	*lease = advanced
	return settled.Blocked, nil
}

// countEvents counts the chunk's events. It also counts the effects that are suppressed or superseded under the rule of
// their kind.
func countEvents(run *sliceRun, chunk []projection.Event) record.Counters {
	counters := record.Counters{Effects: send.CountRuledOut(run.Rules, chunk)}
	for i := range chunk {
		event := &chunk[i]
		counters.Read++
		switch event.Fate {
		case projection.Passed:
			counters.Passed++
		case projection.Poison:
			counters.Poison++
		case projection.Stateless:
			counters.Unchanged++
		default:
			run.steps.countState(&counters, event)
		}
		if event.Differs {
			counters.OtherMode++
		}
	}
	return counters
}
