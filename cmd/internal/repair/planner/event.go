package planner

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/cmd/internal/repair/file"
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
func idOfEvent(repair, key string, version int64) string {
	if version == 1 {
		return key
	}
	return fmt.Sprint(repair, "@", version, strings.TrimPrefix(key, repair))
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

// StepState is a step that an event wants.
type StepState struct {
	Step    *file.Step
	Content json.RawMessage
	Outcome Outcome
}

// states returns the steps that an event wants, in their sequence, each with its outcome.
func (e *event) states(file *file.File) []StepState {
	states := wantedSteps(file, e.list, e.payload)
	ofFollowers := Unsent
	if e.isClosed() {
		ofFollowers = Skipped
	}
	for i := range states {
		state := &states[i]
		found, isKnown := e.entries[state.Step.Kind]
		state.Outcome = found.Outcome
		switch {
		case !isKnown || found.Outcome == Unsent:
			state.Outcome = ofFollowers
		case found.Outcome == Done && e.entries[state.Step.Kind+".undo"].Outcome == Done:
			state.Outcome = Undone
		case found.Outcome == Discarded:
			ofFollowers = Discarded
		case found.Outcome.needsPerson() && ofFollowers == Unsent:
			ofFollowers = Waiting
		}
	}
	return states
}

func hasOutcome(states []StepState, matches func(Outcome) bool) bool {
	for _, state := range states {
		if matches(state.Outcome) {
			return true
		}
	}
	return false
}

func hasStep(states []StepState, kind string) bool {
	return slices.ContainsFunc(states, func(state StepState) bool { return state.Step.Kind == kind })
}

func isDiscarded(outcome Outcome) bool { return outcome == Discarded }

// hasEnded also looks at the steps that the file no longer has.
func (e *event) hasEnded(states []StepState) bool {
	return !hasOutcome(states, Outcome.isOpen) && !e.awaitsReview()
}

// answersFor returns what some steps read of those that were done for the event. lacking is the key of an effect whose
// receipt or answer is needed and not stored, as after a confirmation without one.
func (e *event) answersFor(repairFile *file.File, quoted []quote) (found answers, lacking string) {
	found = answers{}
	for _, quote := range quoted {
		done := e.entries[quote.step.Kind]
		if !done.Outcome.hasHappened() {
			continue
		}
		key := idOfEvent(repairFile.Name, e.Key, e.Version) + ":" + quote.step.Kind
		answer, receipt := quote.step.Provider.ReadStored(done.Answer)
		sentKey, _ := json.Marshal(cmp.Or(done.SentKey, quote.step.Provider.SentKey(key))) // It is a string.
		value := map[string]json.RawMessage{
			file.Receipt: receipt, file.Answer: answer, file.Key: sentKey,
		}[quote.suffix]
		if value != nil {
			found[quote.step.Name+quote.suffix] = value
		} else if quote.isNeeded {
			lacking = key
		}
	}
	return found, lacking
}

// quote is a value of a step that goes into the content of a group or an undo.
type quote struct {
	step     *file.Step
	suffix   string
	isNeeded bool
}

// quotesOf returns the values that some steps mention. A receipt is passed on anyway, if there is one.
func quotesOf(repairFile *file.File, readers []*file.Step) (quoted []quote) {
	for _, step := range repairFile.Steps {
		for _, suffix := range []string{file.Receipt, file.Answer, file.Key} {
			isNeeded := false
			for _, reader := range readers {
				isNeeded = isNeeded || reader.Mentions(step.Name+suffix)
			}
			if isNeeded || suffix == file.Receipt {
				quoted = append(quoted, quote{step, suffix, isNeeded})
			}
		}
	}
	return quoted
}
