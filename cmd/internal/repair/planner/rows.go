package planner

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"

	"reprise.dev/reprise/cmd/internal/repair/edits"
	"reprise.dev/reprise/cmd/internal/repair/rowquery"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/schema/bilingual"
)

// PlanRows reads the query in one snapshot, and makes its rows the plan. A faulty row leaves the last plan as it was.
func (r *Repair) PlanRows(ctx context.Context) (changes rowstore.Changes, err error) {
	if err := r.noteOwnDoing(ctx, r.TakesTodaysValues); err != nil {
		return rowstore.Changes{}, err
	}
	r.TakesTodaysValues = false // The person has seen no row that this run names later.
	err = r.whilePlanning(ctx, func() (err error) {
		changes, err = r.storeRows(ctx)
		return err
	})
	return changes, err
}

func (r *Repair) storeRows(ctx context.Context) (rowstore.Changes, error) {
	changes, err := r.Store(ctx, rowstore.Rows, func(w *rowstore.Writer) error { return r.putFoundRows(ctx, w) })
	if err == nil && r.IsOutOfSequence() {
		var isForgotten bool
		err = r.Pool.QueryRow(ctx, `select reparo_recomeca($1)`, r.File.Name).Scan(&isForgotten)
		if isForgotten {
			_, err = r.Store(ctx, rowstore.Rows, func(w *rowstore.Writer) error { return r.putFoundRows(ctx, w) })
		}
	}
	if key, isRepeated := errors.AsType[rowstore.RepeatedKeyError](err); isRepeated {
		return changes, r.refuseRows("the id %q is found twice: make the query return one line for each thing to repair",
			"o id %q aparece duas vezes: faça a consulta devolver uma linha para cada coisa a reparar",
			strings.TrimPrefix(string(key), r.File.Name+"/"))
	}
	return changes, err
}

func (r *Repair) putFoundRows(ctx context.Context, w *rowstore.Writer) error {
	told, err := w.ToldRows(ctx)
	if err != nil {
		return err
	}
	w.IsFixed = func(e *rowstore.Event) bool { return e.IsOwed() || e.IsHidden() || told.Has(e.Position) }
	w.WithdrawsRefusals = r.MayWithdraw
	isAscending := true
	lastPosition := w.FirstOf(rowstore.Rows)
	w.VisitPlaced = func(position int64) {
		isAscending = isAscending && position >= lastPosition
		lastPosition = position
	}
	isFirstPage := true
	err = r.eachFound(ctx, func(found []FoundRow) error {
		if isFirstPage {
			isFirstPage = false
			if err := r.checkSteady(ctx, found[:min(len(found), steadySample)]); err != nil {
				return err
			}
		}
		page := make([]rowstore.WantedEvent, len(found))
		for i, row := range found {
			page[i] = r.EventOfRow(row, 1)
			page[i].KeepsStored = r.HasReads() && !row.IsAsked
			if !row.IsAsked || !row.Reading.IsWanted() {
				continue
			}
			if err := r.checkGroupsOf(row); err != nil {
				return err
			}
		}
		return w.Put(ctx, page)
	})
	if err != nil {
		return err
	}
	err = w.NoteOfRows(ctx, map[string]any{
		"Query": edits.DigestOfQuery(r.File.Name, r.Meaning), "ColumnTypes": r.builtInTypes(), "ReadColumns": r.readColumns,
		"UnseenMembers": r.Asker.UnseenMembers(), "OtherUnseenMembers": nil, "FindingsOfReads": r.Asker.Findings(),
	})
	if err == nil {
		err = r.noteJoinedRows(ctx, w)
	}
	if err != nil {
		return err
	}
	orderBy := r.File.Rows.OrderBy()
	if isAscending {
		return w.NoteOfRows(ctx, map[string]any{"OrderBy": orderBy, "IsOutOfSequence": false})
	}
	// Rows with equal sort keys may come in another sequence at each reading, and keep that of their first plan. So the
	// list is out of sequence only if the "order by" was edited, or if there are new rows.
	planned := w.Lists[rowstore.Rows].OrderBy
	hasOtherClause := planned != nil && *planned != orderBy
	if hasOtherClause || w.Changes.New > 0 {
		return w.NoteOfRows(ctx, map[string]any{"IsOutOfSequence": true})
	}
	return nil
}

// EventOfRow returns the event for a found row. A row without a time gets that of the repair's creation, which no later
// plan changes, and which lies before any later restore.
func (r *Repair) EventOfRow(row FoundRow, version int64) rowstore.WantedEvent {
	if !row.Reading.IsWanted() {
		row.Values = nil
	}
	return rowstore.WantedEvent{
		Key: rowstore.KeyOfRow(r.File.Name, *row.ID), Version: version, At: cmp.Or(row.Time, r.Record.CreatedAt),
		Payload: rowstore.Payload{Values: row.Values, Reading: row.Reading},
	}
}

// IsOutOfSequence reports whether the file asks for a sequence that its planned rows do not have.
func (r *Repair) IsOutOfSequence() bool {
	return r.File.KeepsSequence() && r.Record.Lists[rowstore.Rows].IsOutOfSequence
}

// steadySample is how many rows a plan reads again, to find columns of the query that change at each reading.
const steadySample = 20

// checkSteady refuses a query whose rows differ at each reading, because an apply would leave all of them. A row that
// somebody edits just now differs only once, so a column has to differ in two further readings.
func (r *Repair) checkSteady(ctx context.Context, sample []FoundRow) error {
	earlier := map[string]json.RawMessage{}
	for _, row := range sample {
		earlier[*row.ID] = row.Values
	}
	ids := slices.Collect(maps.Keys(earlier))
	suspects := r.queryColumns
	for range 2 {
		later, err := r.File.AskAgain(ctx, r.Tables, ids)
		if err != nil {
			return r.File.BlameRows(err)
		}
		// A column stays suspect only if it differs in every row of the sample. Otherwise edits of a few rows would
		// look like a column that never stays the same.
		suspects = slices.DeleteFunc(slices.Clone(suspects), func(column rowquery.Column) bool {
			return slices.ContainsFunc(ids, func(id string) bool {
				return isSteady(column.Name, earlier[id], later, id)
			})
		})
		if len(suspects) == 0 {
			return nil
		}
		earlier = later
	}
	return r.refuseRows("column %s differs at each reading, as now() does, so no row could be confirmed: compute it in a step",
		"a coluna %s muda a cada leitura, como now(), e nenhuma linha poderia ser confirmada: calcule-a em um passo",
		suspects[0].Name)
}

// isSteady reports whether a row has the same value of a column in a later reading. If that reading lacks the row, only
// the id counts as changed.
func isSteady(column string, earlier json.RawMessage, later map[string]json.RawMessage, id string) bool {
	values, isFound := later[id]
	if !isFound {
		return column != "id"
	}
	return values == nil || rowstore.Cell(values, column).Raw == rowstore.Cell(earlier, column).Raw
}

func (r *Repair) refuseRows(english, portuguese string, args ...any) error {
	return asUsage(r.File.ErrorInRows(bilingual.Errorf(english, portuguese, args...)))
}
