package record

import (
	"encoding/json"
	"maps"
	"slices"

	"reprise.dev/reprise/batch/base/money"
	"reprise.dev/reprise/batch/message"
)

// ApprovalSheet says what an apply will do if it starts now. The command line and the dashboard both print it.
type ApprovalSheet struct {
	Rows    RowsToWrite
	Effects []EffectsToSend `json:",omitempty"`
	Held    []HeldBack      `json:",omitempty"`
	// LaterEvents have come into the scope since the simulation. The apply writes their rows, which no figure has, and
	// holds their missing effects.
	LaterEvents int64 `json:",omitempty"`
	// RowsOnNewBasis are rows of a fold that have had an event or an override since the simulation. The apply builds on
	// that, while the sums have the simulated values.
	RowsOnNewBasis int64 `json:",omitempty"`
	// IsUpperBound says that more keys are held than a sheet tells apart. The other figures include some of them.
	IsUpperBound bool `json:",omitempty"`
}

// RowsToWrite counts the rows that an apply will write. The sums are those of the measure, in its smallest unit.
type RowsToWrite struct {
	// Deleted is a part of Changed.
	Changed, New, Deleted int64
	ChangedSums, NewSums  money.Shifts `json:",omitempty"`
	// ChangedIn and NewIn count the rows by the currency that they will have.
	ChangedIn, NewIn map[string]int64 `json:",omitempty"`
}

// EffectsToSend describes the effects of one kind that an apply will send.
type EffectsToSend struct {
	Kind, Provider string
	Count          int64
	// Recipients has the addresses in their contents. Without any, Keys says best whom they concern.
	Recipients, Keys SomeKeys `json:",omitzero"`
	// Sums has the numbers in their contents. A correction carries the right values, and ToldSums has those that it
	// replaces.
	Sums, ToldSums money.Sums `json:",omitempty"`
	IsCorrection   bool       `json:",omitempty"`
	// IsStopped says that they wait until an emergency stop is lifted.
	IsStopped bool `json:",omitempty"`
	// Example is the first of them.
	Example ExampleRequest `json:",omitzero"`
}

// ExampleRequest is one effect as it would leave.
type ExampleRequest struct {
	Effect string // its key
	// Key is that of its event's row.
	Key     string
	Content json.RawMessage
	// Request is what the provider's program makes of the content. It is nil if the content leaves as it is, or if the
	// program cannot run before the effect is sent.
	Request json.RawMessage `json:",omitempty"`
	// Needs names the value that the program gets only then, and Error says why it builds no request.
	Needs string          `json:",omitempty"`
	Error message.Message `json:",omitzero"`
}

// HeldBack counts the rows, or the effects of one kind, that an apply does not write or send for one reason.
type HeldBack struct {
	// Kind is empty for rows.
	Kind   string `json:",omitempty"`
	Reason HoldReason
	Count  int64
	// Repairs names the repair files that are the reason.
	Repairs []string `json:",omitempty"`
	// Sums has the numbers of effects that leave without another approval, once their way is free.
	Sums money.Sums `json:",omitempty"`
}

// HoldReason says why an apply holds something back.
type HoldReason string

// These reasons are those of rows.
const (
	HoldRepaired   HoldReason = "repaired"   // A repair file has written the row.
	HoldDoubtful   HoldReason = "doubtful"   // The row's history is in doubt.
	HoldEdited     HoldReason = "edited"     // Somebody has edited the row since the simulation.
	HoldOverridden HoldReason = "overridden" // Somebody has overridden the row since the simulation.
	HoldRowless    HoldReason = "rowless"    // The row is missing, and needs columns that the handler does not have.
	HoldQuestioned HoldReason = "questioned" // A question about the row's key has no answer.
	HoldRight      HoldReason = "right"      // The row has the simulated values by now.
)

// These reasons are those of effects.
const (
	HoldKeyStays    HoldReason = "key-stays"   // The apply leaves the effect's key alone.
	HoldForestalled HoldReason = "forestalled" // A repair file may have sent the effect.
	HoldUncertain   HoldReason = "uncertain"   // The effect may have left.
	HoldRefused     HoldReason = "refused"     // The provider has refused the effect.
	HoldTooOld      HoldReason = "too-old"     // Its event is older than the kind's max_age.
	HoldOvertaken   HoldReason = "overtaken"   // A later effect of its kind and key has left.
	HoldUnrecorded  HoldReason = "unrecorded"  // The effect may have left without the ledger.
	HoldBehind      HoldReason = "behind"      // It follows an effect that is held.
	HoldHeadless    HoldReason = "headless"    // The effect before it is not sent, so the apply lists it as a failure.
	HoldUnderWay    HoldReason = "under-way"   // Another process is sending it.
	HoldErased      HoldReason = "erased"      // Its event was erased.
	HoldDropped     HoldReason = "dropped"     // The effect before it was discarded, or is not wanted any more.
)

// These reasons are those of both.
const (
	HoldLeftOut HoldReason = "left-out" // The approver has left it out.
	HoldNewer   HoldReason = "newer"    // A later event has written the row since the simulation.
)

// Hold adds to what is held back, unless that is nothing.
func (s *ApprovalSheet) Hold(held HeldBack) {
	if held.Count > 0 {
		s.Held = append(s.Held, held)
	}
}

// Holds reports whether something is held back for a reason.
func (s ApprovalSheet) Holds(reason HoldReason) bool {
	return slices.ContainsFunc(s.Held, func(held HeldBack) bool { return held.Reason == reason })
}

// CountEffects returns how many effects leave under a limit.
func (s ApprovalSheet) CountEffects(limits Limits) (count int64) {
	for _, effects := range s.Effects {
		count += effects.Count
	}
	if limits.Effects > 0 {
		return min(count, limits.Effects)
	}
	return count
}

// AsSheet returns the preview's sheet. If the source of the preview has made none, the sheet has the simulation's
// figures.
func (p ApprovalPreview) AsSheet() ApprovalSheet {
	if p.Sheet != nil {
		return *p.Sheet
	}
	sheet := ApprovalSheet{Rows: RowsToWrite{
		Changed: p.Totals.Changed, New: p.Totals.New, Deleted: p.Totals.Deleted,
		ChangedSums: p.Totals.ChangedSums(), NewSums: p.Totals.NewSums(),
	}}
	for _, kind := range slices.Sorted(maps.Keys(p.Effects)) {
		counted := p.Effects[kind]
		switch {
		case slices.Contains(p.LeftOut.Kinds, kind):
			sheet.Hold(HeldBack{Kind: kind, Reason: HoldLeftOut, Count: counted.Applied})
		case counted.Applied > 0:
			sheet.Effects = append(sheet.Effects,
				EffectsToSend{Kind: kind, Provider: p.Rules[kind].Provider, Count: counted.Applied})
		}
		sheet.Hold(HeldBack{Kind: kind, Reason: HoldUncertain, Count: counted.Uncertain})
	}
	return sheet
}
