// Package rowstore keeps the planned rows of a repair file as events, and reads each with what the ledger has for it.
// It runs no query of the file, and decides nothing about a plan. Start reading at [Event], and then at [Writer].
//
// # The lists
//
// A repair has four lists of events, each with positions and replays of its own:
//
//	Rows          One event for each row that the query has found, with its values.
//	Groups        One for each value of a "per" column, once all of its rows have ended.
//	UndoOfGroups  One for each group that is to be undone, with what was done for it.
//	UndoOfRows    The same for rows.
//
// An event keeps its id for good, so the ledger lets each of its steps happen once. Until one of them has begun, a
// newer plan may give the event other values, or empty it. From then on the database refuses that.
//
// # An example
//
// Monday's plan has the orders 1 and 2 of one customer. Support then refunds order 1 by hand. The apply asks the query
// again, leaves order 1, and refunds order 2. Both rows have ended now, so the customer's group is planned, with order
// 2 alone. Tuesday's plan empties the event of order 1, and has nothing to do.
package rowstore

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/ledger/canonical"
)

// The key of a row is "coupon/12", and that of a group "coupon#email/" with a digest of its value. The first event of a
// key has version 1, and the key as its id. Its undo has version 2. A row that is repaired again goes on with 3 and 4.

func KeyOfRow(repair, id string) string { return repair + "/" + id }

func KeyOfGroup(repair, column string, value gjson.Result) string {
	text := value.Raw
	if value.Type == gjson.String {
		text = value.Str
	}
	sum := sha256.Sum256([]byte(text))
	return fmt.Sprintf("%s#%s/%x", repair, column, sum[:12])
}

// IDOfEvent returns the id for a version of a key, such as "coupon@3/12". The version stands right after the repair's
// name, so that no row's id can be mistaken for it.
func IDOfEvent(key string, version int64) string {
	if version == 1 {
		return key
	}
	endOfName := strings.IndexAny(key, "/#")
	return fmt.Sprint(key[:endOfName], "@", version, key[endOfName:])
}

// Event is a row, a group or an undo, with what the ledger has for it.
type Event struct {
	List              List
	Position, Version int64
	Key               string
	At                time.Time
	Text              string
	IsErased          bool
	Payload
	// Entries has the effects of the row or group and those of its undo, by their kinds.
	Entries map[string]Entry
	// Marks is what earlier runs have noted of a row.
	Marks rowMarks
	// IsHeld is set by a count, if an earlier row of this one's sequence needs a person.
	IsHeld bool
}

func (e *Event) ID() string { return IDOfEvent(e.Key, e.Version) }

// KeyOf returns the ledger's key for the event's step of a kind.
func (e *Event) KeyOf(kind string) string { return e.ID() + ":" + kind }

// Outcome says what has become of a step for a row.
type Outcome string

// The outcomes. The ledger has no row for the first three.
const (
	Skipped   Outcome = "skipped"
	Unsent    Outcome = "unsent"
	Waiting   Outcome = "waiting" // An earlier step, or an earlier row of its sequence, needs a person.
	InFlight  Outcome = "in-flight"
	Uncertain Outcome = "uncertain"
	Refused   Outcome = "refused"
	Discarded Outcome = "discarded" // A person has given up this step, or an earlier one.
	Done      Outcome = "done"
	Seeded    Outcome = "sent-before" // An export has shown that somebody else did it.
	Undone    Outcome = "undone"
	Left      Outcome = "left" // The row was gone, or had other values, when its turn came.
)

func (o Outcome) HasHappened() bool { return o == Done || o == Seeded }

func (o Outcome) NeedsPerson() bool { return o == Uncertain || o == Refused }

// IsWork reports whether an apply has something to do for the step. That includes a call in flight, because an apply
// waits for it, and settles it if its process has died.
func (o Outcome) IsWork() bool { return o == Unsent || o == InFlight }

func (o Outcome) IsOpen() bool { return o.IsWork() || o.NeedsPerson() || o == Waiting }

// Entry is an effect's row in the ledger.
type Entry struct {
	Outcome     Outcome
	HasBegun    bool
	IsUndo      bool
	Reason      string
	IsWithdrawn bool
	IsResent    bool
	// OverrulesReading says that a reviewer has resent the effect after seeing that its row had changed. That
	// holds only while IsKeyKnown, which says that the provider would answer a repeated request without acting again.
	OverrulesReading, IsKeyKnown bool
	// WasRefused says that the provider has refused the effect, and that no resend has left since.
	WasRefused bool
	// IsConfirmed says that the effect is done only by a person's word.
	IsConfirmed bool
	// TakesNewValues says that a resend of an uncertain effect may have other values, because the old ones did not
	// arrive.
	TakesNewValues bool
	Answer         json.RawMessage
	// At is when the effect left. If it has not, it is when its outcome last changed.
	At time.Time
	// Version is the version of a refused or uncertain effect's row, which a reviewer's decision has to name. Until
	// QuarantineEnd its call may still act.
	Version, QuarantineEnd time.Time

	// WhyNotSent is the error of the last try, if that did not leave. Tenant is that of the last try.
	WhyNotSent, Tenant string

	// SentKey is the idempotency key that the provider got. It is empty if that is the one which the provider's
	// configuration makes of the effect's key.
	SentKey string
	// Execution names the apply that has last tried the effect.
	Execution string
	// RetriedSince is the time of the first attempt, if a provider that deduplicates may have acted on that one.
	RetriedSince *time.Time
	// Content and Context are what its request was made of. They are read only once the file has been edited.
	Content, Context json.RawMessage
}

// Failure returns the ledger's word and the provider's for an effect that is refused, uncertain or put off. Both are
// empty for any other.
func (found Entry) Failure() (reason string, cause repair.Cause) {
	switch {
	case found.Outcome == Refused:
		return gjson.GetBytes(found.Answer, "motivo").Str, repair.CauseOfRefusal(found.Answer)
	case found.Outcome == Uncertain:
		return found.Reason, repair.CauseOf(found.Answer)
	case found.WhyNotSent != "":
		return string(message.AwaitsDelivery), repair.CauseOfError(found.WhyNotSent)
	}
	return "", cause
}

func (e *Event) HasEntry(matches func(Entry) bool) bool {
	for _, found := range e.Entries {
		if matches(found) {
			return true
		}
	}
	return false
}

func (e *Event) HasEntryWith(outcome Outcome) bool {
	return e.HasEntry(func(found Entry) bool { return found.Outcome == outcome })
}

// HasBegun reports whether a step of the event may have been sent. From then on its values are fixed.
func (e *Event) HasBegun() bool {
	return e.HasEntry(func(found Entry) bool { return found.HasBegun && found.IsUndo == e.List.IsUndo() })
}

// BeganAt returns the time of the event's first effect, or zero.
func (e *Event) BeganAt() (first time.Time) {
	for _, found := range e.Entries {
		if first.IsZero() || found.At.Before(first) {
			first = found.At
		}
	}
	return first
}

// IsOwed reports whether a row gets its steps whatever the query says, because it has begun or a person has said so.
func (e *Event) IsOwed() bool { return e.HasBegun() || e.Marks.IsPinned() }

// IsUntouched reports whether no step of the row is known to have happened, and none was given up.
func (e *Event) IsUntouched() bool {
	return !e.HasEntry(func(found Entry) bool { return found.Outcome == Done || found.Outcome == Discarded })
}

// Stands reports whether the repair has done a step for the event, and has not taken it back.
func (e *Event) Stands(kind string) bool {
	return e.Entries[kind].Outcome == Done && e.Entries[kind+".undo"].Outcome != Done
}

// MayHaveHappened is like HasBegun, but a reviewer who resends an effect has said that it did not happen. The
// uncertain steps beside it then explain no change of the row either, because they come only after the resent one. If
// they come before it, the worst result is that the resend returns to the reviewer.
func (e *Event) MayHaveHappened() bool {
	isDenied := func(found Entry) bool { return found.IsResent && !found.OverrulesReading && !found.IsUndo }
	hasDeniedStep := e.HasEntry(isDenied)
	return e.HasEntry(func(found Entry) bool {
		waitsBesideDenied := hasDeniedStep && found.Outcome == Uncertain
		return found.HasBegun && !found.IsUndo && !isDenied(found) && !waitsBesideDenied
	})
}

// ChangedReading is the reason of an effect that is uncertain because its row had changed before a retry.
const ChangedReading = "leitura-mudou"

// RetriedFirstStep returns the key of the only step that has begun, if an apply is going to try that step again without
// a reviewer's resend. Otherwise it returns "".
func (e *Event) RetriedFirstStep() (key string) {
	if e.List.IsUndo() || e.Marks.IsPinned() {
		return ""
	}
	for kind, found := range e.Entries {
		switch {
		case !found.HasBegun:
		case key != "" || !found.Outcome.IsWork() || found.IsResent:
			return ""
		default:
			key = e.KeyOf(kind)
		}
	}
	return key
}

func (e *Event) IsPurged() bool { return canonical.IsPurged([]byte(e.Text)) }

// WasTold reports whether a group's message may have left, whether the repair or somebody else has sent it.
func (e *Event) WasTold() bool {
	mayBeTold := func(found Entry) bool { return found.Outcome == Seeded || found.Outcome == Uncertain }
	return e.HasBegun() || e.HasEntry(mayBeTold)
}

// AwaitsReview reports whether a reviewer still needs the event's values.
func (e *Event) AwaitsReview() bool {
	return e.HasEntry(func(found Entry) bool {
		return found.Outcome.IsOpen() && !found.IsWithdrawn && found.IsUndo == e.List.IsUndo()
	})
}

// IsTakenBack reports whether the undo of a row or group has begun. None of its steps happens after that.
func (e *Event) IsTakenBack() bool {
	return !e.List.IsUndo() && e.HasEntry(func(found Entry) bool { return found.HasBegun && found.IsUndo })
}

// IsClosed reports whether the event gets no further step. A redo has given its row a later event, which gets them.
func (e *Event) IsClosed() bool { return e.IsTakenBack() || e.Marks.IsRedone }

// IsWhollyUndone reports whether nothing is left of a row or group, so that it can be repaired again.
func (e *Event) IsWhollyUndone() bool {
	for kind, found := range e.Entries {
		isLeft := found.Outcome.HasHappened() && e.Entries[kind+".undo"].Outcome != Done
		if !found.IsUndo && (isLeft || found.Outcome.IsOpen()) {
			return false
		}
	}
	return e.IsTakenBack()
}

// Label names the event for a person: a row by its id, and a group by its value.
func (e *Event) Label() string {
	if e.Per != "" {
		return Cell(e.Values, e.Per).String()
	}
	_, id, _ := strings.Cut(e.Key, "/")
	return id
}

// MayBeLeft reports whether the query is asked again before the event's steps, so that the event may be left out if it
// has changed. That holds for a row or a group that has not begun, unless a person has pinned the row.
func (e *Event) MayBeLeft() bool {
	if e.List == Rows {
		return !e.MayHaveHappened() && !e.Marks.IsPinned()
	}
	return e.List == Groups && !e.HasBegun()
}
