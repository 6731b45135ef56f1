package planner

import (
	"context"
	"slices"

	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// Obstacles has what an undo cannot take back yet.
type Obstacles struct {
	// Unended are rows or groups with a step that is still open. It might happen after the undo.
	Unended repair.Keys
	// UnsentStep is the key of the first such step that is simply unsent, and so waits for no reviewer, or "".
	UnsentStep string
	// LackingReceipts are the keys of effects whose receipt or answer an undo needs.
	LackingReceipts repair.Keys
	// SentBefore are the steps with an undo that somebody else has done. They stand.
	SentBefore repair.Keys
	// Erased are the keys of the effects that stand because the values for their undo are erased.
	Erased repair.Keys
}

// PlanUndo makes a plan that takes back the steps of groups or of rows. only has the keys of those that are to be
// undone, and nil means all.
func (r *Repair) PlanUndo(ctx context.Context, list rowstore.List, only Selection,
) (changes rowstore.Changes, held Obstacles, err error) {
	done := rowstore.Rows
	if list == rowstore.UndoOfGroups {
		done = rowstore.Groups
	}
	var undos []*file.Step
	for _, step := range r.File.Steps {
		if step.Undo != nil && (step.Per != "") == list.IsOfGroups() {
			undos = append(undos, step.Undo)
		}
	}
	quoted := rowstore.QuotesOf(r.File, undos)
	changes, err = r.Store(ctx, list, func(w *rowstore.Writer) error {
		return w.Each(ctx, done, nil, func(events []*rowstore.Event) error {
			var page []rowstore.WantedEvent
			for _, e := range events {
				if e.IsErased && only.Has(e.Key) {
					r.noteErasedSteps(e, &held)
				}
				if e.Values == nil || e.IsWhollyUndone() || !only.Has(e.Key) {
					continue
				}
				undo, isWanted := r.undoOf(e, quoted, &held)
				if !isWanted {
					continue
				}
				page = append(page,
					rowstore.WantedEvent{Key: e.Key, Payload: undo, Version: e.Version + 1, At: w.CreatedAt})
			}
			return w.Put(ctx, page)
		})
	})
	return changes, held, err
}

func (r *Repair) noteErasedSteps(e *rowstore.Event, held *Obstacles) {
	for _, step := range r.File.Steps {
		if step.Undo != nil && e.Stands(step.Kind) {
			held.Erased.Add(e.KeyOf(step.Kind))
		}
	}
}

// undoOf returns the payload that takes an event back. A step that only an export has shown was somebody else's, and is
// not undone.
func (r *Repair) undoOf(e *rowstore.Event, quoted []rowstore.Quote, held *Obstacles,
) (undo rowstore.Payload, isWanted bool) {
	undo = e.Payload
	undo.Unset = nil
	mayBeWanted := false
	for _, step := range r.File.Steps {
		found := e.Entries[step.Kind]
		if found.Outcome == rowstore.Done {
			undo.Done = append(undo.Done, step.Name)
		}
		if step.Undo != nil && found.Outcome == rowstore.Seeded {
			held.SentBefore.Add(e.Label() + " " + step.Name)
		}
		isWanted = isWanted || (step.Undo != nil && found.Outcome == rowstore.Done)
		mayBeWanted = mayBeWanted || (step.Undo != nil && found.HasBegun && found.Outcome.IsOpen())
	}
	if states := e.States(r.File); (isWanted || mayBeWanted) && !e.HasEnded(states) {
		held.Unended.Add(e.Label())
		firstOpen := slices.IndexFunc(states, func(state rowstore.StepState) bool { return state.Outcome.IsOpen() })
		if held.UnsentStep == "" && firstOpen >= 0 && states[firstOpen].Outcome == rowstore.Unsent {
			held.UnsentStep = e.KeyOf(states[firstOpen].Step.Kind)
		}
		return undo, false
	}
	var lacking string
	undo.Answers, lacking = e.AnswersFor(quoted)
	if isWanted && lacking != "" {
		held.LackingReceipts.Add(lacking)
		return undo, false
	}
	return undo, isWanted
}

// CanUndoAlone reports whether "--undo --order" would take back all that has happened for a row.
func (r *Repair) CanUndoAlone(row *rowstore.Event) bool {
	if r.File.UndoesGroups() || row.Values == nil {
		return false
	}
	hasStanding := false
	for kind, found := range row.Entries {
		hasUndo := func(step *file.Step) bool { return step.Kind == kind && step.Undo != nil }
		mayUndo := slices.ContainsFunc(r.File.Steps, hasUndo) && row.Entries[kind+".undo"].Outcome != rowstore.Discarded
		isLasting := found.Outcome == rowstore.Seeded || (row.Stands(kind) && !mayUndo)
		if !found.IsUndo && isLasting {
			return false
		}
		hasStanding = hasStanding || (!found.IsUndo && row.Stands(kind))
	}
	return hasStanding
}

// UnknownRows returns those of some ids that no plan of the repair has had.
func (r *Repair) UnknownRows(ctx context.Context, ids []string) (unknown []string, err error) {
	var keys []string
	for _, id := range ids {
		keys = append(keys, rowstore.KeyOfRow(r.File.Name, id))
	}
	err = r.WithReader(ctx, func(events rowstore.Reader) error {
		known, err := events.Newest(ctx, rowstore.Rows, keys)
		for i, key := range keys {
			if known[key] == nil {
				unknown = append(unknown, ids[i])
			}
		}
		return err
	})
	return unknown, err
}
