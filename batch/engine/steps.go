package engine

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/rows/teamrows"
	"reprise.dev/reprise/batch/rows/write"
	"reprise.dev/reprise/batch/send"
	"reprise.dev/reprise/batch/store/lifecycle"
)

// chunkSteps has the steps that differ between simulations, applies and live consumers. They are chosen once for each
// slice.
type chunkSteps struct {
	afterProjection []chunkRecorder

	firstChunkSize int
	readChunk      func(ctx context.Context, after, last int64, limit int) ([]projection.Event, int, bool, error)
	beforeEffects  []chunkPreparer
	countState     func(*record.Counters, *projection.Event)
	afterEffects   []chunkRecorder

	// afterResume runs instead of afterEffects when a slice has worked on waiting effects from the partition's queue.
	afterResume []chunkRecorder
}

type (
	// chunkPreparer runs before a chunk's effects are sent. It may mark events, for example to note that an order's
	// state is newer than the event.
	chunkPreparer func(ctx context.Context, lease partitionLease, chunk []projection.Event) error
	// chunkRecorder stores one part of a chunk's result, in the transaction that moves the checkpoint.
	chunkRecorder func(ctx context.Context, tx pgx.Tx, result chunkResult) error
)

// chunkResult has the events that the checkpoint is about to pass, with what became of their effects.
type chunkResult struct {
	run     *sliceRun
	lease   partitionLease // The lease still has the checkpoint and the counters from before the chunk.
	chunk   []projection.Event
	settled *send.Settled
}

func (r chunkResult) recordWith(ctx context.Context, tx pgx.Tx, recorders []chunkRecorder) error {
	for _, record := range recorders {
		if err := record(ctx, tx, r); err != nil {
			return err
		}
	}
	return nil
}

func (e *Engine) liveSteps(run *sliceRun) chunkSteps {
	steps := chunkSteps{
		firstChunkSize: min(smallestChunk, e.opts.Chunk),
		countState:     countLiveState,
		afterEffects:   []chunkRecorder{recordSkipped, recordPoison, recordEffects},
		afterResume:    []chunkRecorder{recordEffects},
	}
	if record.IsOrdered(run.Handler) {
		steps.beforeEffects = append(steps.beforeEffects, e.blockBehindMissedHistory(run))
	}
	// An effect may be superseded because its order's state row has a newer version or is marked as deleted. The live
	// consumer usually finds such rows while it writes the state. If the state is a fold, or its table has soft
	// deletes, a separate query has to find them.
	if run.Table != nil && (run.Table.Folds() || run.Table.MarksDeletions()) {
		steps.beforeEffects = append(steps.beforeEffects, e.markOvertaken(run))
	}
	return steps
}

func (e *Engine) replaySteps(run *sliceRun) chunkSteps {
	isApply := run.Mode == record.Apply
	isFold := run.Table != nil && run.Table.Folds()
	steps := chunkSteps{
		afterProjection: []chunkRecorder{recordStates},
		firstChunkSize:  e.opts.Chunk,
		countState:      countSimulatedState,
		afterEffects:    []chunkRecorder{recordPoison, recordEffects, recordEffectList},
		afterResume:     []chunkRecorder{recordEffects, recordEffectList},
	}
	if isApply {
		steps.afterProjection = append(steps.afterProjection, recordStateless)
		steps.firstChunkSize = smallestChunk
		steps.beforeEffects = []chunkPreparer{e.noteAttempt}
		// Nothing is counted here, because an apply counts its states in the stage that writes them.
		steps.countState = func(*record.Counters, *projection.Event) {}
	}
	if !isApply || run.Table == nil {
		steps.afterEffects = append(steps.afterEffects, recordStateless)
	}
	if !record.Sends(run.Rules) {
		// Suppressed effects are normally recorded in the stage that sends effects. An apply that sends nothing does
		// not have that stage, so it records them in the projection stage.
		steps.afterProjection = append(steps.afterProjection, recordRuledOut)
	}
	if isFold {
		steps.afterProjection = append(steps.afterProjection, recordUnfoldable)
		steps.readChunk = func(ctx context.Context, after, last int64, n int) ([]projection.Event, int, bool, error) {
			return e.writer.ReadFolded(ctx, &run.Target, after, last, n)
		}
	} else {
		steps.afterProjection = append(steps.afterProjection, recordPoison)
		steps.readChunk = func(ctx context.Context, after, last int64, n int) ([]projection.Event, int, bool, error) {
			if isApply {
				return run.Events.ReadChunk(ctx, e.pool, run.Scope, after, last, n)
			}
			return e.readStates(ctx, run, after, last, n)
		}
	}
	if isApply || isFold {
		steps.beforeEffects = append(steps.beforeEffects, e.skipFailedEvents)
	} else {
		steps.afterEffects = append(steps.afterEffects, recordStates)
	}
	steps.beforeEffects = append(steps.beforeEffects, e.markOvertaken(run))
	return steps
}

// readStates reads a chunk whose states are to be stored.
func (e *Engine) readStates(ctx context.Context, run *sliceRun, after, last int64, limit int) (
	chunk []projection.Event, bytes int, hasMore bool, err error,
) {
	chunk, bytes, hasMore, err = run.Events.ReadChunk(ctx, e.pool, run.Scope, after, last, limit)
	if err == nil && run.Table != nil {
		rows := teamrows.Rows{Events: run.Events}
		err = rows.CarryStates(ctx, e.pool, run.Scope, chunk)
	}
	return chunk, bytes, hasMore, err
}

// skipFailedEvents skips the effects of each event whose state could not be computed or written in an earlier stage of
// the replay.
func (e *Engine) skipFailedEvents(ctx context.Context, lease partitionLease, chunk []projection.Event) error {
	return write.SkipPoison(ctx, e.pool, lease.execution, chunk)
}

func (e *Engine) markOvertaken(run *sliceRun) chunkPreparer {
	return func(ctx context.Context, _ partitionLease, chunk []projection.Event) error {
		return e.writer.FindOvertaken(ctx, &run.Target, chunk)
	}
}

func recordStates(ctx context.Context, tx pgx.Tx, result chunkResult) error {
	return write.Keep(ctx, tx, &result.run.Target, result.lease.partition, result.chunk)
}

func recordStateless(ctx context.Context, tx pgx.Tx, result chunkResult) error {
	return write.KeepStateless(ctx, tx, result.lease.execution, result.lease.partition, result.chunk)
}

func recordUnfoldable(ctx context.Context, tx pgx.Tx, result chunkResult) error {
	return write.KeepFolded(ctx, tx, result.lease.execution, write.Poisoned(result.chunk))
}

func recordPoison(ctx context.Context, tx pgx.Tx, result chunkResult) error {
	return write.RecordPoison(ctx, tx, result.lease.execution, result.chunk)
}

func recordEffects(ctx context.Context, tx pgx.Tx, result chunkResult) error {
	return result.settled.Record(ctx, tx, result.lease.execution)
}

func recordEffectList(ctx context.Context, tx pgx.Tx, result chunkResult) error {
	return result.settled.Keep(ctx, tx, &result.run.Run, result.lease.partition)
}

// recordRuledOut adds a chunk's suppressed and superseded effects to the partition's stored list of effects. For the
// first chunk, it clears that list beforehand, because an earlier attempt at the partition may have left entries.
func recordRuledOut(ctx context.Context, tx pgx.Tx, result chunkResult) error {
	lease := result.lease
	if lease.Counters.Read == 0 {
		if _, err := tx.Exec(ctx, lifecycle.ForgetEffectsSQL, lease.execution, lease.partition); err != nil {
			return err
		}
	}
	return send.KeepRuledOut(ctx, tx, &result.run.Run, lease.partition, result.chunk)
}

func countSimulatedState(counters *record.Counters, event *projection.Event) {
	if event.Fate == projection.Unchanged {
		counters.Unchanged++
	} else {
		counters.Written++
	}
}

func countLiveState(counters *record.Counters, event *projection.Event) {
	if event.Fate == projection.Newer {
		counters.Newer++
	} else {
		countSimulatedState(counters, event)
	}
}
