package projection

import (
	"math"
	"time"

	"github.com/cespare/xxhash/v2"

	"reprise.dev/reprise/batch/handler/accepted"
	"reprise.dev/reprise/batch/message"
)

// Thread is the fold of one key.
type Thread struct {
	Order string
	// Since is the version of the first event whose effects count. Earlier events only build the state.
	Since int64
	// Until is the version of the last event to apply.
	Until int64

	// read is the version up to which events were read.
	read int64
	// version is that of the last event in the state.
	version int64
	// written is the version of the last event or decision that set the state.
	written int64
	// opening is the version of the key's snapshot.
	opening int64
	// integer and values are the state, as [state.Table.Encode] returns it.
	integer int64
	values  string
	// at and when are the position and the time of the last event in scope.
	at   int64
	when time.Time
	// found says that a state exists.
	found bool
	// scoped says that an event in scope was applied.
	scoped bool
	// lost says why the state is unknown since a failure. It is empty otherwise.
	lost message.Message

	// deleted says that the last state was deleted.
	deleted bool
	// incomplete says that the state is lost for a reason outside the handler, such as events that the archive lacks.
	incomplete bool

	// overrides has those of the versions that the fold has not passed yet.
	overrides []accepted.Override
	// decided says what the overrides of the last version have changed.
	decided *decidedResults
	// inputs is the digest that [Event.Inputs] returns.
	inputs uint64
	// newest describes the last event, whether or not it is in scope.
	newest eventArrival
}

// eventArrival says when an event reached the archive, and so whether a live consumer has had its turn.
type eventArrival struct {
	position int64
	at       time.Time
	history  bool
}

// Newest returns the last event of the key that was folded, without a result.
func (t *Thread) Newest() Event {
	return Event{
		Position: t.newest.position, Order: t.Order, Version: t.version, At: t.newest.at, History: t.newest.history,
	}
}

// NewThread starts before the first event of a key.
func NewThread(order string) *Thread {
	const before = math.MinInt64
	return &Thread{
		Order: order, Since: before + 1, Until: math.MaxInt64, read: before, version: before, opening: before,
	}
}

// NewThreads returns a [NewThread] for each key.
func NewThreads(keys []string) []*Thread {
	threads := make([]*Thread, len(keys))
	for i, key := range keys {
		threads[i] = NewThread(key)
	}
	return threads
}

// Resume continues after an event's version, with the state at that version.
func (t *Thread) Resume(version, integer int64, values string) {
	t.read = version
	t.version = version
	t.integer = integer
	t.values = values
	t.found = true
	t.written = version
	t.inputs = mixDigest(uint64(version)^uint64(integer), xxhash.Sum64String(values))
}

// applyResult takes the result of the thread's next event.
func (t *Thread) applyResult(step foldStep, event *Event) {
	switch {
	case event.Fate == Poison:
		t.noteFailure(step)
	case event.Leads():
		t.integer = event.Value
		t.values = event.Values
		t.found = !event.Delete
		t.deleted = event.Delete
		t.written = step.Version
	}
	if step.scoped {
		t.scoped = true
		t.at = step.Position
		t.when = step.OccurredAt
	}
}

// isKnown reports whether the events so far determine the key's row.
func (t *Thread) isKnown() bool { return (t.found || t.deleted) && t.lost.IsZero() }

// stateAsEvent returns the thread's present state, as if a single event at a position had given it.
func (t *Thread) stateAsEvent(position int64) Event {
	return Event{
		Position: position, Order: t.Order, Version: t.version, Value: t.integer, Values: t.values, Delete: t.deleted,
		At: t.when, decided: t.decided, statelessVersions: t.version - t.written,
	}
}

// noteFailure records the first event of a key that could not be processed.
func (t *Thread) noteFailure(step foldStep) {
	switch {
	case !t.lost.IsZero():
	case step.reason.OfPurge():
		t.lost = message.AfterPurge(step.ID)
	default:
		t.lost = message.AfterPoison(step.ID)
	}
}

// Ended returns the final state of each key, as if from a single event. It leaves out keys whose events in scope are
// all older than their snapshot.
func Ended(threads []*Thread) []Event {
	var all []Event
	for _, t := range threads {
		if t.scoped && t.isKnown() {
			all = append(all, t.stateAsEvent(t.at))
		}
	}
	return all
}
