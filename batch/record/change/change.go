// Package change describes what a new version of a handler's code does to the past: which of the results that ledger
// and state record it would give otherwise, and with which earlier versions it agrees. It needs no database.
package change

import (
	"slices"
	"strconv"
	"time"

	"reprise.dev/reprise/batch/record"
)

// State is the state of a change.
type State string

// The states of a change. One that is replaced keeps the state that it had.
const (
	Comparing    State = "comparando"
	Harmless     State = "igual"       // it changes no result
	Open         State = "aberta"      // results differ, and need a person
	Repaired     State = "reparada"    // the results are now those of the new code
	Accepted     State = "aceita"      // it is meant from now on, and earlier results stay
	Acknowledged State = "reconhecida" // closed by a person, with a note
	Broken       State = "falhou"      // the code does not start
)

// Settled reports whether a version in this state was left in use without an objection.
func (s State) Settled() bool { return s != Comparing && s != Open && s != Broken }

// Key is what an approver accepts to go on while a change is in doubt; see [Change.Doubted].
const Key = "change"

// Change is one version of a handler's code, with its comparison.
type Change struct {
	Number  int64
	Handler string
	Code    string // a digest
	State   State
	// StatedVersion is what the handler's process calls this version, such as a commit.
	StatedVersion string `json:",omitempty"`
	// The code was deployed after Since, when a runner last had the version before, and before SeenAt. The first
	// version has no Since, and is not compared: it only gives later ones something to agree with.
	Since      *time.Time `json:",omitempty"`
	SeenAt     time.Time
	ReplacedAt *time.Time `json:",omitempty"`

	Days, DaysDone int
	Comparison           // with what is left of the differences
	Found          Tally // when the finding opened

	// DataChanged: the code is that of the version before, and gives other results for the same events than it did.
	DataChanged bool `json:",omitempty"`
	// Trusted: a person has said that the code is right, without repairing or accepting anything.
	Trusted bool `json:",omitempty"`
	// Doubted: no settled version agrees with it, or that is not known yet. A repair would spread a new bug.
	Doubted    bool
	Simulation string     `json:",omitempty"` // of the range that differs; approving it repairs the past
	Error      string     `json:",omitempty"` // why it does not start
	OpenedAt   *time.Time `json:",omitempty"`

	// DoubtReason names the line of the manual's table that puts the code in doubt, such as "unbacked".
	DoubtReason string `json:",omitempty"`
	// Repair has the facts on which the advice to repair depends.
	Repair record.RepairOutlook `json:"-" db:"-"`

	AcceptedUpTo *int64 `json:",omitempty"` // the last position whose results stay
	// AcceptedMembers are named as by [Member.Path].
	AcceptedMembers []string   `json:",omitempty"`
	DecidedBy       string     `json:",omitempty"`
	DecidedAt       *time.Time `json:",omitempty"`
	Note            string     `json:",omitempty"`
}

// Name is the name of a change in commands, and of its first simulation.
func (c Change) Name() string { return "change-" + strconv.FormatInt(c.Number, 10) }

// NeedsPerson reports whether the change is a finding.
func (c Change) NeedsPerson() bool {
	return c.ReplacedAt == nil && (c.State == Open || c.State == Broken)
}

// Acceptable reports whether the change can be accepted from now on.
func (c Change) Acceptable() bool {
	isUndecided := c.State == Open || (c.State == Acknowledged && c.Doubted)
	return (isUndecided && c.Differences.Acceptable() > 0) || c.MayDifferEarlier()
}

// MayDifferEarlier reports whether a harmless deploy gives other values for some columns, which are then the members of
// its differences. No compared row shows that, but rows from before the compared days may.
func (c Change) MayDifferEarlier() bool { return c.State == Harmless && len(c.Differences.Members) > 0 }

// Comparison is the result of comparing a version of the code with the past.
type Comparison struct {
	From, To    time.Time // of the events; zero: the whole archive
	Events      int64
	Differences Tally
	Omitted     Omitted
	Versions    []Version `json:",omitempty"` // the earlier ones, oldest first
}

// Omitted counts what a comparison could not judge.
type Omitted struct {
	Purged      int64 `json:",omitempty"` // events without their payload
	Unreadable  int64 `json:",omitempty"` // events that no code gets, such as those of a fold with missing history
	Lag         int64 `json:",omitempty"` // results that the live consumer still has to produce
	Unknown     int64 `json:",omitempty"` // effects that were sent with a content that is not stored
	Suppressed  int64 `json:",omitempty"` // effects of kinds that are not sent
	Unexplained int64 `json:",omitempty"` // rows with a version that no archived event has
	Stateless   int64 `json:",omitempty"` // rows with the version of an event that gives no state
	Accepted    int64 `json:",omitempty"` // results that keep their accepted values
	Overridden  int64 `json:",omitempty"` // rows that keep the values of an override
	Earlier     int64 `json:",omitempty"` // differences that the deploy did not cause, which are the checks' to find
	Lost        int64 `json:",omitempty"` // events of a type that an earlier version took, and no handler takes now
	Marked      int64 `json:",omitempty"` // events of rows that the application has marked as deleted
}

// Add adds the counts of another comparison.
func (o *Omitted) Add(more Omitted) {
	o.Purged += more.Purged
	o.Unreadable += more.Unreadable
	o.Lag += more.Lag
	o.Unknown += more.Unknown
	o.Suppressed += more.Suppressed
	o.Unexplained += more.Unexplained
	o.Stateless += more.Stateless
	o.Accepted += more.Accepted
	o.Overridden += more.Overridden
	o.Earlier += more.Earlier
	o.Lost += more.Lost
	o.Marked += more.Marked
}

// Version is an earlier version of the code, and how the compared one relates to it.
type Version struct {
	Number  int64
	SeenAt  time.Time
	Settled bool // it was left in use, and is not in doubt
	Stance  Stance
	// Chosen: a person has decided for it against the versions before, by a repair, an acceptance or trust.
	Chosen bool `json:",omitempty"`
	// StatedVersion is that of [Change].
	StatedVersion string `json:",omitempty"`
}

// Stance says whether two versions give the same results for the events that both have seen.
type Stance string

// The stances.
const (
	Agrees      Stance = "agrees"
	Contradicts Stance = "contradicts"
	Unknown     Stance = "unknown" // they have no event in common that could tell them apart
	// AgreesAsAccepted: only some members of that version were accepted. The compared code gives the same in those, and
	// in all others what the last settled version gave.
	AgreesAsAccepted Stance = "agrees-as-accepted"
)

// Backed reports whether a settled version agrees with the compared one, and no later decision has overruled that.
func (c Comparison) Backed() bool {
	return slices.ContainsFunc(c.Versions[c.lastOverruling()+1:], Version.backs)
}

// Overruled reports whether the compared code agrees only with versions that a person has decided against.
func (c Comparison) Overruled() bool {
	return !c.Backed() && slices.ContainsFunc(c.Versions, Version.backs)
}

func (v Version) backs() bool {
	return v.Stance == AgreesAsAccepted || (v.Settled && v.Stance == Agrees)
}

// lastOverruling returns the index of the last chosen version that contradicts the compared one, or -1.
func (c Comparison) lastOverruling() int {
	for i, v := range slices.Backward(c.Versions) {
		if v.Chosen && v.Stance == Contradicts {
			return i
		}
	}
	return -1
}

// Prove keeps a comparison without differences from passing for agreement when the code is known to give other results
// than every settled version, and the record cannot say which are right. It counts what was left out as unproven.
func (c *Comparison) Prove() {
	contradicts := slices.ContainsFunc(c.Versions, func(v Version) bool { return v.Stance == Contradicts })
	if o := c.Omitted; contradicts && !c.Backed() && c.Differences.Count() == 0 {
		c.Differences.Unproven = o.Unreadable + o.Unknown + o.Unexplained + o.Stateless + o.Accepted + o.Overridden +
			o.Lost
	}
}
