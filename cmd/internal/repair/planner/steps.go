package planner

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

// hasLostStep reports whether a step stands for a row that today's file does not give it.
func (e *event) hasLostStep(states []StepState) bool {
	for kind, found := range e.entries {
		if !found.IsUndo && e.stands(kind) && !hasStep(states, kind) {
			return true
		}
	}
	return false
}

// wantedSteps returns the steps for an event in their sequence, without outcomes.
func wantedSteps(file *file.File, list List, planned payload) (wanted []StepState) {
	planned = planned.withNewValues()
	for _, step := range file.Steps {
		if planned.Values == nil || step.Per != planned.Per {
			continue
		}
		if list.IsUndo() {
			if step.Undo != nil && slices.Contains(planned.Done, step.Name) {
				content := withMembers(contentOf(step, planned), planned.Answers)
				wanted = slices.Insert(wanted, 0, StepState{Step: step.Undo, Content: content})
			}
		} else if isMeantFor(step, planned) {
			wanted = append(wanted, StepState{Step: step, Content: contentOf(step, planned)})
		}
	}
	return wanted
}

func isMeantFor(step *file.Step, planned payload) bool {
	if planned.Kept[step.Kind] != nil {
		return true
	}
	if step.Per != "" {
		return slices.ContainsFunc(planned.Members, func(row member) bool { return row.isToldBy(step) })
	}
	return step.When == "" || cell(planned.Values, step.When).Bool()
}

// isToldBy reports whether a step for a group has this row.
func (m member) isToldBy(step *file.Step) bool {
	return step.When == "" || cell(m.Values, step.When).Bool()
}

// contentOf takes a payload that has its new values.
func contentOf(step *file.Step, planned payload) json.RawMessage {
	if kept := planned.Kept[step.Kind]; kept != nil {
		return kept
	}
	if step.Per == "" {
		return planned.Values
	}
	var rows [][]byte
	for _, row := range planned.Members {
		if row.isToldBy(step) {
			rows = append(rows, withMembers(row.Values, row.Answers))
		}
	}
	list := slices.Concat([]byte("["), bytes.Join(rows, []byte(",")), []byte("]"))
	return withMembers(planned.Values, answers{"rows": list})
}

// tellsOf reports whether a step of a group has a row.
func (e *event) tellsOf(row *event, step *file.Step) bool {
	return slices.ContainsFunc(e.Members, func(told member) bool {
		return told.Position == row.Position && told.isToldBy(step)
	})
}

// answersFor returns what some steps read of those that were done for the event. lacking is the key of an effect whose
// receipt or answer is needed and not stored, as after a confirmation without one.
func (e *event) answersFor(quoted []quote) (found answers, lacking string) {
	found = answers{}
	for _, quote := range quoted {
		done := e.entries[quote.step.Kind]
		if !done.Outcome.hasHappened() {
			continue
		}
		key := e.keyOf(quote.step.Kind)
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
func quotesOf(f *file.File, readers []*file.Step) (quoted []quote) {
	for _, step := range f.Steps {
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
