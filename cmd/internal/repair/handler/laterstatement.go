package handler

import (
	"context"
	"encoding/json"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/rowquery"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/ledger"
)

// A request takes its time, and the application goes on meanwhile. A statement that then writes a planned total would
// take the application's write back, so it reads its row again.

// guardedBy returns the statements whose planned values a step compares with today's. That is none unless the step is a
// statement after a request. It then stands for the later statements too, because it may take the row out of the query.
func guardedBy(steps []*file.Step, at int) (guarded []*file.Step) {
	isRequest := func(step *file.Step) bool { return !step.IsStatement() }
	if steps[at].Per != "" || isRequest(steps[at]) || !slices.ContainsFunc(steps[:at], isRequest) {
		return nil
	}
	for _, step := range steps[at:] {
		isPlannedValue := func(name string) bool {
			column, _, _ := strings.Cut(name, ".")
			return column != "id" && !slices.Contains(step.Provider.OfEarlierSteps, column)
		}
		if step.Per == "" && slices.ContainsFunc(rowquery.Parameters(step.Provider.Statement), isPlannedValue) {
			guarded = append(guarded, step)
		}
	}
	return guarded
}

// findChanges is [slips.Step.FindChanges] for a step that guards some statements.
func (h *Handler) findChanges(ctx context.Context, steps []*file.Step, key string, content, today json.RawMessage) (
	changes []slips.Change, err error,
) {
	columns := slices.DeleteFunc(rowstore.DifferingColumns(content, today), func(column string) bool {
		return !slices.ContainsFunc(steps, func(step *file.Step) bool { return step.Uses(column) })
	})
	if len(columns) == 0 {
		return nil, nil
	}
	pool, err := h.Connect(ctx)
	if err != nil {
		return nil, err
	}
	writes, err := h.File.ReadOwnWrites(ctx, pool)
	if err != nil {
		return nil, err
	}
	of, err := rowstore.ReadRecord(ctx, pool, h.File.Name, "")
	if err != nil {
		return nil, err
	}
	var rows []*rowstore.Event
	err = rowstore.WithReader(ctx, pool, of, func(events rowstore.Reader) (err error) {
		id, _, _ := ledger.SplitKey(key)
		rows, err = events.WithIDs(ctx, id)
		return err
	})
	// A person has asked for the planned values of a pinned row, knowing that the query has others.
	if err != nil || len(rows) == 0 || rows[0].Marks.IsPinned() {
		return nil, err
	}
	// A value that only a reviewer has set is no change of the row, nor is what its own statements have written.
	changed := rowstore.DifferingColumns(rows[0].Values, today)
	for kind, written := range writes.WrittenBy {
		if rows[0].Stands(kind) {
			changed = slices.DeleteFunc(changed, func(column string) bool { return slices.Contains(written, column) })
		}
	}
	for _, column := range columns {
		if slices.Contains(changed, column) {
			changes = append(changes, slips.Change{
				Column: column, Expected: []byte(rowstore.Cell(content, column).Raw),
				Found: []byte(rowstore.Cell(today, column).Raw),
			})
		}
	}
	return changes, nil
}
