package store

import (
	"context"
	"fmt"
	"runtime/debug"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/schedule"
)

// RunTask converts a panic of a task to a failure of its slot.
func RunTask(ctx context.Context, task Task, tx pgx.Tx, slot time.Time) (did schedule.Outcome, err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("panic: %v\n%s", r, debug.Stack())
		}
	}()
	return task(ctx, tx, slot)
}

// SweepSchedule returns the task that sweeps.
func (s *Store) SweepSchedule(name string) Task {
	return func(ctx context.Context, tx pgx.Tx, slot time.Time) (schedule.Outcome, error) {
		_, err := s.jobs.InsertTx(ctx, tx, SweepArgs{Task: name, Slot: slot.UTC().Format(time.RFC3339Nano)},
			insertOpts(ControlQueue, 1))
		return schedule.HandedOut(), err
	}
}

// QueueSchedule returns the task that queues a replay for each slot. A slot fails if the replay's id is taken.
func (s *Store) QueueSchedule(name string, request func(slot time.Time) replay.Request) Task {
	return s.CheckSchedule(name, request, replay.Tolerance{}, 0)
}

// CheckSchedule is [Store.QueueSchedule] with a tolerance for the verdicts of its simulations. Each slot removes the
// simulations before the newest keep, where [Store.Delete] would; 0 keeps all.
func (s *Store) CheckSchedule(name string, request func(time.Time) replay.Request, t replay.Tolerance, keep int) Task {
	return s.CheckEach(Checks{Schedule: name, Tolerance: t, Keep: keep},
		func(slot time.Time) []replay.Request { return []replay.Request{request(slot)} })
}

// ReportSchedule returns the task that reports the 24 hours before a slot to each target.
func (s *Store) ReportSchedule(targets []string) Task {
	return func(ctx context.Context, tx pgx.Tx, slot time.Time) (schedule.Outcome, error) {
		err := s.insertReports(ctx, tx, "", slot, targets)
		return schedule.DoneWith(message.ReportQueued()), err
	}
}
