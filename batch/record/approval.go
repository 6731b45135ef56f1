package record

import (
	"maps"
	"slices"
	"time"
)

// Exclusion is the part of a simulation that an approval leaves out.
type Exclusion struct {
	Orders []string `json:",omitempty"` // their rows stay, and none of their effects is sent
	Kinds  []string `json:",omitempty"` // their effects are suppressed
}

// IsZero reports whether nothing is left out.
func (x Exclusion) IsZero() bool { return len(x.Orders) == 0 && len(x.Kinds) == 0 }

// LeftOutOf returns what the approval of an apply has left out of its simulation.
func (r Replay) LeftOutOf(simulation Replay) Exclusion {
	leftOut := Exclusion{Orders: r.LeftOut}
	for _, kind := range slices.Sorted(maps.Keys(simulation.Rules)) {
		if simulation.Rules[kind].Mode == ModeApply && r.Rules[kind].Mode != ModeApply {
			leftOut.Kinds = append(leftOut.Kinds, kind)
		}
	}
	return leftOut
}

// Approval asks for the apply of a finished simulation.
type Approval struct {
	Simulation string
	NewID      string   // "": derived from the simulation's
	Limits     *Limits  // nil: those of the simulation
	Accepted   []string // the changed configuration keys that the approver has seen, and the names of questions
	LeftOut    Exclusion
	// Shown has the questions of a preview whose excluded keys are in LeftOut, where no question finds them any more.
	Shown []Question
	// CoveredKinds are the stored kinds of which the approver says that the ledger has all that left in the scope.
	CoveredKinds []string
	// Outline is that of a preview of this very approval, if nobody has been waited for since. It spares the approval
	// a second search through the whole scope.
	Outline *ApprovalPreview `json:"-"`
}

// KindToSend describes the effects of one kind that an approval would send.
type KindToSend struct {
	Kind    string
	Effects int64
	Oldest  time.Time     // when the oldest of their events occurred
	Age     time.Duration // of that event, by the database's clock
}

// WithCorrections returns some kinds of effect with the kinds that correct them, under all of their names and sorted.
// An apply that does not send a kind does not correct it either.
func WithCorrections(rules map[string]Rule, kinds []string) (all []string) {
	for _, kind := range kinds {
		all = append(all, KindNames(rules, kind, rules[kind].Correction, rules[kind].Retraction)...)
	}
	all = slices.DeleteFunc(all, func(kind string) bool { return rules[kind].Mode != ModeApply })
	slices.Sort(all)
	return slices.Compact(all)
}
