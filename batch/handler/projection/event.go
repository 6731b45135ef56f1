package projection

import (
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/batch/replay"
)

// Event is the result for an event. It does not keep the payload, so memory does not depend on payload sizes.
type Event struct {
	Position int64
	ID       string
	Type     string
	Order    string
	Version  int64
	// At is when the event occurred. It is known only if the event was read from the archive.
	At time.Time
	// Value is the new state, if that is a single integer.
	Value int64
	// Values is any other new state, as a JSON array.
	Values  string
	Effects []replay.Wanted
	Fate    stateFate
	// Reason says why the event is poison.
	Reason message.Message
	// Differs says that exact and IEEE arithmetic give different results.
	Differs bool
	// History says that the event was imported as history, which live consumers skip.
	History bool
	// Unasked says that the handler did not get the event, so it is poison whatever the handler's code is.
	Unasked bool
	// Delete says that the key is to have no row.
	Delete bool

	// Overtaken says that the key's state has a newer version. It is found out only where a rule depends on it.
	Overtaken bool
	// RowMarked says that the application has marked its key's row as deleted: see [FindMarked].
	RowMarked bool
	// Watched is set for a row of a repair file that has to be read again before its first step.
	Watched slips.WatchedRow

	// decided is nil unless a decision touches the event's results.
	decided *decidedResults
	// inputs is the digest that [Event.Inputs] returns.
	inputs uint64

	// statelessVersions says how far events without a state have raised the version since the state was set.
	statelessVersions int64
}

// stateFate says what has become of an event's state.
type stateFate byte

const (
	// The zero value says that the event has a state, which nobody has written or compared yet.
	_ stateFate = iota
	// Passed says that the event is passed over, for example because the handler does not take its type.
	Passed
	// Poison says that the event has failed, for the reason in [Event.Reason].
	Poison
	// Stateless says that the event changes no state.
	Stateless
	// Written says that the event's state was written.
	Written
	// Unchanged says that the row needed no change.
	Unchanged
	// Newer says that a newer state supersedes that of the event.
	Newer
)

// Leads reports whether the event sets the state of its key.
func (e *Event) Leads() bool { return e.Fate != Passed && e.Fate != Poison && e.Fate != Stateless }

// Decides reports whether the event sets the state of its key, or may do so although that state is unknown.
func (e *Event) Decides() bool { return e.Leads() || e.Fate == Poison || e.Purged() }

// StateVersion returns the version of the event that has given the state.
func (e *Event) StateVersion() int64 { return e.Version - e.statelessVersions }

// Carry lets an event without a state stand for an earlier state of its key.
func (e *Event) Carry(state *Event) {
	e.Fate = state.Fate
	e.Value = state.Value
	e.Values = state.Values
	e.Delete = state.Delete
	e.statelessVersions = e.Version - state.Version
}

// Purged reports whether the event has no result because of a purge: of its payload, or of an earlier one in its fold.
func (e *Event) Purged() bool { return e.Reason.OfPurge() }

// Inputs is a digest of what the result of a fold depends on, apart from the code: the key's earlier events, its
// snapshot and its overrides. It is 0 without a fold.
func (e *Event) Inputs() uint64 { return e.inputs }

// VersionFor returns the version at which a stored row is compared with this state. A consumer need not raise a row's
// version for events that give no state. A row that lacks only such events is compared at the version that it has.
func (e *Event) VersionFor(stored *int64) *int64 {
	if stored != nil && *stored != 0 && e.StateVersion() <= *stored && *stored < e.Version {
		return stored
	}
	return new(e.Version)
}
