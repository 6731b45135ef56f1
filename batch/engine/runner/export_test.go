package runner

import (
	"context"
	"sync/atomic"
	"time"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/record/timetable"
)

// FireDue is one look at a schedule, as if it were now.
func (r *Runner) FireDue(ctx context.Context, s timetable.Schedule, now time.Time) error {
	spec, err := schedule.Parse(s.Spec)
	if err != nil {
		return err
	}
	return r.fireDue(ctx, s, spec, now)
}

// ShiftClock makes the host's clock show another time than the database's. It counts how often it is read.
func (r *Runner) ShiftClock(by time.Duration) *atomic.Int64 {
	asked := new(atomic.Int64)
	r.clock.Host = func() time.Time { asked.Add(1); return time.Now().Add(by) }
	return asked
}

// PullBack is the part of a heartbeat that deals with instants from the future.
func (r *Runner) PullBack(ctx context.Context) error { return r.pullBack(ctx, r.pool) }

// LookForWork is a runner's polling without notifications.
func (r *Runner) LookForWork(ctx context.Context) (err error) {
	if r.client, err = r.newClient(ctx, nil, r.commonQueues()); err != nil {
		return err
	}
	return r.followQueues(ctx)
}

// PassingTries, LastingTries and MostTries say how often a job may fail.
const (
	PassingTries = passingTries
	LastingTries = lastingTries
)

var MostTries = mostTries
