package planner

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/rowquery"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/schema/bilingual"
)

// longestID leaves room for the repair's name in the id of an event.
const longestID = 400

// PlanRows reads the query in one snapshot, and makes its rows the plan. A faulty row leaves the last plan as it was.
func (r *Repair) PlanRows(ctx context.Context) (changes Changes, err error) {
	if err := r.NoteVanishedRows(ctx); err != nil {
		return Changes{}, err
	}
	err = r.whilePlanning(ctx, func() (err error) {
		changes, err = r.storeRows(ctx)
		return err
	})
	return changes, err
}

func (r *Repair) storeRows(ctx context.Context) (Changes, error) {
	changes, err := r.store(ctx, Rows, func(w *writer) error { return r.putFoundRows(ctx, w) })
	if err == nil && r.IsOutOfSequence() {
		var isForgotten bool
		err = r.Pool.QueryRow(ctx, `select reparo_recomeca($1)`, r.File.Name).Scan(&isForgotten)
		if isForgotten {
			_, err = r.store(ctx, Rows, func(w *writer) error { return r.putFoundRows(ctx, w) })
		}
	}
	if key, isRepeated := errors.AsType[repeatedKeyError](err); isRepeated {
		return changes, r.refuseRows("the id %q is found twice: make the query return one line for each thing to repair",
			"o id %q aparece duas vezes: faça a consulta devolver uma linha para cada coisa a reparar",
			strings.TrimPrefix(string(key), r.File.Name+"/"))
	}
	return changes, err
}

func (r *Repair) putFoundRows(ctx context.Context, w *writer) error {
	told, err := w.toldRows(ctx)
	if err != nil {
		return err
	}
	w.isFixed = func(e *event) bool { return e.isOwed() || e.isHidden() || told.has(e.Position) }
	isAscending := true
	lastPosition := w.firstOf(Rows)
	w.visitPlaced = func(position int64) {
		isAscending = isAscending && position >= lastPosition
		lastPosition = position
	}
	isFirstPage := true
	err = r.eachFound(ctx, func(found []foundRow) error {
		if isFirstPage {
			isFirstPage = false
			if err := r.checkSteady(ctx, found[:min(len(found), steadySample)]); err != nil {
				return err
			}
		}
		page := make([]wantedEvent, len(found))
		for i, row := range found {
			page[i] = w.eventOfRow(row, 1)
			page[i].keepsStored = r.hasReads() && !row.IsAsked
			if !row.IsAsked || !row.Reading.IsWanted() {
				continue
			}
			if err := r.checkGroupsOf(row); err != nil {
				return err
			}
		}
		return w.put(ctx, page)
	})
	if err != nil {
		return err
	}
	err = w.noteOfList(ctx, map[string]any{
		"Query": r.digestOfQuery(r.Meaning), "ColumnTypes": r.builtInTypes(), "ReadColumns": r.readColumns,
		"UnseenMembers": r.Asker.UnseenMembers(),
	})
	if err != nil {
		return err
	}
	orderBy := r.File.Rows.OrderBy()
	if isAscending {
		return w.noteOfList(ctx, map[string]any{"OrderBy": orderBy, "IsOutOfSequence": false})
	}
	// Rows with equal sort keys may come in another sequence at each reading. Those keep that of their first plan.
	planned := w.Lists[Rows].OrderBy
	hasOtherClause := planned != nil && *planned != orderBy
	if hasOtherClause || w.changes.New > 0 {
		return w.noteOfList(ctx, map[string]any{"IsOutOfSequence": true})
	}
	return nil
}

// eventOfRow gives a row without a time one that no later plan changes, and that lies before any later restore.
func (r record) eventOfRow(row foundRow, version int64) wantedEvent {
	if !row.Reading.IsWanted() {
		row.Values = nil
	}
	return wantedEvent{
		key: keyOfRow(r.Name, *row.ID), version: version, at: cmp.Or(row.Time, r.CreatedAt),
		payload: payload{Values: row.Values, Reading: row.Reading},
	}
}

// IsOutOfSequence reports whether the file asks for a sequence that its planned rows do not have.
func (r *Repair) IsOutOfSequence() bool {
	return r.File.KeepsSequence() && r.record.Lists[Rows].IsOutOfSequence
}

// eachFound visits the rows of the query, with today's readings if providers have just been asked.
func (r *Repair) eachFound(ctx context.Context, visit func([]foundRow) error) error {
	if r.askedRows != nil {
		return r.askedRows.each(visit)
	}
	return r.eachOfQuery(ctx, visit)
}

// eachOfQuery visits the rows of the query, once it has checked them.
func (r *Repair) eachOfQuery(ctx context.Context, visit func([]foundRow) error) error {
	var read int64
	var visitErr error
	err := r.File.Rows.Each(ctx, r.Tables, r.queryColumns, func(rows []rowquery.Row) error {
		found := make([]foundRow, len(rows))
		for i, row := range rows {
			found[i].Row = row
			visitErr = cmp.Or(visitErr, r.checkRow(found[i]))
		}
		if visitErr == nil {
			visitErr = visit(found)
		}
		read += int64(len(found))
		r.Progress(read)
		return visitErr
	})
	return cmp.Or(visitErr, r.blameRows(err))
}

func (r *Repair) checkRow(row foundRow) error {
	if row.ID == nil || *row.ID == "" || len(*row.ID) > longestID {
		return r.refuseRows("a row's id is null, empty, or longer than %d bytes", "o id de uma linha é nulo, vazio, ou tem mais de %d bytes",
			longestID)
	}
	for _, step := range r.File.Steps {
		if step.NeedsTime() && row.Time.IsZero() {
			return r.refuseRows("row %q has no time, which step %s needs", "a linha %q não tem time, de que o passo %s precisa",
				*row.ID, step.Name)
		}
	}
	if r.hasReads() {
		return nil // A read may still give the row its group, or skip it.
	}
	return r.checkGroupsOf(row)
}

func (r *Repair) checkGroupsOf(row foundRow) error {
	for _, step := range r.File.Steps {
		if lacksGroup(step, row.Values) {
			return r.refuseRows(`%s is null in row %q, so it has no group: leave the row out, or give step %s a "when"`,
				`%s é nulo na linha %q, que assim não tem grupo: deixe a linha de fora, ou dê um "when" ao passo %s`,
				step.Per, *row.ID, step.Name)
		}
	}
	return nil
}

func lacksGroup(step *file.Step, values json.RawMessage) bool {
	return step.Per != "" && cell(values, step.Per).Type == gjson.Null && member{Values: values}.isToldBy(step)
}

// steadySample is the number of rows that a plan reads again.
const steadySample = 20

// checkSteady refuses a query whose rows differ at each reading, because an apply would leave all of them. A row that
// somebody edits just now differs once, so it takes two differences in a row.
func (r *Repair) checkSteady(ctx context.Context, sample []foundRow) error {
	earlier := map[string]json.RawMessage{}
	for _, row := range sample {
		earlier[*row.ID] = row.Values
	}
	ids := slices.Collect(maps.Keys(earlier))
	suspects := r.queryColumns
	for range 2 {
		later, err := r.File.AskAgain(ctx, r.Tables, ids)
		if err != nil {
			return r.blameRows(err)
		}
		// A sum of many edits must not pass for a volatile column, so each row of the sample has to differ.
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

// isSteady blames the id alone for a row that a later reading lacks.
func isSteady(column string, earlier json.RawMessage, later map[string]json.RawMessage, id string) bool {
	values, isFound := later[id]
	if !isFound {
		return column != "id"
	}
	return values == nil || cell(values, column).Raw == cell(earlier, column).Raw
}

func (r *Repair) refuseRows(english, portuguese string, args ...any) error {
	return asUsage(r.File.ErrorInRows(bilingual.Errorf(english, portuguese, args...)))
}

// blameRows gives an error the query's line, if the query is at fault.
func (r *Repair) blameRows(err error) error {
	if errors.Is(err, replay.ErrUsage) {
		return r.File.ErrorInRows(err)
	}
	return err
}
