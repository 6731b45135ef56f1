package planner

import (
	"cmp"
	"context"
	"encoding/json"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/query/account"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/reads"
	"reprise.dev/reprise/cmd/internal/repair/rowquery"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// This file reads the rows of the query, and finds the event of each.

// FoundRow is a row of the query, with what the file's reads have made of it.
type FoundRow struct {
	rowquery.Row
	// Reading is nil if there is none. IsAsked says that it is today's.
	Reading *reads.Reading
	IsAsked bool
}

// withStoredReading adds the stored reading to a row about which no provider was asked. The row counts as skipped if it
// is hidden, or if an earlier proof has seen it leave the query.
func (f FoundRow) withStoredReading(row *rowstore.Event) FoundRow {
	if f.IsAsked || row == nil || row.Reading == nil {
		return f
	}
	added := rowstore.Answers{}
	for _, column := range row.Reading.Columns {
		if value := rowstore.Cell(row.Values, column); value.Exists() && !rowstore.Cell(f.Values, column).Exists() {
			added[column] = json.RawMessage(value.Raw)
		}
	}
	f.Values = rowstore.WithMembers(f.Values, added)
	f.Reading = row.Reading
	isBack := row.Marks.Standing == account.Returned || row.Marks.Standing == account.OtherValues
	wasConfirmed := len(row.Marks.LeftQueries) > 0 && !isBack && !row.IsWhollyUndone()
	if wasConfirmed || row.IsHidden() {
		f.Reading = &reads.Reading{IsSkipped: true}
	}
	return f
}

// eachFound visits the rows of the query, with today's readings if providers have just been asked.
func (r *Repair) eachFound(ctx context.Context, visit func([]FoundRow) error) error {
	if r.askedRows != nil {
		return r.askedRows.each(visit)
	}
	return r.eachOfQuery(ctx, visit)
}

// eachOfQuery visits the rows of the query, once it has checked them.
func (r *Repair) eachOfQuery(ctx context.Context, visit func([]FoundRow) error) error {
	var read int64
	var visitErr error
	err := r.File.Rows.Each(ctx, r.Tables, r.queryColumns, func(rows []rowquery.Row) error {
		found := make([]FoundRow, len(rows))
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
	return cmp.Or(visitErr, r.File.BlameRows(err))
}

func (r *Repair) checkRow(row FoundRow) error {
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
	if r.HasReads() {
		return nil // A read may still give the row its group, or skip it.
	}
	return r.checkGroupsOf(row)
}

func (r *Repair) checkGroupsOf(row FoundRow) error {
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
	return step.Per != "" && rowstore.Cell(values, step.Per).Type == gjson.Null && rowstore.Member{Values: values}.IsToldBy(step)
}

// longestID leaves room for the repair's name in the id of an event.
const longestID = 400

// eventsOf returns the newest event of each of some rows, or nil.
func eventsOf(ctx context.Context, events rowstore.Reader, found []FoundRow) ([]*rowstore.Event, error) {
	keys := make([]string, len(found))
	for i, row := range found {
		keys[i] = rowstore.KeyOfRow(events.Name, *row.ID)
	}
	known, err := events.Newest(ctx, rowstore.Rows, keys)
	planned := make([]*rowstore.Event, len(found))
	for i, key := range keys {
		planned[i] = known[key]
	}
	return planned, err
}

// withEvents returns a visitor of found rows that adds the newest event of each, or nil.
func (r *Repair) withEvents(ctx context.Context, events rowstore.Reader,
	visit func([]FoundRow, []*rowstore.Event) error,
) func([]FoundRow) error {
	return func(found []FoundRow) error {
		planned, err := eventsOf(ctx, events, found)
		if err != nil {
			return err
		}
		if r.HasReads() {
			for i, row := range planned {
				found[i] = found[i].withStoredReading(row)
			}
		}
		return visit(found, planned)
	}
}

// EachFoundWithEvent visits the rows of the query in pages, each with its newest event or nil.
func (r *Repair) EachFoundWithEvent(ctx context.Context, events rowstore.Reader,
	visit func([]FoundRow, []*rowstore.Event) error,
) error {
	return r.eachFound(ctx, r.withEvents(ctx, events, visit))
}
