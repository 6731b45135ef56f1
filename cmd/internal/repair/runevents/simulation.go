package runevents

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/service"
)

// simulate returns an ended simulation: the earlier one if that serves, or else a new one.
func (r *repairing) simulate(ctx context.Context, past repair.History) (record.Replay, error) {
	if earlier := past.Simulation; earlier != nil {
		serves, err := r.serves(ctx, *earlier)
		switch {
		case err != nil:
			return *earlier, err
		case serves:
			return r.Work(ctx, *earlier)
		case repair.IsAttended(*earlier): // A colleague is waiting for that plan.
		case earlier.State != record.Done: // It would stay in the queue, or among the problems of the status.
			if err := r.Cancel(ctx, earlier.ID); err != nil {
				return *earlier, err
			}
		}
	}
	r.Request.ID = past.NextID
	var queued record.Replay
	err := r.Noted(ctx, func() (err error) { queued, err = r.Opened.Queue(ctx, r.Request); return err })
	if err != nil {
		return queued, err
	}
	return r.Work(ctx, queued)
}

// serves reports whether a run goes on with an earlier simulation. Whoever looks at a plan gets a new one, because a
// handler may read tables that have changed. --yes and a second person go by the plan that was shown.
func (r *repairing) serves(ctx context.Context, earlier record.Replay) (bool, error) {
	switch earlier.State {
	case record.Queued, record.Running, record.Paused:
	case record.Done:
		isSecondPerson := r.Attended() && r.HasFourEyes() && earlier.RequestedBy != r.Role.Name
		goesByShownPlan := r.Yes || isSecondPerson
		// An empty plan was never approved, so it would serve for ever.
		if !goesByShownPlan || isEmptyPlan(earlier) || earlier.Summary.Events != r.events {
			return false, nil
		}
	default:
		return false, nil
	}
	if len(r.Opened.Differences(earlier)) > 0 || r.history.HasOtherFunctions(earlier.ID, r.functions) {
		return false, nil
	}
	var moved bool
	err := db.LongTx(ctx, r.Pool, func(tx pgx.Tx) (err error) {
		moved, err = repair.HasLedgerMoved(ctx, tx, earlier)
		if err == nil && !moved && earlier.State == record.Done {
			moved, err = repair.WasPurged(ctx, tx, earlier)
		}
		if err == nil && !moved && earlier.State == record.Done {
			moved, err = r.isDeadEnd(ctx, tx, earlier)
		}
		return err
	})
	if err != nil || moved || earlier.State != record.Done {
		return !moved, err
	}
	isEmpty, err := r.isAllLeftOut(ctx, earlier)
	return !isEmpty, err
}

// isDeadEnd reports whether a repair would stop at a shown plan, whatever has been mended since.
func (r *repairing) isDeadEnd(ctx context.Context, tx pgx.Tx, shown record.Replay) (bool, error) {
	decided, err := repair.DecidedSince(ctx, tx, shown)
	if err != nil || (decided.HasAcceptance && !r.Request.Rewrite) {
		return true, err
	}
	h, err := r.Handler(shown.Handler)
	if err != nil {
		return false, err
	}
	if groupsEvents, err := repair.ReadsOtherEvents(ctx, h); err != nil || !groupsEvents {
		return false, err
	}
	moved, err := repair.MovedToOtherEvents(ctx, tx, shown, r.history.LeftOut)
	return moved.Count > 0, err
}

func isEmptyPlan(simulation record.Replay) bool {
	return simulation.Summary.AllEffects().Applied == 0 && simulation.Summary.Changed == 0
}

// isAllLeftOut reports whether earlier approvals have left out all that a simulation would do. That plan is empty too.
func (r *repairing) isAllLeftOut(ctx context.Context, simulation record.Replay) (bool, error) {
	approval, err := r.approvalOf(ctx, simulation)
	if err != nil || approval.LeftOut.IsZero() {
		return false, err
	}
	plan, err := service.ApprovalPreview(ctx, r.App, r.Opened, approval)
	return err == nil && !hasWork(plan), err
}
