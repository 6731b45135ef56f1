package rowstore

import (
	"bytes"
	"cmp"
	"encoding/json"
	"slices"

	"reprise.dev/reprise/cmd/internal/repair/file"
)

// This file says which steps an event wants, with which content, and how far each has come.

// StepState is a step that an event wants.
type StepState struct {
	Step    *file.Step
	Content json.RawMessage
	Outcome Outcome
}

// States returns the steps that an event wants, in their sequence, each with its outcome.
func (e *Event) States(file *file.File) []StepState {
	states := WantedSteps(file, e.List, e.Payload)
	ofFollowers := Unsent
	if e.IsClosed() {
		ofFollowers = Skipped
	}
	for i := range states {
		state := &states[i]
		found, isKnown := e.Entries[state.Step.Kind]
		state.Outcome = found.Outcome
		switch {
		case !isKnown || found.Outcome == Unsent:
			state.Outcome = ofFollowers
		case found.Outcome == Done && e.Entries[state.Step.Kind+".undo"].Outcome == Done:
			state.Outcome = Undone
		case found.Outcome == Discarded:
			ofFollowers = Discarded
		case found.Outcome.NeedsPerson() && ofFollowers == Unsent:
			ofFollowers = Waiting
		}
	}
	return states
}

func HasOutcome(states []StepState, matches func(Outcome) bool) bool {
	for _, state := range states {
		if matches(state.Outcome) {
			return true
		}
	}
	return false
}

func HasStep(states []StepState, kind string) bool {
	return slices.ContainsFunc(states, func(state StepState) bool { return state.Step.Kind == kind })
}

func IsDiscarded(outcome Outcome) bool { return outcome == Discarded }

// HasEnded reports whether none of the event's steps is open. That includes the steps that the file no longer has.
func (e *Event) HasEnded(states []StepState) bool {
	return !HasOutcome(states, Outcome.IsOpen) && !e.AwaitsReview()
}

// HasLostStep reports whether a step was done for the row, and not undone, although today's file does not give the row
// that step.
func (e *Event) HasLostStep(states []StepState) bool {
	for kind, found := range e.Entries {
		if !found.IsUndo && e.Stands(kind) && !HasStep(states, kind) {
			return true
		}
	}
	return false
}

// WantedSteps returns the steps for an event in their sequence, without outcomes.
func WantedSteps(file *file.File, list List, planned Payload) (wanted []StepState) {
	planned = planned.WithNewValues()
	for _, step := range file.Steps {
		if planned.Values == nil || step.Per != planned.Per {
			continue
		}
		if list.IsUndo() {
			if step.Undo != nil && slices.Contains(planned.Done, step.Name) {
				content := WithMembers(ContentOf(step, planned), planned.Answers)
				wanted = slices.Insert(wanted, 0, StepState{Step: step.Undo, Content: content})
			}
		} else if isMeantFor(step, planned) {
			wanted = append(wanted, StepState{Step: step, Content: ContentOf(step, planned)})
		}
	}
	return wanted
}

func isMeantFor(step *file.Step, planned Payload) bool {
	if planned.Kept[step.Kind] != nil {
		return true
	}
	if step.Per != "" {
		return slices.ContainsFunc(planned.Members, func(row Member) bool { return row.IsToldBy(step) })
	}
	return step.When == "" || Cell(planned.Values, step.When).Bool()
}

// IsToldBy reports whether this row is among the rows that a group's step gets, which the step's "when" decides.
func (m Member) IsToldBy(step *file.Step) bool {
	return step.When == "" || Cell(m.Values, step.When).Bool()
}

// ContentOf returns the content of a step for a row or group. The payload must have a reviewer's values in place
// already, as [Payload.WithNewValues] gives it.
func ContentOf(step *file.Step, planned Payload) json.RawMessage {
	if kept := planned.Kept[step.Kind]; kept != nil {
		return kept
	}
	if step.Per == "" {
		return planned.Values
	}
	var rows [][]byte
	for _, row := range planned.Members {
		if row.IsToldBy(step) {
			rows = append(rows, WithMembers(row.Values, row.Answers))
		}
	}
	list := slices.Concat([]byte("["), bytes.Join(rows, []byte(",")), []byte("]"))
	return WithMembers(planned.Values, Answers{"rows": list})
}

// TellsOf reports whether a row is among those that a step of this group gets.
func (e *Event) TellsOf(row *Event, step *file.Step) bool {
	return slices.ContainsFunc(e.Members, func(told Member) bool {
		return told.Position == row.Position && told.IsToldBy(step)
	})
}

// AnswersFor returns the receipts, answers and keys that other steps quote from the steps that were done for the event.
// lacking is the key of an effect whose receipt or answer is needed and not stored, as after a confirmation without
// one.
func (e *Event) AnswersFor(quoted []Quote) (found Answers, lacking string) {
	found = Answers{}
	for _, quote := range quoted {
		done := e.Entries[quote.Step.Kind]
		if !done.Outcome.HasHappened() {
			continue
		}
		key := e.KeyOf(quote.Step.Kind)
		answer, receipt := quote.Step.Provider.ReadStored(done.Answer)
		sentKey, _ := json.Marshal(cmp.Or(done.SentKey, quote.Step.Provider.SentKey(key))) // It is a string.
		value := map[string]json.RawMessage{
			file.Receipt: receipt, file.Answer: answer, file.Key: sentKey,
		}[quote.Suffix]
		if value != nil {
			found[quote.Step.Name+quote.Suffix] = value
		} else if quote.isNeeded {
			lacking = key
		}
	}
	return found, lacking
}

// Quote is a value of a step that goes into the content of a group or an undo.
type Quote struct {
	Step     *file.Step
	Suffix   string
	isNeeded bool
}

// QuotesOf returns the values of the file's steps that the readers mention. It also returns each step's receipt, which
// is passed on even if no reader mentions it.
func QuotesOf(f *file.File, readers []*file.Step) (quoted []Quote) {
	for _, step := range f.Steps {
		for _, suffix := range []string{file.Receipt, file.Answer, file.Key} {
			isNeeded := false
			for _, reader := range readers {
				isNeeded = isNeeded || reader.Mentions(step.Name+suffix)
			}
			if isNeeded || suffix == file.Receipt {
				quoted = append(quoted, Quote{step, suffix, isNeeded})
			}
		}
	}
	return quoted
}
