package check

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/rows/teamrows"
)

// This file gives the states of a simulation's diff to the comparison, and counts its outcomes as a check does.

// shownRowsSQL reads the rows that differed or lagged during the simulation.
const shownRowsSQL = `
	select diff.pedido_id as order_id, antes as before, depois as after, antes_versao as before_version,
		depois_versao as after_version, antes_estado as before_state, depois_estado as after_state,
		(antes, antes_estado) is distinct from (depois, depois_estado) as had_other_values,
		antes_esperado as due, ` + lackedDueEventSQL + ` as lacked_due_event,
		coalesce(event.posicao, 0) as position, event.ocorrido_em as at, event.historico is true as is_history
	from reprocessamento_diff diff
	left join lateral (
		select * from evento_arquivado
		where pedido_id = diff.pedido_id and versao = ` + teamrows.ComparedVersionSQL + ` limit 1) event on true
	where execucao_id = @check and (antes, antes_estado, antes_versao) is distinct from (depois, depois_estado, depois_versao)`

// shownRow is a row as the simulation has found it, with the event that gives its state.
type shownRow struct {
	record.DiffRow
	HadOtherValues, LackedDueEvent bool
	// Due is the state that a row which was behind should have had. It is nil unless the row differed from that too.
	Due       *dueState
	Position  int64
	At        *time.Time
	IsHistory bool
}

type dueState struct {
	Version, Measure int64
	State            json.RawMessage
	Deleted, Lagged  bool
}

// stateOf turns values of the diff back into a state. That fails if the table has other columns by now.
func (c *comparison) stateOf(shown *shownRow, version, measure int64, image json.RawMessage, deletes bool) (
	state *projection.Event, err error,
) {
	state = &projection.Event{
		Order: shown.OrderID, Version: version, Position: shown.Position, At: *cmp.Or(shown.At, &time.Time{}),
		History: shown.IsHistory, Value: measure, Delete: deletes,
	}
	if !deletes && !c.table.Integer() {
		state.Value, state.Values, err = c.table.FromStored(image)
	}
	return state, err
}

// compareDiff compares the rows of the diff again, apart from those that agreed.
func (c *comparison) compareDiff(ctx context.Context) error {
	c.now.rows.Agree = c.Summary.Orders
	return db.ForEachPage(ctx, c.tx, shownRowsSQL, pgx.StrictNamedArgs{"check": c.ID}, func(page []shownRow) error {
		c.now.rows.Agree -= int64(len(page))
		return c.compareShown(ctx, page)
	})
}

func (c *comparison) compareShown(ctx context.Context, page []shownRow) error {
	var states []*projection.Event
	due := map[string]*projection.Event{}
	byKey := make(map[string]*shownRow, len(page))
	for i := range page {
		shown := &page[i]
		byKey[shown.OrderID] = shown
		state, err := c.stateOf(shown, *shown.AfterVersion, shown.After, shown.AfterState, shown.Deleted())
		if at := shown.Due; err == nil && at != nil {
			due[shown.OrderID], err = c.stateOf(shown, at.Version, at.Measure, at.State, at.Deleted)
		}
		if err == nil && c.table.CheckKey(shown.OrderID) == nil {
			states = append(states, state)
			continue
		}
		// Nothing can show that the row was mended, so it counts as the simulation found it.
		delete(due, shown.OrderID)
		if shown.HadOtherValues {
			c.addRow(faultByPresence(shown.DiffRow), state, shown.DiffRow, false)
		}
	}
	rows, err := c.session.JudgeStates(ctx, states, due)
	if err != nil {
		return err
	}
	moved := map[string]past.JudgedRow{}
	for _, row := range rows {
		*row.CountIn(&c.now.rows)++
		hasMovedOn := row.BeforeVersion != nil && (row.Outcome == past.Elsewhere || row.Outcome == past.Ahead)
		if hasMovedOn && c.table.Folds() {
			moved[row.OrderID] = row
		} else {
			c.countShown(row, byKey[row.OrderID])
		}
	}
	return c.countCarried(ctx, moved, byKey)
}

// faultByPresence names the fault of a row as a check does, which counts a row that lacks an event as wrong.
func faultByPresence(row record.DiffRow) record.Fault {
	if row.BeforeVersion == nil {
		return record.FaultAbsent
	}
	return record.FaultWrong
}

// countShown counts the outcome for a row of the diff.
func (c *comparison) countShown(row past.JudgedRow, shown *shownRow) {
	if row.IsLag {
		c.now.addLag(row.Event)
	}
	isFaulty := row.Outcome == past.Wrong || row.Outcome == past.Lacks
	if isFaulty && row.BeforeVersion == nil && c.table.Folds() {
		c.now.absentRows = append(c.now.absentRows, shown.Position)
	}
	// A fold has carried the fault of its due version a part of the way.
	isCarriedInPart := row.Waits && shown.Due != nil && row.BeforeVersion != nil &&
		*row.BeforeVersion > shown.Due.Version && c.wasCounted(shown)
	isUnknown := row.Standing == teamrows.Ahead || row.Standing == teamrows.Obscured
	switch {
	case (isFaulty && row.Waits) || isCarriedInPart:
		asDue := shown.DiffRow
		asDue.After = shown.Due.Measure
		c.addRow(faultByPresence(asDue), row.Event, asDue, false)
	case isFaulty:
		c.countFaulty(row, shown)
	// Neither an event that is yet to be archived, nor one on which the handler fails, has mended such a value.
	case isUnknown && shown.HadOtherValues && keepsWrongValue(row.DiffRow, shown.DiffRow):
		c.addRow(record.FaultWrong, row.Event, row.DiffRow, false)
	case row.Outcome == past.Ahead:
		c.now.ahead = append(c.now.ahead, row)
	}
}

// countFaulty counts a row that differs from the simulated state, and finds out whether the simulation shows that.
func (c *comparison) countFaulty(row past.JudgedRow, shown *shownRow) {
	if row.BeforeVersion == nil {
		c.addRow(record.FaultAbsent, row.Event, row.DiffRow, shown.BeforeVersion != nil)
		return
	}
	wasBehind := shown.BeforeVersion == nil || *shown.BeforeVersion != *shown.AfterVersion
	hasCaughtUp := wasBehind && *row.BeforeVersion >= *shown.AfterVersion
	// The row of a fold was counted as behind, and has caught up with other values. They may be those of newly deployed
	// code, or may have a fault in them, so the row counts as before until the deploy is decided. A check with the new
	// code shows such a fault only if the row lacked a due event before its waiting one.
	follows := c.since.DeployFollows
	if hasCaughtUp && c.wasCounted(shown) && follows != nil &&
		(*follows || (shown.Due != nil && shown.Due.Lagged && shown.LackedDueEvent)) {
		fault := record.FaultWrong
		if shown.LackedDueEvent {
			fault = record.FaultAbsent
		}
		c.addRow(fault, row.Event, row.DiffRow, false)
		return
	}
	hasChangedSince := *row.BeforeVersion > *shown.AfterVersion &&
		!(reflect.DeepEqual(row.Before, shown.Before) && bytes.Equal(row.BeforeState, shown.BeforeState))
	c.addRow(record.FaultWrong, row.Event, row.DiffRow, hasCaughtUp || hasChangedSince)
}

func (c *comparison) wasCounted(shown *shownRow) bool {
	_, isListed := slices.BinarySearch(c.countedRows, shown.Position)
	return isListed
}

// keepsWrongValue reports whether a row still has a value that the simulation has found wrong.
func keepsWrongValue(now, shown record.DiffRow) bool {
	if len(shown.BeforeState) == 0 {
		return shown.Before != nil && now.Before != nil && *shown.Before == *now.Before
	}
	present := gjson.ParseBytes(now.BeforeState).Map()
	wanted := gjson.ParseBytes(shown.AfterState).Map()
	for column, found := range gjson.ParseBytes(shown.BeforeState).Map() {
		if found.Raw != wanted[column].Raw && found.Raw == present[column].Raw {
			return true
		}
	}
	return false
}

// countCarried counts the faulty rows of a fold that have moved beyond the simulated events.
func (c *comparison) countCarried(ctx context.Context, moved map[string]past.JudgedRow, shown map[string]*shownRow,
) error {
	if len(moved) == 0 {
		return nil
	}
	args := c.sinceArgs()
	args["keys"] = slices.Collect(maps.Keys(moved))
	args["counted_rows"] = c.countedRows
	// An earlier release did not list the rows that it counted, so each wrong row of its open verdict may be one.
	args["counts_all_rows"] = c.isFirstJudgement() || (c.countedRows == nil && c.verdict.Open())
	faults, err := db.Pairs[string, *record.Fault](ctx, c.tx, carriedSQL(c.table), args)
	for key, row := range moved {
		fault, wasFaulty := faults[key]
		switch {
		case fault != nil:
			c.addRow(*fault, row.Event, shown[key].DiffRow, false)
			c.now.hasCarriedRows = c.now.hasCarriedRows || *fault == record.FaultWrong
		case wasFaulty:
			c.now.hasUnknownRows = true
		case row.Outcome == past.Ahead:
			c.now.ahead = append(c.now.ahead, row)
		}
	}
	return err
}
