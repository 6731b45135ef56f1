package planner

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/replay"
)

// The key of a row is "coupon/12", and that of a group "coupon#email/" with a digest of its value. The first event of a
// key has version 1, and the key as its id. Its undo has version 2. A row that is repaired again goes on with 3 and 4.

func keyOfRow(repair, id string) string { return repair + "/" + id }

func keyOfGroup(repair, column string, value gjson.Result) string {
	text := value.Raw
	if value.Type == gjson.String {
		text = value.Str
	}
	sum := sha256.Sum256([]byte(text))
	return fmt.Sprintf("%s#%s/%x", repair, column, sum[:12])
}

// idOfEvent puts a later version after the repair's name, where no id of a row can have it.
func idOfEvent(key string, version int64) string {
	if version == 1 {
		return key
	}
	endOfName := strings.IndexAny(key, "/#")
	return fmt.Sprint(key[:endOfName], "@", version, key[endOfName:])
}

// event is a row, a group or an undo, with what the ledger has for it.
type event struct {
	list              List
	Position, Version int64
	Key               string
	At                time.Time
	Text              string
	IsErased          bool
	payload
	// entries has the effects of the row or group and those of its undo, by their kinds.
	entries map[string]entry
	// marks is what earlier runs have noted of a row.
	marks rowMarks
}

func (e *event) id() string { return idOfEvent(e.Key, e.Version) }

// keyOf returns the ledger's key for the event's step of a kind.
func (e *event) keyOf(kind string) string { return e.id() + ":" + kind }

// Outcome says what has become of a step for a row.
type Outcome string

// The outcomes. The ledger has no row for the first three.
const (
	Skipped   Outcome = "skipped"
	Unsent    Outcome = "unsent"
	Waiting   Outcome = "waiting" // An earlier step needs a person.
	InFlight  Outcome = "in-flight"
	Uncertain Outcome = "uncertain"
	Refused   Outcome = "refused"
	Discarded Outcome = "discarded" // A person has given up this step, or an earlier one.
	Done      Outcome = "done"
	Seeded    Outcome = "sent-before" // An export has shown that somebody else did it.
	Undone    Outcome = "undone"
	Left      Outcome = "left" // The row was gone, or had other values, when its turn came.
)

func (o Outcome) hasHappened() bool { return o == Done || o == Seeded }

func (o Outcome) needsPerson() bool { return o == Uncertain || o == Refused }

// isWork includes a call in flight, because an apply waits for it, and settles it if its process has died.
func (o Outcome) isWork() bool { return o == Unsent || o == InFlight }

func (o Outcome) isOpen() bool { return o.isWork() || o.needsPerson() || o == Waiting }

// entry is an effect's row in the ledger.
type entry struct {
	Outcome     Outcome
	HasBegun    bool
	IsUndo      bool
	Reason      string
	IsWithdrawn bool
	IsResent    bool
	// TakesNewValues says that a resend of an uncertain effect may have other values, because the old ones did not
	// arrive.
	TakesNewValues bool
	Answer         json.RawMessage
	// At is when the effect left. If it has not, it is when its outcome last changed.
	At time.Time

	// SentKey is empty unless the provider got another key than its configuration makes of the effect's.
	SentKey string
	// Execution names the apply that has last tried the effect.
	Execution string
	// RetriedSince is the time of the first attempt, if a provider that deduplicates may have acted on that one.
	RetriedSince *time.Time
	// Content and Context are what its request was made of. They are read only once the file has been edited.
	Content, Context json.RawMessage
}

func (e *event) hasEntry(matches func(entry) bool) bool {
	for _, found := range e.entries {
		if matches(found) {
			return true
		}
	}
	return false
}

func (e *event) hasEntryWith(outcome Outcome) bool {
	return e.hasEntry(func(found entry) bool { return found.Outcome == outcome })
}

// hasBegun reports whether the event's values are fixed.
func (e *event) hasBegun() bool {
	return e.hasEntry(func(found entry) bool { return found.HasBegun && found.IsUndo == e.list.IsUndo() })
}

// beganAt returns the time of the event's first effect, or zero.
func (e *event) beganAt() (first time.Time) {
	for _, found := range e.entries {
		if first.IsZero() || found.At.Before(first) {
			first = found.At
		}
	}
	return first
}

// isOwed reports whether a row gets its steps whatever the query says, because it has begun or a person has said so.
func (e *event) isOwed() bool { return e.hasBegun() || e.marks.isPinned() }

// isUntouched reports whether no step of the row is known to have happened, and none was given up.
func (e *event) isUntouched() bool {
	return !e.hasEntry(func(found entry) bool { return found.Outcome == Done || found.Outcome == Discarded })
}

// stands reports whether the repair has done a step for the event, and has not taken it back.
func (e *event) stands(kind string) bool {
	return e.entries[kind].Outcome == Done && e.entries[kind+".undo"].Outcome != Done
}

// mayHaveHappened is like hasBegun, but a reviewer who resends an effect has said that it did not happen.
func (e *event) mayHaveHappened() bool {
	return e.hasEntry(func(found entry) bool { return found.HasBegun && !found.IsUndo && !found.IsResent })
}

func (e *event) isPurged() bool { return replay.IsPurged([]byte(e.Text)) }

// wasTold reports whether a group's message may have left, by whatever hand.
func (e *event) wasTold() bool {
	mayBeTold := func(found entry) bool { return found.Outcome == Seeded || found.Outcome == Uncertain }
	return e.hasBegun() || e.hasEntry(mayBeTold)
}

// awaitsReview reports whether a reviewer still needs the event's values.
func (e *event) awaitsReview() bool {
	return e.hasEntry(func(found entry) bool {
		return found.Outcome.isOpen() && !found.IsWithdrawn && found.IsUndo == e.list.IsUndo()
	})
}

// isTakenBack reports whether the undo of a row or group has begun. None of its steps happens after that.
func (e *event) isTakenBack() bool {
	return !e.list.IsUndo() && e.hasEntry(func(found entry) bool { return found.HasBegun && found.IsUndo })
}

// isClosed reports whether the event gets no further step. A redo has given its row a later event, which gets them.
func (e *event) isClosed() bool { return e.isTakenBack() || e.marks.IsRedone }

// isWhollyUndone reports whether nothing is left of a row or group, so that it can be repaired again.
func (e *event) isWhollyUndone() bool {
	for kind, found := range e.entries {
		isLeft := found.Outcome.hasHappened() && e.entries[kind+".undo"].Outcome != Done
		if !found.IsUndo && (isLeft || found.Outcome.isOpen()) {
			return false
		}
	}
	return e.isTakenBack()
}

// label names the event for a person: a row by its id, and a group by its value.
func (e *event) label() string {
	if e.Per != "" {
		return cell(e.Values, e.Per).String()
	}
	_, id, _ := strings.Cut(e.Key, "/")
	return id
}

// mayBeLeft reports whether the query is asked before the event goes on. A group is, only until it has begun.
func (e *event) mayBeLeft() bool {
	if e.list == Rows {
		return !e.mayHaveHappened() && !e.marks.isPinned()
	}
	return e.list == Groups && !e.hasBegun()
}
