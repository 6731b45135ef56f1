package counts

import (
	"context"
	"maps"
	"slices"

	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/planner"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// A reviewer can resend any refused or uncertain step, but the apply asks the handler before it sends. This file
// foresees that answer, so that nobody is advised a resend that would only come back.

// Undecided has the keys of the effects with one outcome that needs a person, by what a resend would do.
type Undecided struct {
	All repair.Keys
	// A resend of the Resendable ones leaves, and one of the Futile ones is withdrawn.
	Resendable, Futile repair.Keys
	// A resend of the Hidden ones leaves only after a redo of their rows, whose ids HiddenRows has.
	Hidden, HiddenRows repair.Keys
}

// noteUndecided notes the refused and uncertain steps of an event, by what a resend would do. It takes them from the
// ledger, so it also finds the steps that the file no longer has.
func (c *counter) noteUndecided(e *rowstore.Event, states []rowstore.StepState) {
	isUndecided := func(found rowstore.Entry) bool {
		isVoid := found.IsWithdrawn && e.Values == nil
		return found.IsUndo == e.List.IsUndo() && found.Outcome.NeedsPerson() && !isVoid
	}
	if !e.HasEntry(isUndecided) {
		return
	}
	isOvertaken := false
	for _, kind := range slices.Sorted(maps.Keys(e.Entries)) {
		found := e.Entries[kind]
		if !isUndecided(found) {
			continue
		}
		undecided := &c.tally.Uncertain
		if found.Outcome == rowstore.Refused {
			undecided = &c.tally.Refused
		}
		key := e.KeyOf(kind)
		undecided.All.Add(key)
		c.noteUnlisted(kind, found)
		isWanted := rowstore.HasStep(states, kind) && !e.IsClosed()
		mayBeRedone := e.IsHidden() && c.Survey != nil && c.Survey.MayRedo(e, true)
		switch {
		case isWanted && mayBeRedone:
			undecided.Hidden.Add(key)
			undecided.HiddenRows.Add(e.Label())
			c.addLeftover(e, kind, states, LeavesAfterRedo)
		case isWanted && !c.wouldBeLeft(e, found):
			undecided.Resendable.Add(key)
			c.addLeftover(e, kind, states, Leaves)
		default:
			undecided.Futile.Add(key)
			c.addLeftover(e, kind, states, IsWithdrawn)
			isOvertaken = isOvertaken || found.Outcome == rowstore.Uncertain
		}
	}
	if isOvertaken {
		c.tally.Overtaken.Add(e.Label())
	}
}

func (c *counter) noteUnlisted(kind string, found rowstore.Entry) {
	count := c.byKind[kind]
	if count == nil || found.Outcome != rowstore.Uncertain || c.tally.Unlisted[count.Step] != nil {
		return
	}
	if c.tally.Unlisted == nil {
		c.tally.Unlisted = map[*file.Step]error{}
	}
	c.tally.Unlisted[count.Step] = count.Step.Provider.ExplainUnlisted(found.Reason, found.Answer)
}

// wouldBeLeft reports whether the query would be asked before the resend of a step, and would not confirm its row.
func (c *counter) wouldBeLeft(e *rowstore.Event, resent rowstore.Entry) bool {
	survey := c.Survey
	// A first step that has failed later may have followers that are done. Such a row is not asked for again.
	isAsked := e.List == rowstore.Rows && e.IsUntouched() && !e.Marks.IsPinned()
	overrulesReading := resent.Reason == rowstore.ChangedReading && resent.IsKeyKnown
	if survey == nil || !isAsked || overrulesReading {
		return false
	}
	takesNewValues := resent.Outcome == rowstore.Refused || resent.TakesNewValues
	isAsPlanned, isChanged := survey.Finds(e)
	isPlannedAnew := takesNewValues && isChanged
	return !isAsPlanned && !isPlannedAnew
}

// MayHideOpenUndo reports whether the steps could hide a row whose undo has begun and not ended. No plan has such a row
// yet, so nobody would notice if it vanished from the query.
func MayHideOpenUndo(ctx context.Context, r *planner.Repair) (bool, error) {
	mayHideRows := r.MayHideRows || r.HasReads()
	if !mayHideRows || r.Record.Lists[rowstore.UndoOfRows].Events == 0 {
		return false, nil
	}
	undos, err := Count(ctx, r, rowstore.UndoOfRows, Counting{})
	return undos.HalfDone.Count+undos.Uncertain.All.Count+undos.Refused.All.Count > 0, err
}
