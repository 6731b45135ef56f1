package engine

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/batch/write"
)

// WriteState is the second stage of an apply: it writes the shards of the states, until none is left for this job.
func (e *Engine) WriteState(ctx context.Context, a store.StateArgs) (SliceEnd, error) {
	run, forget, err := e.loadRun(ctx, a.Execution, a.Generation)
	if err != nil || run == nil {
		return sliceStopped, err
	}
	defer forget()
	defer e.refreshSummary(ctx, a.Execution)
	if run.Borders, err = write.ReadBorders(ctx, e.pool, run.Execution); err != nil {
		return SliceWait, err
	}
	if run.Simulation != "" {
		if run.Table, err = run.Table.Approved(); err != nil {
			return SliceWait, err
		}
	}
	reason := writeReason{engine: e, run: run, heldAt: time.Now()}
	end, err := e.writer.WriteShards(ctx, &run.Target, write.Turn{
		Generation: a.Generation, Pass: a.Pass, Writer: a.Writer, Over: run.Halted,
		Tell: func(why message.Message) error { return reason.tell(ctx, why) },
	})
	switch {
	case err != nil || end == write.Held:
		return SliceWait, err
	case end == write.TimeUp:
		return SliceYield, nil
	}
	return sliceDone, e.endWriting(ctx, a)
}

const (
	// reasonStays keeps the reason from flickering between the batches of a throttled replay.
	reasonStays = 500 * time.Millisecond
	// passWaits is how long locks or replicas may hold a replay before a pass leaves it to the next one.
	passWaits = time.Minute
)

// writeReason keeps the stored reason why a replay's writes wait up to date.
type writeReason struct {
	engine *Engine
	run    *run
	stored message.Message
	heldAt time.Time
}

// tell takes the reason for waiting; an empty one says that a batch was written.
func (w *writeReason) tell(ctx context.Context, why message.Message) error {
	e, id := w.engine, w.run.Execution
	if why.IsZero() {
		e.watch.healthy(id)
		if !w.run.waiting || time.Since(w.heldAt) < reasonStays {
			return nil
		}
	} else {
		w.heldAt = time.Now()
		mayLast := why.Troubled() || why.WaitsForPerson()
		if mayLast && e.watch.failingFor(id) > min(passWaits, e.opts.GiveUpAfter) {
			e.watch.closedUntil(id, time.Now().Add(2*passWaits))
		}
		if why.Equal(w.stored) {
			return nil
		}
	}
	w.stored, w.run.waiting = why, !why.IsZero()
	return e.store.WaitWhileRunning(ctx, id, why)
}

// endWriting inserts the jobs of the next stage after the last shard. A job that still has a shard calls it later.
func (e *Engine) endWriting(ctx context.Context, a store.StateArgs) error {
	return pgx.BeginFunc(ctx, e.pool, func(tx pgx.Tx) error {
		r, err := store.LockReplay(ctx, tx, a.Execution)
		if err != nil || r.State != replay.Running || r.Generation != a.Generation {
			return err
		}
		var left int
		if err := tx.QueryRow(ctx, store.OpenPartsSQL, a.Execution).Scan(&left); err != nil || left > 0 {
			return err
		}
		if !r.Waiting.IsZero() {
			if _, err := tx.Exec(ctx, forgetReasonSQL, a.Execution); err != nil {
				return err
			}
		}
		return e.store.EnqueueNextStage(ctx, tx, r)
	})
}

const forgetReasonSQL = `update reprocessamento set espera = null, espera_msg = null where id = $1`
