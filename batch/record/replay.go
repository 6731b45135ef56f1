package record

import (
	"encoding/json"
	"time"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/message"
)

// Mode says whether a replay only computes or also writes and sends.
type Mode string

// The modes.
const (
	Simulate Mode = "simular"
	Apply    Mode = "aplicar"
)

// State is the lifecycle state of a replay.
type State string

// The states of a replay and their transitions:
//
//	Queued ──plan──▶ Running ──finish──▶ Done | Partial | Failed
//	   │               │  ▲
//	   │         pause ▼  │ resume
//	   │             Paused
//	   └──── cancel ───┴────────────────▶ Cancelled
//
// A Partial or Failed replay may be resumed, which makes it Running again, or cancelled.
const (
	Queued    State = "enfileirado"
	Running   State = "executando"
	Paused    State = "pausado"
	Done      State = "concluido"
	Partial   State = "parcial"
	Failed    State = "falhou"
	Cancelled State = "cancelado"
)

// Scope selects the events of a replay: a half-open window of time or a closed range of positions, or both, restricted
// to types and orders (empty: all).
type Scope struct {
	From, To *time.Time `json:",omitempty"` // [From, To)
	Zone     string     `json:",omitempty"` // time zone of the requested window, e.g. America/Sao_Paulo
	FirstPos *int64     `json:",omitempty"` // [FirstPos, LastPos]
	LastPos  *int64     `json:",omitempty"`
	Types    []string   `json:",omitempty"`
	Orders   []string   `json:",omitempty"`
}

// Limits bound a replay.
type Limits struct {
	Effects int64 `json:",omitempty"` // new attempts; 0: no limit
}

// Replay is one replay of the queue.
type Replay struct {
	ID      string
	Handler string
	Mode    Mode
	State   State
	Scope   Scope
	Rules   map[string]Rule // by kind of effect, frozen when queued
	Meaning Meaning         `json:",omitempty"` // frozen when queued
	// Experiment is the configuration that a simulation tests instead of the runners' own; [HostHandler] if a runner
	// may not take it from a replay.
	Experiment json.RawMessage `json:",omitempty"`
	Limits     Limits
	Throttle   Throttle `json:",omitzero"`
	Partitions int
	Staged     bool   // it processes all events before the first effect: an apply, or a fold
	Priority   int    // 1 goes first, 4 last
	Events     *int64 // in scope, counted at planning
	Simulation string // the simulation that an apply was approved from
	// LeftOut are the keys that its approval has left out. Their events count as passed.
	LeftOut []string `json:",omitempty"`

	RequestedBy, ApprovedBy string
	Holder                  string // foreground process that works it, or ""
	HolderSince             *time.Time
	Waiting                 message.Message // why it waits; may be empty
	Error                   message.Message
	Summary                 *Summary // set at the end
	CodeVersion             string
	Generation              int // raised whenever its jobs are inserted again; older jobs are void

	CreatedAt             time.Time
	PlannedAt, StartedAt  *time.Time
	FinishedAt, UpdatedAt *time.Time

	RevertedAt *time.Time // the last revert of its state; nil: none
	RevertedBy string
	Reverted   int64 // orders that are as before since
	Reverting  bool  `json:",omitempty"` // that revert is running, or was interrupted

	// Repaired is set for an apply that ended early, once a later one has gone through its whole scope.
	Repaired bool `json:",omitempty"`
	// Settled is set for a partial apply that lacked only decisions about effects, once none of them is left. Only
	// lists and the progress have it.
	Settled bool `json:",omitempty"`
	// Series is set in a folded list, for the newest replay of a night or a deploy.
	Series *Series `json:",omitempty"`

	Verdict *Verdict `json:",omitempty"` // of a simulation that a schedule queued, once it has ended
}

// Counters count the results of events and effects. They change in the transaction that moves the checkpoint, so
// nothing is counted twice.
type Counters struct {
	Read      int64 // events in scope that were read
	Passed    int64 // of a type that the handler does not take
	Written   int64 // states that the replay wrote
	Unchanged int64 // states that were right already
	Newer     int64 // a newer version was kept
	Poison    int64
	OtherMode int64                     // events whose value differs between exact and IEEE arithmetic
	Effects   map[string]EffectCounters // by kind
	// Waiting are the events that were read, and have an effect that waits.
	Waiting int64 `json:",omitempty"`
	// Orphans are the ledger's effects that no handler returns any more, of events that have a new effect; by kind.
	Orphans map[string]int64 `json:",omitempty"`
	// effects beyond the checkpoint; only the summary of an apply that ended early adds them up
	InHand map[string]EffectCounters `json:",omitempty"`
	// Reached is the highest number of consecutively settled events so far, also beyond the checkpoint; 0 if unknown.
	// After a crash it may be ahead of the checkpoint. Not added up.
	Reached int64 `json:",omitempty"`
}

// Outcome says which counter an event stands in.
type Outcome string

// Of these events a replay changed no state; they are listed as they are counted.
const (
	Unchanged Outcome = "unchanged"  // the state was right already, or the event leads to none
	Newer     Outcome = "newer"      // a newer version was kept
	OtherType Outcome = "other-type" // the handler does not take its type
)

// Outcomes are those by which events are listed.
var Outcomes = []Outcome{Unchanged, Newer, OtherType}

// Of is how many events have the outcome.
func (o Outcome) Of(c Counters) int64 {
	switch o {
	case Unchanged:
		return c.Unchanged
	case Newer:
		return c.Newer
	default:
		return c.Passed
	}
}

// EffectCounters count the effects of one kind.
type EffectCounters struct {
	Applied    int64 // done by this replay; in a simulation: that it would send
	Registered int64 // done earlier, by any process
	Refused    int64 // refused by the provider, in this replay or before it
	Uncertain  int64 // waiting for a person or a look-up
	Suppressed int64
	Superseded int64 // not wanted because a newer version was kept ("se-gravado")
	Pending    int64 // given back, or in flight elsewhere
	Differs    int64 // sent with another value; also counted above
	// no request can be made: listed as failures with the reason; also counted as pending
	Barred int64 `json:",omitempty"`
	Unsure int64 `json:",omitempty"` // not settled, and may have been sent with another value; also counted above
	// Held lack an approval; also counted as barred.
	Held int64 `json:",omitempty"`
	// Repeats seem to have been sent under another key; also counted above.
	Repeats int64 `json:",omitempty"`
	// Unknown were sent with a content that is not stored, so their correction cannot follow; also counted above.
	Unknown int64 `json:",omitempty"`

	RefusedBefore int64 `json:",omitempty"` // not attempted by this replay; also counted as refused
	TooOld        int64 `json:",omitempty"` // beyond the max_age of their kind; also counted as refused
	Overtaken     int64 `json:",omitempty"` // after a later one of their kind and key; also counted as refused

	// Waiting wait for their provider, a retry or an earlier effect; also counted as pending.
	Waiting int64 `json:",omitempty"`
	// Of the effects that a simulation would send:
	Blocked        int64 `json:",omitempty"` // would wait behind an uncertain or refused one
	EarlierMissing int64 `json:",omitempty"` // follow one outside the scope that was never sent
	LaterSent      int64 `json:",omitempty"` // precede one that has left
}

// Kept is the number of effects with a stored row: all except Barred and Waiting.
func (c EffectCounters) Kept() int64 {
	return c.Applied + c.Registered + c.Refused + c.Uncertain + c.Suppressed + c.Superseded + c.Pending -
		c.Barred - c.Waiting
}

// Gap is a range of positions without events in the archive.
type Gap struct{ First, Last int64 }

// Summary is the final account of a replay. Every event in scope is in exactly one of the counters.
type Summary struct {
	Counters
	Events   int64             // in scope at the end, counted again
	Gaps     []Gap             // the first hundred
	GapCount int64             // number of missing positions
	Late     int64             // events that became visible behind a checkpoint and were processed
	Orders   int64             // orders in the diff
	Changed  int64             // of them, with another value
	Missing  []message.Message // reasons why it is not Done
	Elapsed  time.Duration

	// GapsFrom is set if gaps were searched only from this position on, as in a wide scope of orders.
	GapsFrom *int64 `json:",omitempty"`
	// Of a partial apply: resuming it would change nothing, and neither would another simulation and approval.
	ResumeInVain, ReplayInVain bool `json:",omitempty"`
	// Unmet is set for an approved apply that has read all its events.
	Unmet Unmet `json:",omitzero"`
}

// Partition is a contiguous range of positions with its own checkpoint.
type Partition struct {
	Index       int
	First, Last int64 // positions
	Position    int64 // the checkpoint
	Events      int64 // in scope at planning
	Done        bool
	Owner       string // process that works it, or ""
	Epoch       int64
	Counters    Counters  // up to Position
	Settled     int64     // consecutively settled events, also beyond Position; never decreases
	MovedAt     time.Time `json:"-"` // when an event was last settled

	// ProjectedAll is set after the first stage of an apply.
	ProjectedAll bool
	Projection   Counters
}

// Stage is the current stage of a replay. A simulation has the last one only; an apply first projects all events, then
// writes all states, and only then sends effects.
type Stage string

// The stages, in their order.
const (
	Projecting Stage = "projetar" // computing the results of the events
	Writing    Stage = "gravar"   // writing the state
	Working    Stage = "efeitos"  // sending effects; in a simulation, everything
)

// Progress is a snapshot of a running replay, taken in one query.
type Progress struct {
	Replay    Replay
	Stage     Stage
	StageDone int64 // of StageAll: events projected, or shards of the state written; in the last stage, events settled
	StageAll  int64
	// While an apply writes its state: the events that lead to one, and those of them that it has counted.
	StateEvents, StateEventsDone int64 `json:",omitempty"`

	// Approved is what its simulation has counted of the kinds that an apply sends. Applied lacks the effects of the
	// keys that the approval has left out. It is only read while the apply sends.
	Approved EffectCounters `json:"-"`

	Partitions []Partition
	Settled    int64     // events, of all partitions
	Total      Counters  // settled events and written states
	At         time.Time // database clock
	Hosts      []Host
	Shape      Shape // of the diff
	Speed      Speed
	Samples    []Sample `json:"-"` // the newest of a running replay, oldest first
}

// Counted is what the run counted: its account, or what it has so far.
func (p Progress) Counted() Counters {
	if p.Replay.Summary != nil {
		return p.Replay.Summary.Counters
	}
	return p.Total
}

// Host is a running process of Reprise.
type Host struct {
	ID, Machine, Role, Version string
	PID                        int
	StartedAt, SeenAt          time.Time
	Meanings                   map[string]Meaning `json:",omitempty"`        // by handler
	Differs                    []Difference       `json:",omitempty" db:"-"` // from the asking process
	Outdated                   bool               `json:",omitempty"`        // its program is older than the database
}

// Failure is an event that could not be processed.
type Failure struct {
	Execution        string
	Position         int64
	EventID, OrderID string
	Reason           message.Message
	At               time.Time
}

// Firing is one slot of a schedule.
type Firing struct {
	Task       string
	Slot       time.Time
	State      schedule.State
	Host       string
	ClaimedAt  time.Time
	FinishedAt *time.Time
	Detail     message.Message
}

// NextFiring is the next slot of a schedule.
type NextFiring struct {
	Task, Spec string
	Next       time.Time
	Sweeps     bool // one run replaces all missed ones, as a sweep does; else each slot queues its own replay
}
