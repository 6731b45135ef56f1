// Package trust decides whether a version of a handler's code is in doubt, which means that a repair with it might
// spread a bug. The whole rule is [Table]. Package deploy collects the facts, and the manual prints the same table.
//
// For example, Monday's deploy breaks a total. No trusted version agrees with it and results differ, so it is in doubt.
// Tuesday's fix gives Sunday's results again. A trusted version agrees with it, so it is not in doubt, although the rows
// that Monday's code wrote still differ.
package trust

import "slices"

// Facts are all that the decision depends on.
type Facts struct {
	// IsVouchedFor says that a person has declared the code right.
	IsVouchedFor bool
	IsComparing  bool
	// HasLostEvidence says that results which spoke against this code, or against code whose bug it may still have,
	// were erased or have become older than the compared days.
	HasLostEvidence bool
	// IsBacked says that a trusted version gives the same results, also for the events whose results differ.
	IsBacked bool
	// KeepsDoubtedResults says that the code still gives results of an earlier version that was left in doubt.
	KeepsDoubtedResults bool
	// HasUndecidedResults says that results differ from the record, and that nobody has accepted them.
	HasUndecidedResults bool
	// ReadsChangedData says that the code is that of the version before, and gives other results than it did.
	ReadsChangedData bool
	// IsOverruled says that the code agrees only with versions that a person has decided against.
	IsOverruled bool
	// IsChosen says that a person has accepted the code, or has repaired the past with it.
	IsChosen bool
}

// Reason names a line of the table. Its values are stored.
type Reason string

// These are the reasons, in the order of the table.
const (
	VouchedFor   Reason = "vouched-for"
	Comparing    Reason = "comparing"
	LostEvidence Reason = "lost-evidence"
	Backed       Reason = "backed"
	Inherited    Reason = "inherited"
	ChangedData  Reason = "changed-data"
	Overruled    Reason = "overruled"
	Unbacked     Reason = "unbacked"
	Unopposed    Reason = "unopposed"
)

// Way is something that ends a doubt.
type Way string

// These are the ways out of a doubt.
const (
	Wait        Way = "wait"
	Fix         Way = "fix"
	RestoreData Way = "restore the data"
	Repair      Way = "repair"
	Accept      Way = "accept"
	Trust       Way = "trust"
)

// Ruling is a line of the table. Code is in doubt if its ruling has ways out.
type Ruling struct {
	Reason  Reason
	applies func(Facts) bool
	Ways    []Way
}

// IsDoubted reports whether code with this ruling is in doubt.
func (r Ruling) IsDoubted() bool { return len(r.Ways) > 0 }

// Table has the rulings. The first one that applies counts.
var Table = []Ruling{
	{VouchedFor, func(f Facts) bool { return f.IsVouchedFor }, nil},
	{Comparing, func(f Facts) bool { return f.IsComparing }, []Way{Wait, Trust}},
	{LostEvidence, func(f Facts) bool { return f.HasLostEvidence }, []Way{Fix, Trust}},
	{Backed, func(f Facts) bool { return f.IsBacked }, nil},
	{Inherited, func(f Facts) bool { return f.KeepsDoubtedResults }, []Way{Fix, Trust}},
	{
		ChangedData, func(f Facts) bool { return f.ReadsChangedData && f.HasUndecidedResults },
		[]Way{RestoreData, Repair, Accept, Trust},
	},
	{
		Overruled, func(f Facts) bool { return f.IsOverruled && (f.HasUndecidedResults || !f.IsChosen) },
		[]Way{Fix, Repair, Accept, Trust},
	},
	{Unbacked, func(f Facts) bool { return f.HasUndecidedResults }, []Way{Fix, Repair, Accept, Trust}},
	{Unopposed, func(Facts) bool { return true }, nil},
}

// Decide returns the ruling for some facts.
func Decide(facts Facts) Ruling {
	return Table[slices.IndexFunc(Table, func(r Ruling) bool { return r.applies(facts) })]
}

// IsEndedBy reports whether a way ends the doubt that has this reason.
func (r Reason) IsEndedBy(way Way) bool {
	return slices.ContainsFunc(Table, func(line Ruling) bool {
		return line.Reason == r && slices.Contains(line.Ways, way)
	})
}
