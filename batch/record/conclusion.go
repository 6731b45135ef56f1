package record

import "slices"

// ConclusionKind says in one word what has come of a replay or a series, where the stored state does not. Scripts meet
// these values.
type ConclusionKind string

// The kinds of conclusion. The empty kind says that the stored state is all there is to say.
const (
	ConclusionClean     ConclusionKind = "clean"     // A check has found nothing beyond its tolerance.
	ConclusionSettled   ConclusionKind = "settled"   // An apply or a check has met undecided effects, and none is left.
	ConclusionGone      ConclusionKind = "gone"      // The faults have vanished without an apply, as those of a late consumer do.
	ConclusionRepaired  ConclusionKind = "repaired"  // An apply has mended the faults.
	ConclusionAccepted  ConclusionKind = "accepted"  // A person has said that what was found is right.
	ConclusionReplaced  ConclusionKind = "replaced"  // A later check or a deploy has taken over the finding.
	ConclusionPutOff    ConclusionKind = "put-off"   // A person has closed the finding, and faults remain.
	ConclusionLagging   ConclusionKind = "lagging"   // No fault so far, but not everything is compared yet.
	ConclusionUndecided ConclusionKind = "undecided" // No fault, but effects of the day wait for a reviewer.
	ConclusionUnjudged  ConclusionKind = "unjudged"  // No comparison has gone through the day.
	ConclusionReverted  ConclusionKind = "reverted"  // The apply was reverted.
	ConclusionReverting ConclusionKind = "reverting" // Its revert is running, or was interrupted.
	ConclusionOpen      ConclusionKind = "open"      // The finding needs a person.
)

// conclusionsByConcern begins with the conclusion that says the least against a day.
var conclusionsByConcern = []ConclusionKind{
	ConclusionClean, ConclusionSettled, ConclusionGone, ConclusionRepaired, ConclusionAccepted, ConclusionReplaced,
	ConclusionPutOff, ConclusionLagging, ConclusionUndecided, ConclusionUnjudged, ConclusionReverted,
	ConclusionReverting, ConclusionOpen,
}

// Conclusion is what has come of a replay or a series. It is derived when it is read, and never stored.
type Conclusion struct {
	Kind ConclusionKind
	// Faults counts those of an open finding. It is 0 for one about an empty day or a vanished type of event.
	Faults int64 `json:",omitempty"`
	// Found counts the faults of the worst verdict that a night or a deploy has had, and Undecided the effects that
	// were uncertain or refused when a night was checked. Both stay, however it has ended.
	Found, Undecided int64 `json:",omitempty"`
}

// IsWorseThan reports whether a conclusion says more against a day than another.
func (r Conclusion) IsWorseThan(other Conclusion) bool {
	return slices.Index(conclusionsByConcern, r.Kind) > slices.Index(conclusionsByConcern, other.Kind)
}

// Join returns the conclusion of two checks of one day, which is the worse one with the faults of both.
func (r Conclusion) Join(other Conclusion) Conclusion {
	r.Faults += other.Faults
	r.Found += other.Found
	r.Undecided += other.Undecided
	if other.IsWorseThan(r) {
		r.Kind = other.Kind
	}
	return r
}

// Conclusion returns the verdict of an ended check, or what has become of an apply since its end.
func (r Replay) Conclusion() Conclusion {
	switch {
	case r.Reverting:
		return Conclusion{Kind: ConclusionReverting}
	case r.StaysReverted():
		return Conclusion{Kind: ConclusionReverted}
	case r.Settled, r.Repaired:
		return Conclusion{Kind: ConclusionSettled}
	case r.Verdict != nil && (r.State == Done || r.State == Partial):
		return r.Verdict.Conclusion()
	}
	return Conclusion{}
}

// Undecided counts the effects that a replay has met or left as uncertain or refused.
func (r Replay) Undecided() int64 {
	if r.Summary == nil {
		return 0
	}
	effects := r.Summary.AllEffects()
	return effects.Uncertain + effects.Refused
}

// Conclusion sums up a verdict.
func (v *Verdict) Conclusion() Conclusion {
	if v.Left.Unfinished || v.IsIdle() {
		return Conclusion{Kind: ConclusionUnjudged}
	}
	switch v.State {
	case VerdictOpen:
		return Conclusion{Kind: ConclusionOpen, Faults: v.Left.Count()}
	case VerdictReplaced:
		return Conclusion{Kind: ConclusionReplaced}
	case VerdictClean, VerdictRepaired, VerdictAcknowledged:
		return Conclusion{Kind: v.closedAs()}
	}
	return Conclusion{Kind: ConclusionUnjudged}
}

// closedAs tells apart the verdicts that need nobody.
func (v *Verdict) closedAs() ConclusionKind {
	left := v.Left
	unanswered := left.Missing + max(left.Wrong+left.Absent-v.KeptRows, 0) +
		max(left.OtherValue+left.Unwanted-v.KeptEffects, 0)
	isAcknowledged := v.State == VerdictAcknowledged
	kept := v.KeptRows + v.KeptEffects
	wasMended := left.Count() == 0 && v.Found.Count() > 0
	switch {
	case isAcknowledged && unanswered > 0:
		return ConclusionPutOff
	case left.Lag+left.Ahead > 0:
		return ConclusionLagging
	case v.State == VerdictClean:
		return ConclusionClean
	case kept > 0 && (isAcknowledged || kept >= v.Found.Count()), isAcknowledged && !wasMended:
		return ConclusionAccepted
	}
	return ConclusionRepaired
}

// Series is a night or a deploy: a simulation, its repeats, and the applies that were approved from them. The nights
// and deploys of one incident are one series.
type Series struct {
	// Name is the id of its first simulation, without a number.
	Name       string
	IsDeploy   bool `json:",omitempty"`
	Conclusion Conclusion
	// Replays are its members, newest first.
	Replays []Replay
	// Incident is nil if it has found no fault.
	Incident *Incident `json:",omitempty"`
}
