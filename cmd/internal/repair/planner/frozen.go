package planner

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/file"
)

// A row that has begun keeps its planned values, because its own steps may have changed it. A resend or an added step
// may come long after that plan, so its plan shows where the query says something else by now.

// FrozenValues is where a resend or an added step would leave with values that the query no longer has.
type FrozenValues struct {
	// Changed are the rows that the query finds with other values, and Examples has the first of those values.
	Changed  repair.Keys
	Examples []ValueChange
	// Lacking are the rows that get an added step, and that the query does not find.
	Lacking repair.Keys
	// Unconfirmed are the rows whose request is still to come, and for which a read no longer gives what was planned.
	Unconfirmed repair.Keys
	// Given has the first values that would leave because a reviewer has set them.
	Given []ValueChange
}

// ValueChange is a column that would leave with its planned value.
type ValueChange struct {
	Row, Step, Column string
	Planned, Found    json.RawMessage
	// Resend is the key of the effect if a reviewer could give it the found value, and IsOfGroup says whose it is.
	Resend    string
	IsOfGroup bool
}

const mostValueChanges = 10

// frozenStep is a step that would leave with the planned values of a row.
type frozenStep struct {
	id      string
	values  json.RawMessage
	step    *file.Step
	resend  string
	isAdded bool
}

func (c *counter) frozenSteps(e *event, states []StepState) (frozen []frozenStep) {
	// A row of which nothing has happened is asked for again at its turn.
	if e.list.IsUndo() || len(e.entries) == 0 || (e.list == Rows && !e.mayHaveHappened()) {
		return nil
	}
	eventID := idOfEvent(c.File.Name, e.Key, e.Version)
	planned := e.withNewValues()
	isAfterResend := false
	for _, state := range states {
		found, hasEntry := e.entries[state.Step.Kind]
		isAfterResend = isAfterResend || found.IsResent
		isAdded := state.Outcome == Unsent && !hasEntry && c.wasAdded(e, state.Step)
		if state.Outcome != Unsent || (!isAfterResend && !isAdded) {
			continue
		}
		one := frozenStep{id: e.label(), values: planned.Values, step: state.Step, isAdded: isAdded}
		if found.IsResent && !found.HasBegun {
			one.resend = eventID + ":" + state.Step.Kind
		}
		if e.list == Rows {
			frozen = append(frozen, one)
		}
		for _, row := range planned.Members {
			one.id = row.id()
			one.values = row.Values
			frozen = append(frozen, one)
		}
	}
	return frozen
}

// givenValues returns the values that a reviewer has set for a row or group, each beside the planned one.
func (e *event) givenValues() (changes []ValueChange) {
	add := func(label string, planned json.RawMessage, given answers) {
		for _, column := range slices.Sorted(maps.Keys(given)) {
			if earlier := cell(planned, column); earlier.Exists() {
				changes = append(changes, ValueChange{
					Row: label, Column: column, Planned: []byte(earlier.Raw), Found: given[column],
				})
			}
		}
	}
	add(e.label(), e.Values, e.Set[""])
	for _, row := range e.Members {
		given := e.newValuesOf(row)
		delete(given, e.Per)
		add(row.id(), row.Values, given)
	}
	return changes
}

// wasAdded reports whether an event has begun under a file that did not have a step, or had it for other rows.
func (c *counter) wasAdded(e *event, step *file.Step) bool {
	condition := "handlers." + c.File.Name + "." + step.Name + ".when"
	for kind, found := range e.entries {
		if !found.HasBegun {
			continue
		}
		for _, version := range c.history.versionsOf(idOfEvent(c.File.Name, e.Key, e.Version)+":"+kind, found) {
			if then, hadStep := version.Meaning[condition]; !hadStep || then != c.Meaning[condition] {
				return true
			}
		}
	}
	return false
}

func (c *counter) compareFrozen(ctx context.Context, frozen []frozenStep) error {
	if len(frozen) == 0 {
		return nil
	}
	var ids []string
	for _, one := range frozen {
		ids = append(ids, one.id)
	}
	today, err := c.File.Rows.Again(ctx, c.Tables, ids)
	if err != nil {
		return c.blameRows(err)
	}
	if c.hasReads() && c.Asker.Check() == nil {
		// A read usually skips a row that has begun. That one is compared by the query alone.
		wanted, err := askAgain(ctx, c.Asker, c.Pool, today, time.Hour)
		if err != nil {
			return err
		}
		maps.Copy(today, wanted)
	}
	shown := &c.tally.Frozen
	isNoted := map[string]bool{}
	for _, one := range frozen {
		found := today[one.id]
		columns := slices.DeleteFunc(differingColumns(one.values, found), func(column string) bool {
			return column != one.step.Per && !one.step.Uses(column)
		})
		isLacking := found == nil && one.isAdded
		if isNoted[one.id] || (len(columns) == 0 && !isLacking) {
			continue
		}
		isNoted[one.id] = true
		if isLacking {
			note(&shown.Lacking, one.id)
			continue
		}
		note(&shown.Changed, one.id)
		for _, column := range columns[:min(len(columns), mostValueChanges-len(shown.Examples))] {
			shown.Examples = append(shown.Examples, ValueChange{
				Row: one.id, Step: one.step.Name, Column: column, Resend: one.resend,
				IsOfGroup: one.step.Per != "" && column != one.step.Per,
				Planned:   []byte(cell(one.values, column).Raw), Found: []byte(cell(found, column).Raw),
			})
		}
	}
	return nil
}
