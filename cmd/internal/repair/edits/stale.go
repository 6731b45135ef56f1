package edits

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// A redo sends a hidden row with its planned values, because the query has no others for it. Those values are stale
// once an edit computes them in another way. No redo sends them then, and the query has to find the row again.

// HasStaleValues reports whether today's file computes the planned values of a hidden row in another way. Nothing
// records under which views the row was planned, so a change of any view or function of the query counts.
func (h *History) HasStaleValues(ctx context.Context, row *rowstore.Event) (bool, error) {
	hasOtherDefinitions := func(apply *fileVersion) bool { return len(h.changedDefinitions(apply)) > 0 }
	changed, err := h.ChangedColumnsOf(ctx, row.Marks.Query, row, row.States(h.File))
	plannedUnder := ""
	if row.Reading != nil {
		plannedUnder = row.Reading.Under
	}
	changed = append(changed, h.changedReads(plannedUnder)...)
	return len(changed) > 0 || slices.ContainsFunc(h.applies, hasOtherDefinitions), err
}

const pinnedRowsSQL = `
	select posicao from reparo_linha where posicao between $1 and $2 and ausencia = 'suspeita' and refaz`

// UnpinStaleRows takes the rows out of a redo whose values have become stale before anything has happened for them.
// They are hidden again. told has the rows of which a group was told.
func (h *History) UnpinStaleRows(ctx context.Context, events rowstore.Reader, told *rowstore.PositionSet) error {
	if !h.IsEdited {
		return nil
	}
	pinned, err := db.Collect(ctx, events.Tx, pgx.RowTo[int64], pinnedRowsSQL,
		events.First, events.First+rowstore.MostRows)
	if err != nil {
		return err
	}
	var stale []int64
	for page := range slices.Chunk(slices.DeleteFunc(pinned, told.Has), rowstore.PageOfRows) {
		rows, err := events.At(ctx, page)
		if err != nil {
			return err
		}
		for _, row := range slices.DeleteFunc(rows, (*rowstore.Event).MayHaveHappened) {
			isStale, err := h.HasStaleValues(ctx, row)
			if err != nil {
				return err
			}
			if isStale {
				stale = append(stale, row.Position)
			}
		}
	}
	if len(stale) > 0 {
		_, err = events.Tx.Exec(ctx, `update reparo_linha set refaz = false where posicao = any($1)`, stale)
	}
	return err
}
