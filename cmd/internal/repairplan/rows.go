package repairplan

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
	"reprise.dev/reprise/cmd/internal/repairfile"
	"reprise.dev/reprise/schema/bilingual"
)

// longestID leaves room for the repair's name in the id of an event.
const longestID = 400

// PlanRows reads the query in one snapshot, and makes its rows the plan. A faulty row leaves the last plan as it was.
func (r *Repair) PlanRows(ctx context.Context) (Changes, error) {
	changes, err := r.store(ctx, Rows, func(w *writer) error {
		told, err := w.toldRows(ctx)
		if err != nil {
			return err
		}
		w.isFixed = func(e *event) bool { return e.hasBegun() || told.has(e.Position) }
		return r.eachFound(ctx, func(found []rowquery.Row) error {
			if w.changes.Found == 0 {
				if err := r.checkSteady(ctx, found[:min(len(found), steadySample)]); err != nil {
					return err
				}
			}
			page := make([]wantedEvent, len(found))
			for i, row := range found {
				// A row without a time gets one that no later plan changes, and that lies before any later restore.
				page[i] = wantedEvent{
					key: keyOfRow(w.Name, *row.ID), text: `{"values": ` + string(row.Values) + `}`, version: 1,
					at: cmp.Or(row.Time, w.CreatedAt),
				}
			}
			return w.put(ctx, page)
		})
	})
	if key, isRepeated := errors.AsType[repeatedKeyError](err); isRepeated {
		return changes, r.refuseRows("the id %q is found twice: make the query return one line for each thing to repair",
			"o id %q aparece duas vezes: faça a consulta devolver uma linha para cada coisa a reparar",
			strings.TrimPrefix(string(key), r.File.Name+"/"))
	}
	return changes, err
}

// eachFound visits the rows of the query, once it has checked them.
func (r *Repair) eachFound(ctx context.Context, visit func([]rowquery.Row) error) error {
	var read int64
	var visitErr error
	err := r.File.Rows.Each(ctx, r.Tables, r.columns, func(found []rowquery.Row) error {
		for _, row := range found {
			visitErr = cmp.Or(visitErr, r.checkRow(row))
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

func (r *Repair) checkRow(row rowquery.Row) error {
	if row.ID == nil || *row.ID == "" || len(*row.ID) > longestID {
		return r.refuseRows("a row's id is null, empty, or longer than %d bytes", "o id de uma linha é nulo, vazio, ou tem mais de %d bytes",
			longestID)
	}
	for _, step := range r.File.Steps {
		if step.NeedsTime() && row.Time.IsZero() {
			return r.refuseRows("row %q has no time, which step %s needs", "a linha %q não tem time, de que o passo %s precisa",
				*row.ID, step.Name)
		}
		if lacksGroup(step, row.Values) {
			return r.refuseRows(`%s is null in row %q, so it has no group: leave the row out, or give step %s a "when"`,
				`%s é nulo na linha %q, que assim não tem grupo: deixe a linha de fora, ou dê um "when" ao passo %s`,
				step.Per, *row.ID, step.Name)
		}
	}
	return nil
}

func lacksGroup(step *repairfile.Step, values json.RawMessage) bool {
	return step.Per != "" && cell(values, step.Per).Type == gjson.Null && member{Values: values}.isToldBy(step)
}

// steadySample is the number of rows that a plan reads again.
const steadySample = 20

// checkSteady refuses a query whose rows differ at each reading, because an apply would leave all of them. A row that
// somebody edits just now differs once, so it takes two differences in a row.
func (r *Repair) checkSteady(ctx context.Context, sample []rowquery.Row) error {
	earlier := map[string]json.RawMessage{}
	for _, row := range sample {
		earlier[*row.ID] = row.Values
	}
	ids := slices.Collect(maps.Keys(earlier))
	suspects := r.columns
	for range 2 {
		later, err := r.File.Rows.Again(ctx, r.Tables, ids)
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
