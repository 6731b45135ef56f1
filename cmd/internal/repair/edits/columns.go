package edits

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/rowquery"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// columnChanges is how the columns of an earlier query differ from those of a later one.
type columnChanges struct {
	// Later is the digest of the later query.
	Later string
	rowquery.ColumnChanges
}

func (c columnChanges) all() []string { return slices.Concat(c.ByExpression, c.ByValues) }

// changedColumns returns the columns that an earlier query computed in another way than today's. The rows that both
// queries find show which values differ, but such rows leave the queries as they are repaired. So the result is stored,
// and is kept after further edits if the two queries have no row in common any more.
func (h *History) changedColumns(ctx context.Context, earlier string) ([]string, error) {
	present := h.Present.Query
	if earlier == present {
		return nil, nil
	}
	var known columnChanges
	err := h.Pool.QueryRow(ctx, `select coalesce(colunas -> $2::text, '{}') from reparo where nome = $1`,
		h.File.Name, earlier).Scan(&known)
	if err != nil || known.Later == present {
		return known.all(), err
	}
	text, isKnown := h.Texts[earlier]
	if !isKnown {
		var all []string
		for _, column := range h.Columns {
			all = append(all, column.Name)
		}
		return all, nil
	}
	found := columnChanges{Later: present}
	found.ColumnChanges, err = h.File.Rows.ChangedColumns(ctx, h.Tables, rowquery.Query(text))
	if err != nil {
		return nil, h.File.BlameRows(err)
	}
	if !found.HasCommonRows {
		found.ByValues = known.ByValues
	}
	_, err = h.Pool.Exec(ctx, `update reparo set colunas = colunas || $2::jsonb where nome = $1`,
		h.File.Name, db.JSON(map[string]columnChanges{earlier: found}))
	return found.all(), err
}

// ChangedColumnsOf returns the columns that an earlier query computed in another way, and that matter to the event.
func (h *History) ChangedColumnsOf(ctx context.Context, query string, e *rowstore.Event, states []rowstore.StepState) (
	found []Departure, err error,
) {
	users, isKnown := h.usersOfChanges[query]
	if !isKnown {
		columns, err := h.changedColumns(ctx, query)
		if err != nil {
			return nil, err
		}
		feedsRead := func(read *file.Read) bool { return slices.ContainsFunc(columns, read.Uses) }
		if slices.ContainsFunc(h.File.Reads, feedsRead) {
			columns = append(columns, "id") // It may decide whether a row is taken, which matters to every step.
		}
		users = h.usersOf(columns)
		h.usersOfChanges[query] = users
	}
	return departuresByColumns(users, e, states), nil
}

func (h *History) usersOf(columns []string) map[string][]*file.Step {
	users := map[string][]*file.Step{}
	for _, column := range columns {
		users[column] = slices.DeleteFunc(slices.Clone(h.File.Steps), func(step *file.Step) bool {
			return column != "id" && column != step.When && column != step.Per && !step.Uses(column)
		})
	}
	return users
}

func departuresByColumns(users map[string][]*file.Step, e *rowstore.Event, states []rowstore.StepState,
) (found []Departure) {
	values := e.Values
	if len(e.Members) > 0 {
		values = e.Members[0].Values
	}
	for _, column := range slices.Sorted(maps.Keys(users)) {
		matters := func(step *file.Step) bool {
			isWanted := slices.ContainsFunc(states, func(state rowstore.StepState) bool { return state.Step == step })
			// A column of a row also matters if a step of its group uses it, because the group gets the row's planned
			// values.
			return isWanted || (e.List == rowstore.Rows && (step.Per != "" || step.When == column))
		}
		if rowstore.Cell(values, column).Exists() && slices.ContainsFunc(users[column], matters) {
			found = append(found, Departure{Column: column})
		}
	}
	return found
}

// HasChangedID reports whether any apply has run under a query that computed the id in another way than today's.
func (h *History) HasChangedID(ctx context.Context) (bool, error) {
	for _, apply := range h.applies {
		columns, err := h.changedColumns(ctx, apply.Query)
		if err != nil || slices.Contains(columns, "id") {
			return err == nil, err
		}
	}
	return false, nil
}

// AskEarlierQuery returns the values with which an earlier text of the query finds some rows now. It has no answer if
// that text is unknown, or no longer fits the tables.
func (h *History) AskEarlierQuery(ctx context.Context, query string, rows []*rowstore.Event) (
	found map[string]json.RawMessage, hasAnswer bool, err error,
) {
	text, isKnown := h.Texts[query]
	if !isKnown || len(rows) == 0 {
		return nil, false, nil
	}
	var ids []string
	for _, row := range rows {
		ids = append(ids, row.Label())
	}
	found, err = rowquery.Query(text).Again(ctx, h.Tables, ids)
	if errors.Is(err, record.ErrUsage) {
		return nil, false, nil
	}
	return found, err == nil, err
}
