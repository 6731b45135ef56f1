package runevents

import (
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/repair"
)

// State says how far a repair has come, and so what its run does next.
type State string

// The states. [table] says when each one holds.
const (
	Unplanned      State = "unplanned"       // The run simulates, and shows the plan.
	NothingToDo    State = "nothing-to-do"   // The run goes straight to the proof.
	UnseenKinds    State = "unseen-kinds"    // Nobody has said what left before.
	Incomplete     State = "incomplete"      // Events have failed in the simulation.
	DoubtedCode    State = "doubted-code"    // The handler's new code may be a new bug.
	MayRepeat      State = "may-repeat"      // The plan may repeat effects under new keys.
	StaleCopy      State = "stale-copy"      // Today's rows want other effects than their archived copies.
	Replaced       State = "replaced"        // The plan is not the one that was shown.
	AwaitsApprover State = "awaits-approver" // A second person has to approve.
	Reversal       State = "reversal"        // Changed data makes the plan take back an earlier repair.
	ShownOnly      State = "shown-only"      // Nobody can answer, so the run ends at the plan.
	Planned        State = "planned"         // The run asks, and approves.
	Unfinished     State = "unfinished"      // An earlier run has left an apply. This run asks before it goes on.
	AwaitsRunner   State = "awaits-runner"   // This role may not send.
	Sending        State = "sending"         // The run works the apply up to its limit.
	AtCanary       State = "at-canary"       // The run shows the answers, asks, and lifts the limit.
	Ended          State = "ended"           // The run shows the result and the proof.
)

// Facts is what a run knows of its repair. Each step of the run adds to it.
type Facts struct {
	// SaysYes is set by --yes, and IsAsked says that a person answers at a terminal instead.
	SaysYes, IsAsked bool
	MaySend          bool

	// Plan is nil until the run has shown one.
	Plan *PlanFacts

	// Apply is the one that the run carries out. It is nil until a plan is approved, and if that plan is outdated.
	Apply *record.Replay
	// IsAgreed says that this run may go on with the apply, and IsWorked that it has worked it up to its present limit.
	IsAgreed, IsWorked bool
}

// PlanFacts is what stands between a plan and its approval.
type PlanFacts struct {
	IsEmpty           bool
	HasUnseenKinds    bool
	IsIncomplete      bool
	IsDoubted         bool
	MayRepeat         bool
	IsStale           bool
	Departs           bool
	NeedsSecondPerson bool
	IsReversal        bool
}

// MayAct reports whether questions get an answer.
func (f Facts) MayAct() bool { return f.SaysYes || f.IsAsked }

// table is the state machine of a repair. The first row whose condition holds gives the state. Some states stop only a
// run that no person answers. A person at a terminal may go on there, because that person has just read the plan.
var table = []struct {
	state State
	holds func(Facts) bool
}{
	{Unfinished, func(f Facts) bool { return f.Apply != nil && !f.IsAgreed }},
	{AwaitsRunner, func(f Facts) bool { return f.Apply != nil && !f.MaySend && !repair.HasMetLimit(*f.Apply) }},
	{Sending, func(f Facts) bool { return f.Apply != nil && !f.IsWorked && !repair.HasMetLimit(*f.Apply) }},
	{AtCanary, func(f Facts) bool { return f.Apply != nil && repair.IsAtCanary(*f.Apply) }},
	{Ended, func(f Facts) bool { return f.Apply != nil }},

	{Unplanned, func(f Facts) bool { return f.Plan == nil }},
	{NothingToDo, func(f Facts) bool { return f.Plan.IsEmpty }},
	{MayRepeat, func(f Facts) bool { return f.Plan.MayRepeat }},
	{UnseenKinds, func(f Facts) bool { return f.Plan.HasUnseenKinds }},
	{Incomplete, func(f Facts) bool { return f.Plan.IsIncomplete && !f.IsAsked }},
	{DoubtedCode, func(f Facts) bool { return f.Plan.IsDoubted && f.SaysYes }},
	{StaleCopy, func(f Facts) bool { return f.Plan.IsStale && !f.IsAsked }},
	{Replaced, func(f Facts) bool { return f.Plan.Departs && f.SaysYes }},
	{AwaitsApprover, func(f Facts) bool { return f.Plan.NeedsSecondPerson }},
	{Reversal, func(f Facts) bool { return f.Plan.IsReversal && f.SaysYes }},
	{ShownOnly, func(f Facts) bool { return !f.MayAct() }},
}

// StateOf returns the state of a repair.
func StateOf(facts Facts) State {
	for _, row := range table {
		if row.holds(facts) {
			return row.state
		}
	}
	return Planned
}
