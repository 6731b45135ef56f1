package engine

import (
	"context"
	"time"

	"reprise.dev/reprise/batch/judge/check"
	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/store/job"
)

// siftingTime is how long a check may compare before it is planned. A slower handler gets a simulation of all keys
// instead, which several hosts share, and which outlasts a restart.
const siftingTime = 5 * time.Minute

// sift compares the day of a check that has yet to be planned. It returns nil if all keys are to be simulated.
func (e *Engine) sift(ctx context.Context, a job.PlanArgs) (*past.Sifted, error) {
	r, err := e.store.Replay(ctx, a.Execution)
	isActive := r.State == record.Queued || r.State == record.Running
	if err != nil || !isActive || r.Generation != a.Generation || r.PlannedAt != nil || r.Mode != record.Simulate {
		return nil, err
	}
	comparing, stop := context.WithTimeout(ctx, siftingTime)
	defer stop()
	told := time.Now()
	watch := func(events int64) {
		if time.Since(told) < time.Second {
			return
		}
		told = time.Now()
		now, err := e.store.Replay(ctx, r.ID)
		if err == nil && now.State == r.State {
			err = e.store.WaitFor(ctx, r.ID, message.ComparingDay(events))
		}
		if err != nil || now.State != r.State || e.isStopping() {
			stop()
		}
	}
	handler, err := e.handlerOf(r)
	if err != nil {
		return nil, err
	}
	found, err := check.Sift(comparing, e.pool, e.store.Reader, handler, r, watch)
	if err != nil && ctx.Err() == nil {
		// The simulation meets the same cause, and knows how to wait for it or report it.
		e.log.Debug("the check simulates all keys", "replay", r.ID, "because", err)
		return nil, nil
	}
	return found, err
}

func (e *Engine) isStopping() bool {
	select {
	case <-e.stopping:
		return true
	default:
		return false
	}
}

// layoutOfSifted returns one partition for a check's day, which has counted the agreeing events already.
func layoutOfSifted(day *past.Sifted) partitionLayout {
	agreed := day.Agreed.Counters
	part := record.Partition{
		First: day.First, Last: day.Agreed.UpTo, Events: day.Events, Counters: agreed, Done: len(day.Keys) == 0,
	}
	part.Projection = agreed
	part.Projection.Effects = nil
	return partitionLayout{partitions: []record.Partition{part}, events: day.Events}
}
