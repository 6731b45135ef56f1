package planner

import (
	"maps"
	"slices"

	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/file"
)

// A reviewer can resend any refused or uncertain step, but the apply asks [Handler.FindLeft] before it sends. This file
// foresees that answer, so that nobody is advised a resend that would only come back.

// Undecided has the keys of the effects with one outcome that needs a person, by what a resend would do.
type Undecided struct {
	All repair.Keys
	// A resend of the Resendable ones leaves, and one of the Futile ones is withdrawn.
	Resendable, Futile repair.Keys
	// A resend of the Hidden ones leaves only after a redo of their rows, whose ids HiddenRows has.
	Hidden, HiddenRows repair.Keys
}

// noteUndecided goes by the ledger, so it also finds the effects of steps that the file no longer has.
func (c *counter) noteUndecided(e *event, states []StepState) {
	isUndecided := func(found entry) bool {
		isVoid := found.IsWithdrawn && e.Values == nil
		return found.IsUndo == e.list.IsUndo() && found.Outcome.needsPerson() && !isVoid
	}
	if !e.hasEntry(isUndecided) {
		return
	}
	isOvertaken := false
	for _, kind := range slices.Sorted(maps.Keys(e.entries)) {
		found := e.entries[kind]
		if !isUndecided(found) {
			continue
		}
		undecided := &c.tally.Uncertain
		if found.Outcome == Refused {
			undecided = &c.tally.Refused
		}
		key := idOfEvent(c.File.Name, e.Key, e.Version) + ":" + kind
		note(&undecided.All, key)
		c.noteUnlisted(kind, found)
		isWanted := hasStep(states, kind) && !e.isClosed()
		mayBeRedone := e.isHidden() && c.Counting.Survey != nil && c.Counting.Survey.mayRedo(e, true)
		switch {
		case isWanted && mayBeRedone:
			note(&undecided.Hidden, key)
			note(&undecided.HiddenRows, e.label())
		case isWanted && !c.wouldBeLeft(e, found):
			note(&undecided.Resendable, key)
		default:
			note(&undecided.Futile, key)
			isOvertaken = isOvertaken || found.Outcome == Uncertain
		}
	}
	if isOvertaken {
		note(&c.tally.Overtaken, e.label())
	}
}

func (c *counter) noteUnlisted(kind string, found entry) {
	count := c.byKind[kind]
	if count == nil || found.Outcome != Uncertain || c.tally.Unlisted[count.Step] != nil {
		return
	}
	if c.tally.Unlisted == nil {
		c.tally.Unlisted = map[*file.Step]error{}
	}
	c.tally.Unlisted[count.Step] = count.Step.Provider.ExplainUnlisted(found.Reason, found.Answer)
}

// wouldBeLeft reports whether the query would be asked before the resend of a step, and would not confirm its row.
func (c *counter) wouldBeLeft(e *event, resent entry) bool {
	survey := c.Counting.Survey
	// A first step that has failed later may have followers that are done. Such a row is not asked for again.
	isAsked := e.list == Rows && e.isUntouched() && !e.marks.isPinned()
	if survey == nil || !isAsked {
		return false
	}
	takesNewValues := resent.Outcome == Refused || resent.TakesNewValues
	isPlannedAnew := takesNewValues && survey.foundChanged.has(e.Position)
	return !survey.foundAsPlanned.has(e.Position) && !isPlannedAnew
}
