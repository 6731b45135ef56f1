package runner

import (
	"context"
	"errors"
	"time"

	"github.com/riverqueue/river"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/base/trace"
	"reprise.dev/reprise/batch/engine"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/store/job"
)

func (r *Runner) plan(ctx context.Context, job *river.Job[job.PlanArgs]) error {
	if err := r.catchUpToPlan(ctx); err != nil {
		return err
	}
	err := r.engine.Plan(ctx, job.Args)
	if errors.Is(err, engine.ErrOverlap) {
		if err := r.store.WaitForOverlap(ctx, job.Args.Execution); err != nil {
			return err
		}
		return river.JobSnooze(time.Second)
	}
	return err
}

func (r *Runner) slice(ctx context.Context, job *river.Job[job.SliceArgs]) error {
	end, err := r.engine.Slice(ctx, job.Args)
	rest := r.engine.Rest(job.Args)
	if err != nil {
		return err
	}
	if end == engine.SliceWait {
		return river.JobSnooze(rest)
	}
	return snooze(end)
}

func (r *Runner) writeState(ctx context.Context, job *river.Job[job.StateArgs]) error {
	if err := r.catchUpToWrite(ctx, job.Args.Execution); err != nil {
		return err
	}
	end, err := r.engine.WriteState(ctx, job.Args)
	if err != nil {
		return err
	}
	return snooze(end)
}

func (r *Runner) finish(ctx context.Context, job *river.Job[job.FinishArgs]) error {
	err := r.engine.Finish(ctx, job.Args)
	if errors.Is(err, record.ErrStopped) {
		return river.JobSnooze(0)
	}
	return err
}

// snooze converts the end of a slice for River.
func snooze(end engine.SliceEnd) error {
	switch end {
	case engine.SliceYield:
		return river.JobSnooze(0)
	case engine.SliceWait:
		return river.JobSnooze(time.Second)
	default:
		return nil
	}
}

func (r *Runner) resend(ctx context.Context, job *river.Job[job.ResendArgs]) error {
	wait, err := r.engine.Resend(ctx, job.Args.Key)
	if err != nil {
		return err
	}
	if wait {
		return river.JobSnooze(5 * time.Second)
	}
	return nil
}

func (r *Runner) lookUp(ctx context.Context, _ *river.Job[job.LookUpArgs]) error {
	return r.engine.LookUp(ctx)
}

// sweep runs the sweep of a schedule's slot and writes the result into the slot's row.
func (r *Runner) sweep(ctx context.Context, job *river.Job[job.SweepArgs]) error {
	traced, span := trace.Start(ctx, "slot "+job.Args.Task, "schedule", job.Args.Task, "slot", job.Args.Slot)
	report, failure := r.engine.Sweep(traced)
	state, detail := schedule.Done, report.Message()
	if failure != nil {
		state, detail = schedule.Failed, message.Of(failure)
		r.log.Error("sweep", "error", failure)
	}
	span.End("", "outcome", string(state))
	slot, err := time.Parse(time.RFC3339Nano, job.Args.Slot)
	if err != nil {
		return river.JobCancel(err)
	}
	if err := r.store.EndSlot(ctx, job.Args.Task, slot, state, detail, report); err != nil {
		return err
	}
	r.pingSlot(job.Args.Task, state)
	return nil
}
