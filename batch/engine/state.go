package engine

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/handler/accepted"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/rows/write"
	"reprise.dev/reprise/batch/store/job"
	"reprise.dev/reprise/batch/store/lifecycle"
)

// WriteState writes the state rows of an apply, one shard at a time. It stops when the job runs out of shards or out of
// time.
func (e *Engine) WriteState(ctx context.Context, a job.StateArgs) (SliceEnd, error) {
	run, unwatch, err := e.loadRun(ctx, a.Execution, a.Generation)
	if err != nil || run == nil {
		return sliceStopped, err
	}
	defer unwatch()
	defer e.refreshSummary(ctx, a.Execution)
	run.Borders, err = write.ReadBorders(ctx, e.pool, run.Execution)
	if err != nil {
		return SliceWait, err
	}
	if run.Mode == record.Apply {
		if err := accepted.StoreBeforeWriting(ctx, e.pool, run.Handler, run.Table); err != nil {
			return SliceWait, err
		}
	}
	if run.Simulation != "" {
		// Somebody may have edited a row since the simulation. An approved apply therefore uses SQL that leaves such
		// rows unchanged.
		run.Table, err = run.Table.Approved()
		if err != nil {
			return SliceWait, err
		}
	}
	reporter := writeDelayReporter{engine: e, run: run, lastDelayAt: time.Now()}
	end, err := e.writer.WriteShards(ctx, &run.Target, write.Turn{
		Generation: a.Generation, Pass: a.Pass, Writer: a.Writer, Over: run.Halted,
		Tell: func(reason message.Message) error { return reporter.report(ctx, reason) },
	})
	switch {
	case err != nil || end == write.Held:
		return SliceWait, err
	case end == write.TimeUp:
		return SliceYield, nil
	}
	return sliceDone, e.finishStateStage(ctx, a)
}

const (
	// shortestReasonDisplay keeps the displayed reason for waiting from flickering between the batches of a throttled
	// apply.
	shortestReasonDisplay = 500 * time.Millisecond
	// longestPassDelay is how long a pass waits for an apply that is delayed by locks or lagging replicas. After that
	// time, the pass ends and leaves the apply unfinished.
	longestPassDelay = time.Minute
)

// writeDelayReporter shows operators why the writes of an apply wait.
type writeDelayReporter struct {
	engine      *Engine
	run         *sliceRun
	shown       message.Message
	lastDelayAt time.Time
}

// report stores the reason for waiting if it has changed. An empty reason means that a batch was written.
func (w *writeDelayReporter) report(ctx context.Context, reason message.Message) error {
	watcher := w.engine.watcher
	id := w.run.Execution
	if reason.IsZero() {
		watcher.clearDelays(id)
		if !w.run.hasWaitReason || time.Since(w.lastDelayAt) < shortestReasonDisplay {
			return nil
		}
	} else {
		w.lastDelayAt = time.Now()
		mayLast := reason.Troubled() || reason.WaitsForPerson()
		if mayLast && watcher.noteFailure(id) > min(longestPassDelay, w.engine.opts.GiveUpAfter) {
			watcher.noteClosedUntil(id, time.Now().Add(2*longestPassDelay))
		}
		if reason.Equal(w.shown) {
			return nil
		}
	}
	w.shown = reason
	w.run.hasWaitReason = !reason.IsZero()
	return w.engine.store.WaitWhileRunning(ctx, id, reason)
}

const clearWaitReasonSQL = `update reprocessamento set espera = null, espera_msg = null where id = $1`

// finishStateStage inserts the jobs of the next stage if all shards are written. Otherwise it does nothing, and the job
// that finishes the last shard starts the next stage.
func (e *Engine) finishStateStage(ctx context.Context, a job.StateArgs) error {
	return pgx.BeginFunc(ctx, e.pool, func(tx pgx.Tx) error {
		locked, err := lifecycle.LockReplay(ctx, tx, a.Execution)
		if err != nil || !isCurrent(locked, a.Generation) {
			return err
		}
		var openShards int
		row := tx.QueryRow(ctx, lifecycle.OpenPartsSQL, a.Execution)
		if err := row.Scan(&openShards); err != nil || openShards > 0 {
			return err
		}
		if !locked.Waiting.IsZero() {
			if _, err := tx.Exec(ctx, clearWaitReasonSQL, a.Execution); err != nil {
				return err
			}
		}
		return e.store.EnqueueNextStage(ctx, tx, locked)
	})
}
