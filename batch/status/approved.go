package status

import (
	"slices"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
)

// A finding needs nobody while the apply that repairs it is queued or running. If that apply stops, or leaves a fault,
// a person is needed again.

// applyUnderWay returns the queued or running apply that was approved from a simulation, or nil.
func (r *reader) applyUnderWay(simulation string) *record.Replay {
	for _, a := range r.Active {
		if simulation != "" && a.Replay.Simulation == simulation && a.Replay.State != record.Paused {
			return &a.Replay
		}
	}
	return nil
}

// applyThatMends returns the apply under way that was approved from a check, or that of a deploy if it has all events
// in which the check has found faults.
func (r *reader) applyThatMends(v record.Verdict) *record.Replay {
	if own := r.applyUnderWay(v.Replay); own != nil {
		return own
	}
	at := slices.IndexFunc(r.Changes, func(c change.Change) bool { return c.Handler == v.Handler })
	if at < 0 {
		return nil
	}
	if apply := r.applyUnderWay(r.Changes[at].Simulation); apply != nil && hasAllEvents(apply.Scope, v.Left) {
		return apply
	}
	return nil
}

func hasAllEvents(scope record.Scope, found record.Findings) bool {
	isWholeWindow := scope.From != nil && scope.To != nil && len(scope.Orders)+len(scope.Types) == 0
	return isWholeWindow && found.First != nil && found.Last != nil &&
		!found.First.Before(*scope.From) && found.Last.Before(*scope.To)
}

// noteApproved notes a finding whose repair is on its way.
func (r *reader) noteApproved(f Finding, apply record.Replay) {
	r.note(Finding{
		Kind: f.Kind, Subject: f.Subject, Handler: f.Handler, Count: f.Count, Since: f.Since, Apply: apply.ID,
		What:    message.About(inBothLanguages("approved by %s", "aprovado por %s", apply.ApprovedBy), f.What),
		Command: "reprise replay show " + apply.ID,
	})
}
