package record

import (
	"encoding/json"
	"strings"
	"time"

	"reprise.dev/reprise/batch/message"
)

// Request describes a new replay.
type Request struct {
	ID         string // "": generated from the mode and the day
	Handler    string // "": the only one that takes the scope's types
	Mode       Mode   // "": Simulate
	Scope      Scope
	Partitions int // 0: up to DefaultPartitions
	Limits     Limits
	Priority   int // 0: 2
	// Rewrite also repairs the results from before an accepted change of the handler's code.
	Rewrite bool `json:",omitempty"`
}

// KindPreview estimates a replay's effects of one kind before it runs.
type KindPreview struct {
	Kind       string
	Rule       Rule
	Wanted     int64 // at most one per event that the handler takes
	Registered int64 // effects of this kind in scope that the ledger has already
	Uncertain  int64
}

// Preview is shown before a replay is queued.
type Preview struct {
	Request  Request
	Events   int64
	Orders   int64
	First    int64 // position
	Last     int64
	FirstAt  *time.Time
	LastAt   *time.Time
	Kinds    []KindPreview
	Warnings []message.Message
	UTCFrom  *time.Time
	UTCTo    *time.Time
	Overlaps []string // applies in progress on overlapping positions
}

// ApprovalPreview describes the apply that an approval would start.
type ApprovalPreview struct {
	// Outline is the part that decides the approval, as it was before the rest was added.
	Outline *ApprovalPreview `json:"-"`

	Simulation  Replay
	NewID       string
	Totals      DiffTotals
	Effects     map[string]EffectCounters
	Told        []ToldSum // values that were sent wrongly
	Rules       map[string]Rule
	Drift       []message.Message // changes since the simulation
	Moved       []Difference      // configuration keys that changed; the approver has to accept them
	Doubted     bool              `json:",omitempty"` // the handler's new code is; the approver has to accept "change"
	Hours       string            // when effects may be sent, or ""
	RequestedBy string
	Limits      Limits // of the apply

	LeftOut  Exclusion         `json:",omitzero"`
	Sends    []KindToSend      `json:",omitempty"`
	Warnings []message.Message `json:",omitempty"` // of what the approver may not expect

	// Questions say what is held back until the approver accepts it. HeldEffects has the effects among that.
	Questions   []Question            `json:",omitempty"`
	HeldEffects map[string]HoldReason `json:"-"`
	// IsStopped says that "reprise repair" has stopped at this plan, for a reason that the warnings give.
	IsStopped bool `json:",omitempty"`
	// HasNewWork says that reviewers have since settled effects, for which only a new simulation shows what to send.
	HasNewWork bool `json:",omitempty"`

	// Sums has the exact sum of each number at the top of the contents that would be sent, by kind and member.
	// It is null for a member of several currencies, whose sums the sheet has.
	Sums map[string]map[string]*json.Number `json:",omitempty"`

	// Sheet is read with [ApprovalPreview.AsSheet].
	Sheet *ApprovalSheet `json:",omitempty"`
}

// DefaultPartitions is much larger than the number of workers, so that uneven partitions balance out and every replay
// gets a similar share of the runners. It is an upper limit: a small scope gets one partition for each worker.
const DefaultPartitions = 32

// MaxPosition is the last position that an archive may use: the end of a range is the position after it, and must still
// be a bigint.
const MaxPosition = 1<<63 - 2

// NameOfApply names the apply of a simulation, in the language in which that was named. word is "apply" in the language
// for all other names.
func NameOfApply(simulation, word string) string {
	if rest, found := strings.CutPrefix(simulation, string(Simulate)+"-"); found {
		return string(Apply) + "-" + rest
	}
	if rest, found := strings.CutPrefix(simulation, "simulate-"); found {
		return "apply-" + rest
	}
	return word + "-" + simulation
}
