package record

import (
	"math/big"
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/batch/base/money"
	"reprise.dev/reprise/batch/message"
)

// VerdictState is the state of a check's verdict.
type VerdictState string

// The states of a verdict. Clean, repaired and acknowledged verdicts open again if a later comparison finds more.
const (
	VerdictClean        VerdictState = "em-ordem"    // nothing beyond the tolerance
	VerdictOpen         VerdictState = "aberta"      // needs a person
	VerdictRepaired     VerdictState = "reparada"    // by an apply, or by the live consumer
	VerdictAcknowledged VerdictState = "reconhecida" // by a person, with a note
	VerdictReplaced     VerdictState = "substituida" // the schedule checked the same day again
)

// Verdict is the result of a check: the simulation of a schedule, compared with ledger and state.
type Verdict struct {
	Replay, Schedule string
	Day              time.Time // the start of its window
	State            VerdictState
	Events           int64
	Measure          Measure  // of the amounts
	Found            Findings // the most that was found
	Left             Findings // what the last comparison found
	Tolerance        Tolerance

	JudgedAt       time.Time  // the first comparison
	OpenedAt       *time.Time `json:",omitempty"`
	ClosedAt       *time.Time `json:",omitempty"`
	AcknowledgedBy string     `json:",omitempty"`
	Note           string     `json:",omitempty"`
	Removed        bool       `json:",omitempty"` // the simulation is gone
	Handler        string     `json:",omitempty"` // only in lists of verdicts, and while the simulation is there

	// Doubted names the handler while no earlier version of its code is known to agree with the present one. A repair
	// is then not advised.
	Doubted string     `json:",omitempty"`
	Omits   *Omissions `json:",omitempty"`

	// Compared is nil for a check that has not been judged in full, or that an earlier release has judged.
	Compared *Compared `json:",omitempty"`
	// Under names the undecided deploy that explains an open verdict, such as "change-4".
	Under string `json:",omitempty"`
	// Outdated says that an open verdict has the figures of replaced code, and that the present code gives others.
	Outdated bool `json:",omitempty"`
	// KeptRows and KeptEffects count the faults of a closed verdict that a person has declared right. Only lists of
	// replays and the progress have them.
	KeptRows, KeptEffects int64 `json:",omitempty"`
	// HasUndecided says that effects which the check has met as uncertain or refused are so still. The same readers
	// have it.
	HasUndecided bool `json:",omitempty"`
	// Repair has the facts on which the advice to repair depends.
	Repair RepairOutlook `json:"-" db:"-"`
}

// RotationSuffix follows the name of a schedule in the verdicts about rows that its rotation has found wrong.
const RotationSuffix = "/rows"

// IsOfRotation reports whether there is a verdict, and whether it is about rows that the rotation has found wrong.
func (v *Verdict) IsOfRotation() bool {
	return v != nil && strings.HasSuffix(v.Schedule, RotationSuffix)
}

// RepairOutlook says what stands in the way of simply approving a finding's simulation. The zero value is nothing.
type RepairOutlook struct {
	// MendsNothing says that the simulation's rules can mend none of the faults.
	MendsNothing bool
	// CannotSend says that the cause is a correction which the simulation lists as a failure.
	CannotSend bool `json:",omitempty"`
	// HasOtherCode says that a deploy has replaced the simulation's code.
	HasOtherCode bool
	// HasRowsBehind says that some rows lack their events. They can be repaired, but not kept as they are.
	HasRowsBehind bool
	// HasTriedAll says that an apply has ended with all that it could do without a further answer.
	HasTriedAll bool `json:",omitempty"`
	// ApplyID is the id that the apply needs, because an earlier one has the default id.
	ApplyID string
	// Repaired has the rows of a deploy's repair that a repair file has written.
	Repaired *OfRepairs
}

// Omissions are what a check does not compare.
type Omissions struct {
	Handlers []string       `json:",omitempty"` // that no schedule checks
	Kinds    []string       `json:",omitempty"` // of effect, which are suppressed
	Days     []time.Weekday `json:",omitempty"` // whose events no slot checks

	// Only the verdicts of earlier releases have these two.
	Stateless int64 `json:",omitempty"` // rows with the version of an event that gives no state
	Changed   int64 `json:",omitempty"` // rows that were wrong, and that such an event may have changed since

	// Rejecting names a source with rejected messages of unknown key. No row of a fold is proven right then.
	Rejecting string `json:",omitempty"`
}

// Messages describes the omissions; o may be nil.
func (o *Omissions) Messages() (said []message.Message) {
	if o == nil {
		return nil
	}
	if len(o.Handlers) > 0 {
		said = append(said, message.OmitsHandlers(o.Handlers))
	}
	if len(o.Kinds) > 0 {
		said = append(said, message.OmitsKinds(o.Kinds))
	}
	if len(o.Days) > 0 {
		said = append(said, message.OmitsDays(o.Days))
	}
	if o.Stateless > 0 {
		said = append(said, message.OmittedStateless(o.Stateless))
	}
	if o.Changed > 0 {
		said = append(said, message.OmitsChangedRows(o.Changed))
	}
	if o.Rejecting != "" {
		said = append(said, message.SourceRejectedAnyKey(o.Rejecting))
	}
	return said
}

// Open reports whether there is a verdict that needs a person.
func (v *Verdict) Open() bool { return v != nil && v.State == VerdictOpen }

// IsIdle reports whether a verdict is clean only because its handler gives nothing to compare.
func (v *Verdict) IsIdle() bool {
	return v.State == VerdictClean && v.Compared != nil && v.Compared.IsIdle
}

// Word names the verdict's state. Missing evidence is no agreement, so an idle one is not called clean.
func (v *Verdict) Word() message.Word {
	if v.IsIdle() {
		return "nao-julgada"
	}
	return message.Word(v.State)
}

// NotCompared describes all that the check has left out.
func (v *Verdict) NotCompared() []message.Message {
	if v.Compared == nil {
		return v.Omits.Messages()
	}
	// Rows that are ahead or have failed are among the findings for as long as that lasts.
	rows := v.Compared.Rows
	rows.Ahead, rows.Failed = 0, 0
	return append(v.Omits.Messages(), rows.Omissions()...)
}

// Noon is the middle of its day, whose date also holds for a reader in another zone.
func (v *Verdict) Noon() time.Time { return v.Day.Add(12 * time.Hour) }

// Findings count what a check found.
type Findings struct {
	Missing    int64 // effects that were not sent
	OtherValue int64 // effects that were sent with another value, and not corrected
	Wrong      int64 // orders with another state
	Absent     int64 // orders without a state
	Failures   int64 // events that cannot be processed, or whose effects cannot be sent
	Lag        int64 // events that the live consumer has not reached; in no other count

	Unwanted    int64 `json:",omitempty"` // effects that were sent, that no event wants, and that are not retracted
	Unexplained int64 `json:",omitempty"` // orders with a version that no archived event has
	Ahead       int64 `json:",omitempty"` // such orders whose events may still be archived; in no other count

	Usual      int64 `json:",omitempty"` // the day is empty, and comparable days have this many events
	Unfinished bool  `json:",omitempty"` // the simulation failed or was cancelled

	Vanished *VanishedType `json:",omitempty"`

	// Repaired has the wrong rows that a repair file wrote, and Forestalled the effects that one may have sent.
	Repaired, Forestalled *OfRepairs `json:",omitempty"`
	// Skipped is also counted in Wrong.
	Skipped *SkippedRows `json:",omitempty"`
	// Doubtful has the wrong rows that no apply writes until a person has answered, because they may be right.
	Doubtful *DoubtfulRows `json:",omitempty"`
	// These three are in no count. RowsAhead names the rows of Ahead and Unexplained.
	Objections *Objections `json:",omitempty"`
	NewTypes   *NewTypes   `json:",omitempty"`
	RowsAhead  *RowsAhead  `json:",omitempty"`

	// Amount is the sum of right minus stored measure, over wrong and absent orders, in the smallest unit. Absolute is
	// the same sum without signs. Both may exceed 64 bits, and are null in JSON if they would add currencies.
	Amount, Absolute string     `json:",omitempty"`
	First, Last      *time.Time `json:",omitempty"` // when the affected events occurred

	// ByCurrency has Amount and Absolute for each currency, if the rows name any.
	ByCurrency *[]AmountOff `json:",omitempty"`
}

// AmountOff is by how much the faulty rows of one currency are off. Its sums are like those of [Findings].
type AmountOff struct{ Currency, Amount, Absolute string }

// AmountsOff returns by how much the faulty rows of each currency are off.
func (f Findings) AmountsOff() []AmountOff {
	switch {
	case f.ByCurrency != nil:
		return *f.ByCurrency
	case f.Absolute == "":
		return nil
	}
	return []AmountOff{{Amount: f.Amount, Absolute: f.Absolute}}
}

func (f Findings) hasMixedCurrencies() bool {
	amounts := f.AmountsOff()
	isUnknown := len(amounts) == 1 && amounts[0].Currency == money.UnknownCurrency
	return len(amounts) > 1 || isUnknown
}

// Amounts says by how much a repair changes the sum of each currency.
func (f Findings) Amounts(m Measure) []message.Message {
	if m.Column == "" {
		return nil
	}
	var sums, sizes, unsummed []message.Message
	cancelOut := false
	for _, off := range f.AmountsOff() {
		if off.Currency == money.UnknownCurrency {
			unsummed = append(unsummed, inBothLanguages("missing rows are in no sum, because their currencies are not known",
				"linhas ausentes não entram em soma alguma, porque suas moedas não são conhecidas"))
			continue
		}
		sums = append(sums, m.In(off.Currency).Amount(money.Signed(off.Amount)).Message())
		sizes = append(sizes, m.In(off.Currency).Amount(off.Absolute).Message())
		cancelOut = cancelOut || strings.TrimPrefix(off.Amount, "-") != off.Absolute
	}
	switch {
	case sums == nil:
		return unsummed
	case cancelOut:
		return append([]message.Message{message.OffBothWays(sums, sizes)}, unsummed...)
	}
	return append([]message.Message{message.OffBy(sums)}, unsummed...)
}

// Count is the number of faults.
func (f Findings) Count() (n int64) {
	for _, fault := range faults {
		n += fault.count(f)
	}
	return n
}

// Repairable reports whether an apply with these rules would mend any of the faults.
func (f Findings) Repairable(rules map[string]Rule) bool {
	var corrects, retracts bool
	for _, rule := range rules {
		corrects = corrects || (rule.Correction != "" && f.OtherValue > 0)
		retracts = retracts || (rule.Retraction != "" && f.Unwanted > 0)
	}
	return !f.Unfinished && (f.Missing+f.Wrong-f.skippedRows()+f.Absent > 0 || corrects || retracts)
}

func (f Findings) skippedRows() int64 {
	if f.Skipped == nil {
		return 0
	}
	return f.Skipped.Count
}

// Beyond reports whether f holds a fault that known does not.
func (f Findings) Beyond(known Findings) bool {
	for _, fault := range faults {
		if fault.count(f) > fault.count(known) {
			return true
		}
	}
	newlyEmpty := f.Usual > 0 && known.Usual == 0
	newlyVanished := f.Vanished != nil && known.Vanished == nil
	newlyUnfinished := f.Unfinished && !known.Unfinished
	reachesFurther := f.Last != nil && known.Last != nil && f.Last.After(*known.Last)
	return newlyEmpty || newlyVanished || newlyUnfinished || reachesFurther
}

// Counts describes each kind of fault that was found.
func (f Findings) Counts() (said []message.Message) {
	if f.Unfinished {
		said = append(said, message.NotChecked())
	}
	if f.Usual > 0 {
		said = append(said, message.EmptyDay(f.Usual))
	}
	if f.Vanished != nil {
		said = append(said, f.Vanished.Message())
	}
	for _, fault := range faults {
		if n := fault.count(f); n > 0 {
			said = append(said, fault.say(n))
		}
	}
	return said
}

// Details describes what speaks against a repair, and then the amount, the affected times and the lag.
func (f Findings) Details(m Measure) (said []message.Message) {
	if f.Doubtful != nil {
		said = f.Doubtful.AsHeld()
	}
	said = append(said, f.Objections.Messages()...)
	if f.NewTypes != nil {
		said = append(said, f.NewTypes.Message())
	}
	if f.Repaired != nil {
		said = append(said, f.Repaired.AsRows())
	}
	if f.Forestalled != nil {
		said = append(said, f.Forestalled.AsEffects())
	}
	if f.Skipped != nil {
		said = append(said, f.Skipped.describe())
	}
	said = append(said, f.Amounts(m)...)
	if f.First != nil && f.Last != nil {
		said = append(said, message.Affected(*f.First, *f.Last))
	}
	if f.Lag > 0 {
		said = append(said, message.NotReached(f.Lag))
	}
	if f.Ahead > 0 {
		said = append(said, message.StatesAhead(f.Ahead))
	}
	if f.RowsAhead != nil {
		said = append(said, f.RowsAhead.Messages()...)
	}
	return said
}

// Tolerance is what a check may find without needing a person. The zero value tolerates no fault.
type Tolerance struct {
	Missing    int64 `json:",omitempty"`
	OtherValue int64 `json:",omitempty"`
	Failures   int64 `json:",omitempty"`
	State      int64 `json:",omitempty"` // wrong and absent orders together
	Amount     int64 `json:",omitempty"` // limits what the tolerated orders of each currency are off by; 0: no limit
	EmptyDay   bool  `json:",omitempty"`
	// Lag is how long an unprocessed event counts as lag. 0 means 12 hours if the live consumer has a checkpoint, and
	// else an hour.
	Lag time.Duration `json:",omitempty"`
}

// Allows reports whether the findings need no person.
func (t Tolerance) Allows(f Findings) bool {
	if t.Amount > 0 && slices.ContainsFunc(f.AmountsOff(), t.isExceededBy) {
		return false
	}
	left := [...]int64{ofMissing: t.Missing, ofValues: t.OtherValue, ofState: t.State, ofFailures: t.Failures}
	for _, fault := range faults {
		left[fault.allowance] -= fault.count(f)
	}
	lacksEvents := f.Usual > 0 || f.Vanished != nil
	isReplaced := f.Vanished != nil && f.Vanished.Successor != ""
	return slices.Min(left[:]) >= 0 && (!lacksEvents || t.EmptyDay) && !isReplaced && !f.Unfinished
}

// isExceededBy is also true for an amount in an unknown currency, because nothing shows that it is small.
func (t Tolerance) isExceededBy(off AmountOff) bool {
	size, isNumber := new(big.Int).SetString(off.Absolute, 10)
	return !isNumber || off.Currency == money.UnknownCurrency || size.Cmp(big.NewInt(t.Amount)) > 0
}

// Lacks returns the reasons why a replay is partial, except those that its verdict judges.
func (r Replay) Lacks() []message.Message {
	if r.Summary == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(r.Summary.Missing),
		func(m message.Message) bool { return r.Verdict != nil && m.CountsFailures() })
}

// Well reports whether a replay ended and needs no person. A check may be partial if its failures are tolerated.
func (r Replay) Well() bool {
	return !r.Verdict.Open() && (r.State == Done || r.State == Partial && r.Verdict != nil && len(r.Lacks()) == 0)
}
