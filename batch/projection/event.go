package projection

import (
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
)

// Event is the result for an event. It does not keep the payload, so memory does not depend on payload sizes.
type Event struct {
	Position int64
	ID       string
	Order    string
	Version  int64
	At       time.Time // when it occurred; known only where it was read from the archive
	Value    int64     // the new state, if it is a single integer,
	Values   string    // or as a JSON array
	Effects  []replay.Wanted
	Fate     fate
	Reason   message.Message // why it is a poison event
	Differs  bool            // exact and IEEE arithmetic differ
	History  bool            // imported as history, which live consumers skip
	Unasked  bool            // it is poison whatever the handler's code: the handler did not get it
	Delete   bool            // the new state is that the key has no row

	// Overtaken: its key's state has a newer version. It is found out only where a rule depends on it.
	Overtaken bool
	// RowMarked says that the application has marked its key's row as deleted: see [FindMarked].
	RowMarked bool

	decided *decided // nil unless a decision touches its results
	inputs  uint64   // see [Event.Inputs]

	// statelessVersions says how far events without a state have raised the version of a fold since its state was set.
	statelessVersions int64
}

// fate is the result for an event's state.
type fate byte

const (
	unprojected fate = iota // it has a new state
	Passed
	Poison
	Stateless // it changes no state
	Written
	Unchanged
	Newer
)

// Leads reports whether the event sets the state of its key.
func (p *Event) Leads() bool { return p.Fate != Passed && p.Fate != Poison && p.Fate != Stateless }

// Purged reports whether the event has no result because of a purge: of its payload, or of an earlier one in its fold.
func (p *Event) Purged() bool { return p.Reason.OfPurge() }

// Inputs is a digest of what the result of a fold depends on, apart from the code: the key's earlier events, its
// snapshot and its overrides. It is 0 without a fold.
func (p *Event) Inputs() uint64 { return p.inputs }

// VersionFor returns the version at which a stored row is compared with this state. A consumer need not raise a row's
// version for events that give no state. A row that lacks only such events is compared at the version that it has.
func (p *Event) VersionFor(stored *int64) *int64 {
	if stored != nil && *stored != 0 && p.Version-p.statelessVersions <= *stored && *stored < p.Version {
		return stored
	}
	return new(p.Version)
}
