package planner

import (
	"context"
	"slices"
)

// The ledger keeps a step from happening twice for one id. An edit can get around that in two ways: it gives a row
// another step in the place of one that stands, or it gives the row another id.

// hasLostStep reports whether a step stands for a row that today's file does not give it.
func (e *event) hasLostStep(states []StepState) bool {
	for kind, found := range e.entries {
		if !found.IsUndo && e.stands(kind) && !hasStep(states, kind) {
			return true
		}
	}
	return false
}

// noteReplaced takes some rows or groups with work, and notes those that have a row which has lost a step.
func (c *counter) noteReplaced(ctx context.Context, events reader, withWork []*event) error {
	for _, subject := range withWork {
		rows := []*event{subject}
		if c.list == Groups {
			var positions []int64
			for _, row := range subject.Members {
				positions = append(positions, row.Position)
			}
			members, err := events.at(ctx, positions)
			if err != nil {
				return err
			}
			rows = members
		}
		before := c.tally.Replaced.Count
		for _, row := range rows {
			if row.Values != nil && row.hasLostStep(row.states(c.File)) {
				note(&c.tally.Replaced, row.label())
			}
		}
		if c.tally.Replaced.Count > before {
			note(&c.tally.KeysOfReplaced, subject.Key)
		}
	}
	return nil
}

// HasChangedID reports whether any apply has run under a query that computed the id in another way than today's.
func (r *Repair) HasChangedID(ctx context.Context) (bool, error) {
	history, err := r.readHistory(ctx)
	if err != nil {
		return false, err
	}
	for _, apply := range history.applies {
		columns, err := r.changedColumns(ctx, history, apply.query)
		if err != nil || slices.Contains(columns, "id") {
			return err == nil, err
		}
	}
	return false, nil
}
