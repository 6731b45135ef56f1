package slots

import (
	"context"
	"fmt"
	"runtime/debug"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record/timetable"
	"reprise.dev/reprise/batch/store/job"
)

// RunTask converts a panic of a task to a failure of its slot.
func RunTask(ctx context.Context, task timetable.Task, tx pgx.Tx, slot time.Time) (did schedule.Outcome, err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("panic: %v\n%s", r, debug.Stack())
		}
	}()
	return task(ctx, tx, slot)
}

// SweepSchedule returns the task that sweeps.
func (s Scheduler) SweepSchedule(name string) timetable.Task {
	return func(ctx context.Context, tx pgx.Tx, slot time.Time) (schedule.Outcome, error) {
		_, err := s.Jobs.InsertTx(ctx, tx, job.SweepArgs{Task: name, Slot: slot.UTC().Format(time.RFC3339Nano)},
			job.InsertOpts(job.ControlQueue, 1))
		return schedule.HandedOut(), err
	}
}

// ReportSchedule returns the task that reports the 24 hours before a slot to each target.
func (s Scheduler) ReportSchedule(targets []string) timetable.Task {
	return func(ctx context.Context, tx pgx.Tx, slot time.Time) (schedule.Outcome, error) {
		err := s.replays.InsertReports(ctx, tx, "", slot, targets)
		return schedule.DoneWith(message.ReportQueued()), err
	}
}
