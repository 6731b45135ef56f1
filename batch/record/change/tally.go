package change

import (
	"cmp"
	"encoding/json"
	"slices"
	"time"

	"reprise.dev/reprise/batch/base/money"
	"reprise.dev/reprise/batch/record"
)

// Tally sums up the results that differ between a handler and the record. Its size does not grow with their number.
type Tally struct {
	Wrong      int64 `json:",omitempty"` // keys with another state
	OtherValue int64 `json:",omitempty"` // effects that were sent with another value, and not corrected
	Unwanted   int64 `json:",omitempty"` // effects that were sent, and that no event wants
	Missing    int64 `json:",omitempty"` // effects that were not sent
	Absent     int64 `json:",omitempty"` // keys without a state, or with that of an older event
	Failures   int64 `json:",omitempty"` // events that the handler cannot process
	Unproven   int64 `json:",omitempty"` // see [Comparison.Prove]

	Unexplained int64 `json:",omitempty"` // rows with a version that no archived event has, and none will have

	First, Last *time.Time `json:",omitempty"` // when the affected events occurred
	Hours       []Hour     `json:",omitempty"` // those that have differences, the earliest first
	Members     []Member   `json:",omitempty"`
	Examples    []Example  `json:",omitempty"`
}

// Hour counts the differences of the events that occurred in one hour.
type Hour struct {
	From  time.Time
	Count int64
}

// Names of members that stand for something else.
const (
	Whole = ""  // the effect itself: it was sent, and is not wanted
	Any   = "*" // a content that is no object or is not stored, or members beyond [mostMembers]
	New   = "+" // the effect itself: it is wanted, and the earlier code did not give it
)

// Member is a column of the state, or a member of an effect's content, in which results differ.
type Member struct {
	Kind  string `json:",omitempty"` // of the effect; "": the state
	Name  string // nested members are joined by dots
	Count int64  // 0: the deploy has changed this column, and only rows that were not compared can differ in it
	// Recorded and Computed are its sums over these results, where both values are numbers.
	Recorded, Computed string `json:",omitempty"`
	Unit               string `json:",omitempty"`
	// ByCurrency has these sums for each currency, if the results name any. It is empty if their currencies are in a
	// column that the comparison does not read.
	ByCurrency *money.Shifts `json:",omitempty"`
	// Unproven: it differs only in events of which the earlier code left no digest, and the deploy did not change it in
	// any other. So it is accepted only if a person names it.
	Unproven bool `json:",omitempty"`
	// Inherited: an earlier deploy changed it, whose finding was still open, and the last one changed other members.
	// That deploy may have been a fix, so this member too is accepted only if a person names it.
	Inherited bool `json:",omitempty"`
}

// Sums returns the recorded and the computed sum of each currency. A member without numbers has none.
func (m Member) Sums() money.Shifts {
	if m.Recorded == "" && m.ByCurrency == nil {
		return nil
	}
	return m.ByCurrency.OrPlain(m.Recorded, m.Computed)
}

// Notation returns that of one of its sums, for a place that names the member.
func (m Member) Notation(sum money.Shift) money.Notation {
	return money.NotationOf(m.Name, m.Unit, sum.Currency, sum.Before, sum.After).Brief()
}

// MarshalJSON gives null for sums that would add currencies.
func (m Member) MarshalJSON() ([]byte, error) {
	type plain Member
	if m.ByCurrency.UnlessMixed(m.Recorded) != nil {
		return json.Marshal(plain(m))
	}
	return json.Marshal(struct {
		plain
		Recorded, Computed *string
	}{plain: plain(m)})
}

// NeedsNaming reports whether an acceptance leaves the member out unless a person names it.
func (m Member) NeedsNaming() bool { return m.Unproven || m.Inherited }

// Path is the name of a member in texts and commands: "total" for a column, "mail.text" for a member of an effect's
// content, and "mail" for the effect as a whole.
func (m Member) Path() string {
	switch {
	case m.Kind == "":
		return m.Name
	case m.Name == Whole || m.Name == Any || m.Name == New:
		return m.Kind
	}
	return m.Kind + "." + m.Name
}

// Example is one difference.
type Example struct {
	At                 time.Time // of the event
	Key                string    // of the row or the effect
	Member             string    `json:",omitempty"`
	Recorded, Computed string    `json:",omitempty"` // JSON, shortened; "": there is none
	Failure            string    `json:",omitempty"` // why the handler cannot process the event
}

const (
	mostMembers  = 100
	mostExamples = 3
)

// Of returns the count of a fault.
func (t *Tally) Of(fault record.Fault) *int64 {
	switch fault {
	case record.FaultMissing:
		return &t.Missing
	case record.FaultOtherValue:
		return &t.OtherValue
	case record.FaultUnwanted:
		return &t.Unwanted
	case record.FaultWrong:
		return &t.Wrong
	case record.FaultAbsent:
		return &t.Absent
	case record.FaultUnexplained:
		return &t.Unexplained
	case record.FaultFailure:
		return &t.Failures
	}
	panic("a tally has no count of the fault " + fault)
}

// Count is the number of results that differ.
func (t Tally) Count() int64 {
	n := t.Unproven
	for _, fault := range record.Faults() {
		n += *t.Of(fault)
	}
	return n
}

// Acceptable is the number of differences that accepting all members of the change ends.
func (t Tally) Acceptable() int64 {
	n := t.Wrong + t.OtherValue + t.Unwanted
	for _, m := range t.Members {
		if m.Name == New {
			n += m.Count
		}
	}
	return n
}

// Without returns what is left once some members are accepted. While others remain, one result may differ in both, so
// the counts of values stay until the next comparison.
func (t Tally) Without(accepted []Member) Tally {
	t.Examples = nil
	t.Members = slices.DeleteFunc(slices.Clone(t.Members), func(m Member) bool { return slices.Contains(accepted, m) })
	for _, m := range accepted {
		if m.Name == New {
			t.Missing -= m.Count
		}
	}
	remains := func(is func(Member) bool) bool { return slices.ContainsFunc(t.Members, is) }
	if !remains(func(m Member) bool { return m.Kind == "" && m.Count > 0 }) {
		t.Wrong = 0
	}
	if !remains(func(m Member) bool { return m.Kind != "" && m.Name == Whole }) {
		t.Unwanted = 0
	}
	if !remains(func(m Member) bool { return m.Kind != "" && m.Name != Whole && m.Name != New }) {
		t.OtherValue = 0
	}
	return t
}

// Repairable reports whether an apply with these rules would mend any of the differences.
func (t Tally) Repairable(rules map[string]record.Rule) bool {
	return t.Wrong+t.Missing+t.Absent > 0 || slices.ContainsFunc(t.Members, func(m Member) bool {
		return m.Name == Whole && rules[m.Kind].Retraction != "" || m.Name != Whole && rules[m.Kind].Correction != ""
	})
}

// Note records the time of a difference, and keeps the earliest ones as examples.
func (t *Tally) Note(e Example) {
	t.span(e.At, e.At)
	t.hour(Hour{e.At.UTC().Truncate(time.Hour), 1})
	t.example(e)
}

func (t *Tally) span(first, last time.Time) {
	if t.First == nil || first.Before(*t.First) {
		t.First = &first
	}
	if t.Last == nil || last.After(*t.Last) {
		t.Last = &last
	}
}

func (t *Tally) hour(h Hour) {
	at, found := slices.BinarySearchFunc(t.Hours, h, func(a, b Hour) int { return a.From.Compare(b.From) })
	if found {
		t.Hours[at].Count += h.Count
	} else {
		t.Hours = slices.Insert(t.Hours, at, h)
	}
}

func (t *Tally) example(e Example) {
	earlier := func(a, b Example) int { return cmp.Or(a.At.Compare(b.At), cmp.Compare(a.Key, b.Key)) }
	if at, _ := slices.BinarySearchFunc(t.Examples, e, earlier); at < mostExamples {
		t.Examples = slices.Insert(t.Examples, at, e)
		t.Examples = t.Examples[:min(len(t.Examples), mostExamples)]
	}
}

// Sum adds differences in a member.
func (t *Tally) Sum(m Member) {
	byName := func(a, b Member) int { return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name)) }
	at, found := slices.BinarySearchFunc(t.Members, m, byName)
	switch {
	case found:
		sum := &t.Members[at]
		sum.Count += m.Count
		if sum.ByCurrency != nil || m.ByCurrency != nil {
			sum.ByCurrency = new(append(money.Shifts{}, sum.Sums().Plus(m.Sums())...))
		}
		sum.Recorded, sum.Computed = money.Plus(sum.Recorded, m.Recorded), money.Plus(sum.Computed, m.Computed)
	case len(t.Members) < mostMembers || m.Name == Any || m.Name == Whole || m.Name == New:
		t.Members = slices.Insert(t.Members, at, m)
	default:
		t.Sum(Member{Kind: m.Kind, Name: Any, Count: m.Count})
	}
}

// Add adds another tally.
func (t *Tally) Add(more Tally) {
	for _, fault := range record.Faults() {
		*t.Of(fault) += *more.Of(fault)
	}
	t.Unproven += more.Unproven
	if more.First != nil && more.Last != nil {
		t.span(*more.First, *more.Last)
	}
	for _, h := range more.Hours {
		t.hour(h)
	}
	for _, m := range more.Members {
		t.Sum(m)
	}
	for _, e := range more.Examples {
		t.example(e)
	}
}
