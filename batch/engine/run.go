package engine

import (
	"context"
	"sync/atomic"
	"time"

	"reprise.dev/reprise/batch/base/trace"
	"reprise.dev/reprise/batch/handler/accepted"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/sifted"
	"reprise.dev/reprise/batch/rows/write"
	"reprise.dev/reprise/batch/send"
)

// sliceRun is what one slice knows about its replay or live consumer.
type sliceRun struct {
	send.Run
	steps      chunkSteps
	generation int
	traced     trace.Replay
	// hasWaitReason is set while the replay's row tells operators why the replay waits. The slice has to clear that
	// reason when it makes progress.
	hasWaitReason bool
	// lastRead is the last position of the chunk that the slice is working on.
	lastRead int64
}

// isCurrent reports whether a job of the given generation may still work on a replay.
func isCurrent(r record.Replay, generation int) bool {
	return r.State == record.Running && r.Generation == generation
}

// loadRun loads the replay of a job, and watches it for a pause or a cancellation until unwatch is called. It returns a
// nil run if the job must not work on the replay.
func (e *Engine) loadRun(ctx context.Context, execution string, generation int) (
	run *sliceRun, unwatch func(), err error,
) {
	stored, err := e.store.Replay(ctx, execution)
	if err != nil || !isCurrent(stored, generation) {
		return nil, nil, err
	}
	if stored.Mode == record.Apply {
		maySend, err := e.store.MaySend(ctx, execution)
		if err != nil {
			return nil, nil, err
		}
		if !maySend {
			e.log.Error("the apply is not approved by a second person: paused", "replay", execution)
			_, err := e.store.Pause(ctx, execution)
			return nil, nil, err
		}
	}
	run, err = e.newReplayRun(ctx, stored)
	if err != nil {
		return nil, nil, err
	}
	run.Stopped, unwatch = e.watcher.watch(execution, generation)
	return run, unwatch, nil
}

const isCheckSQL = `select` + query.IsCheck + ` from reprocessamento r where id = $1`

func (e *Engine) newReplayRun(ctx context.Context, stored record.Replay) (*sliceRun, error) {
	handler, err := e.handlerOf(stored)
	if err != nil {
		return nil, err
	}
	table, err := e.store.Table(ctx, handler)
	if err != nil {
		return nil, err
	}
	events := projection.NewReader(handler, table)
	events.Accepted, err = accepted.OfReplay(ctx, e.pool, stored.ID)
	if err != nil {
		return nil, err
	}
	events.LeftOut = map[string]bool{}
	for _, key := range stored.LeftOut {
		events.LeftOut[key] = true
	}
	run := &sliceRun{
		Run: send.Run{
			Target: write.Target{
				Execution: stored.ID, Mode: stored.Mode, Scope: stored.Scope, Rules: stored.Rules,
				Handler: handler, Table: table, Events: events,
			},
			Corrections: record.Corrections(stored.Rules), Limits: stored.Limits,
			Simulation: stored.Simulation, CreatedAt: stored.CreatedAt,
			Deadline: time.Now().Add(e.opts.Slice), Stopped: new(atomic.Bool), Stopping: e.stopping,
		},
		generation:    stored.Generation,
		traced:        trace.Replay{ID: stored.ID, Created: stored.CreatedAt},
		hasWaitReason: !stored.Waiting.IsZero(),
	}
	run.steps = e.replaySteps(run)
	if stored.Mode == record.Simulate {
		err = e.pool.QueryRow(ctx, isCheckSQL, stored.ID).Scan(&run.Checks)
	}
	if err == nil && run.Checks {
		var day *sifted.Check
		day, err = sifted.Read(ctx, e.pool, stored.ID)
		// Without any key the partition is done from the start, so nothing reads this scope.
		run.Scope, _ = day.Narrow(run.Scope)
	}
	return run, err
}
