package counts

import (
	"slices"

	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// sequence is what a count has seen so far of the rows with one value. It foresees what the sender will do with them.
type sequence struct {
	// isHeld says that a row needs a person before any later one may go.
	isHeld bool
	// hasWork says that a row has work. Those since the last row that has had its steps are in unsent.
	hasWork bool
	unsent  repair.Keys
}

// placeInSequence sets IsHeld in a row, and returns its sequence. That is nil if the list keeps none.
func (c *counter) placeInSequence(e *rowstore.Event, states []rowstore.StepState) *sequence {
	if !c.keepsSequence {
		return nil
	}
	var value string
	if column := c.File.SequenceColumn(); column != "" && !c.File.OwnWrites().NeedsSequence {
		value = rowstore.Cell(e.Values, column).String()
	}
	if c.sequences[value] == nil {
		c.sequences[value] = new(sequence)
	}
	own := c.sequences[value]
	e.IsHeld = own.isHeld
	own.isHeld = own.isHeld || slices.ContainsFunc(states, func(state rowstore.StepState) bool {
		isRefused := state.Outcome == rowstore.Refused && !e.Entries[state.Step.Kind].IsWithdrawn
		return state.Outcome == rowstore.Uncertain || (isRefused && c.File.HoldsAtRefusal())
	})
	return own
}

// noteWork reports whether a row is the first of its sequence that has work.
func (s *sequence) noteWork(e *rowstore.Event) (isFirst bool) {
	if s == nil {
		return true
	}
	isFirst = !s.hasWork
	s.hasWork = true
	s.unsent.Add(e.Label())
	return isFirst
}

// noteOvertaken takes a row that has had its steps, and adds the unsent rows before it to the overdue ones.
func (s *sequence) noteOvertaken(overdue *repair.Keys) {
	if s == nil {
		return
	}
	for _, label := range s.unsent.First {
		overdue.Add(label)
	}
	overdue.Count += s.unsent.Count - int64(len(s.unsent.First))
	s.unsent = repair.Keys{}
}
