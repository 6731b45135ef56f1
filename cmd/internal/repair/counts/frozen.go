package counts

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/reads"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// A row that has begun keeps its planned values, because its own steps may have changed it. A resend or an added step
// may come long after that plan, so the plan for such a step shows the values that the query gives differently by now.

// FrozenValues is where a resend or an added step would leave with values that the query no longer has.
type FrozenValues struct {
	// Changed are the rows that the query finds with other values, and Examples has the first of those values.
	Changed  repair.Keys
	Examples []rowstore.ValueChange
	// Lacking are the rows that get an added step, and that the query does not find.
	Lacking repair.Keys
	// Unconfirmed are the rows whose request is still to come, and for which a read no longer gives what was planned.
	Unconfirmed repair.Keys
	// Given has the first values that would leave because a reviewer has set them.
	Given []rowstore.ValueChange
}

const mostValueChanges = 10

// frozenStep is a step that would leave with the planned values of a row.
type frozenStep struct {
	id string
	// values are those that would leave, and asFound those of the plan, before any reviewer has set others.
	values, asFound json.RawMessage
	step            *file.Step
	resend          string
	isAdded         bool
}

func (c *counter) frozenSteps(e *rowstore.Event, states []rowstore.StepState) (frozen []frozenStep) {
	// A row for which nothing has happened needs no comparison here, because it is read again at its turn.
	if e.List.IsUndo() || len(e.Entries) == 0 || (e.List == rowstore.Rows && !e.MayHaveHappened()) {
		return nil
	}
	planned := e.WithNewValues()
	isAfterResend := false
	for _, state := range states {
		found, hasEntry := e.Entries[state.Step.Kind]
		isAfterResend = isAfterResend || (found.IsResent && !found.OverrulesReading)
		isAdded := state.Outcome == rowstore.Unsent && !hasEntry && c.history.WasAdded(e, state.Step)
		if state.Outcome != rowstore.Unsent || (!isAfterResend && !isAdded) {
			continue
		}
		one := frozenStep{id: e.Label(), values: planned.Values, asFound: e.Values, step: state.Step, isAdded: isAdded}
		if found.IsResent && !found.HasBegun {
			one.resend = e.KeyOf(state.Step.Kind)
		}
		if e.List == rowstore.Rows {
			frozen = append(frozen, one)
		}
		for at, row := range planned.Members {
			one.asFound = e.Members[at].Values
			one.id = row.ID()
			one.values = row.Values
			frozen = append(frozen, one)
		}
	}
	return frozen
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
		return c.File.BlameRows(err)
	}
	if c.HasReads() && c.Asker.Check() == nil {
		// A read usually skips a row that has begun. Such a row is compared by the query's columns alone.
		wanted, err := c.Asker.AskAgain(ctx, c.Pool, today, time.Hour)
		if err != nil {
			return err
		}
		maps.Copy(today, wanted)
	}
	shown := &c.tally.Frozen
	isNoted := map[string]bool{}
	for _, one := range frozen {
		found := today[one.id]
		columns := slices.DeleteFunc(rowstore.DifferingColumns(one.values, found), func(column string) bool {
			isOnlySet := !slices.Contains(rowstore.DifferingColumns(one.asFound, found), column)
			return isOnlySet || (column != one.step.Per && !one.step.Uses(column))
		})
		isLacking := found == nil && one.isAdded
		if isNoted[one.id] || (len(columns) == 0 && !isLacking) {
			continue
		}
		isNoted[one.id] = true
		if isLacking {
			shown.Lacking.Add(one.id)
			continue
		}
		shown.Changed.Add(one.id)
		for _, column := range columns[:min(len(columns), mostValueChanges-len(shown.Examples))] {
			shown.Examples = append(shown.Examples, rowstore.ValueChange{
				Row: one.id, Step: one.step.Name, Column: column, Resend: one.resend,
				IsOfGroup: one.step.Per != "" && column != one.step.Per,
				Planned:   []byte(rowstore.Cell(one.values, column).Raw),
				Found:     []byte(rowstore.Cell(found, column).Raw),
			})
		}
	}
	return nil
}

// A row that has begun is not asked for at its turn. But if it began with a statement, and its refund is still to come,
// support may have refunded it meanwhile. So the next plan asks the provider about it, and raises a doubt if the answer
// differs. The same holds for a refund that an earlier run has left to be retried, because its idempotency key does not
// protect it from somebody else's refund.

// awaitsFirstRequest reports whether a row has begun and still has a request to send, while none of its steps can have
// acted at a host of its reads. Such a step would explain a changed answer. A step that is to be sent again may not
// have acted, so it explains nothing.
func (c *counter) awaitsFirstRequest(e *rowstore.Event, states []rowstore.StepState) (awaits bool) {
	if !c.IsOfPlan || !c.HasReads() || e.List != rowstore.Rows || !e.MayHaveHappened() || e.Marks.IsPinned() {
		return false
	}
	for _, state := range states {
		found := e.Entries[state.Step.Kind]
		asksItsHost := func(read *file.Read) bool { return read.Destination() == state.Step.Destination() }
		mayHaveActed := found.Outcome == rowstore.Seeded || (found.HasBegun && found.Outcome != rowstore.Unsent)
		if found.OverrulesReading || (mayHaveActed && slices.ContainsFunc(c.File.Reads, asksItsHost)) {
			return false
		}
		awaits = awaits || (state.Outcome == rowstore.Unsent && !state.Step.IsStatement())
	}
	return awaits
}

// compareReadings notes the rows that the reads do not confirm. If this process cannot ask, for lack of a secret, it
// notes all of them.
func (c *counter) compareReadings(ctx context.Context, rows []*rowstore.Event) error {
	var results []reads.Result
	var ofQuery []json.RawMessage
	for _, row := range rows {
		ofQuery = append(ofQuery, rowstore.WithoutColumns(row.WithNewValues().Values, row.ReadColumns()))
	}
	if len(rows) > 0 {
		results, _ = c.Asker.Ask(ctx, ofQuery, func(reads.Result) {}) // It fails only for a lacking secret.
	}
	for i, row := range rows {
		isWanted := i < len(results) && results[i].IsWanted()
		if !isWanted || len(rowstore.DifferingColumns(row.WithNewValues().Values, results[i].Values)) > 0 {
			c.tally.Frozen.Unconfirmed.Add(row.Label())
		}
	}
	return ctx.Err()
}

// The ledger keeps a step from happening twice for one id. An edit can get around that in two ways: it gives a row
// another step in the place of one that stands, or it gives the row another id.

// noteReplaced takes some rows or groups with work, and notes those that have a row which has lost a step.
func (c *counter) noteReplaced(ctx context.Context, events rowstore.Reader, withWork []*rowstore.Event) error {
	for _, subject := range withWork {
		rows := []*rowstore.Event{subject}
		if c.list == rowstore.Groups {
			var positions []int64
			for _, row := range subject.Members {
				positions = append(positions, row.Position)
			}
			members, err := events.At(ctx, positions)
			if err != nil {
				return err
			}
			rows = members
		}
		before := c.tally.Replaced.Count
		for _, row := range rows {
			if row.Values != nil && row.HasLostStep(row.States(c.File)) {
				c.tally.Replaced.Add(row.Label())
			}
		}
		if c.tally.Replaced.Count > before {
			c.tally.KeysOfReplaced.Add(subject.Key)
		}
	}
	return nil
}
