package handler

import (
	"context"
	"encoding/json"
	"maps"
	"slices"

	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

const hasRedoneRowSQL = `select exists (select from reparo_linha where posicao = any($1) and refeita)`

// FindLeft returns those of some events whose steps must not happen. The engine asks before it sends for them.
//
// A row that has not begun is left if the query no longer finds it with its planned values. A group is left if that is
// so for one of its rows. Either is left once it is being undone, or a redo has followed it.
func (h *Handler) FindLeft(ctx context.Context, positions []int64, asksTables bool) (map[int64]bool, error) {
	return h.FindLeftBy(ctx, positions, asksTables, len(h.File.Reads) > 0)
}

// HasSlowQuery makes an apply ask for more rows at a time.
func (h *Handler) HasSlowQuery() bool { return h.File.SlowAsking() > 0 }

// FindLeftBy compares only the columns of the query unless it asks the providers. A row without an answer is left too.
func (h *Handler) FindLeftBy(ctx context.Context, positions []int64, asksTables, asksProviders bool) (
	map[int64]bool, error,
) {
	pool, err := h.Connect(ctx)
	if err != nil {
		return nil, err
	}
	of, err := rowstore.ReadRecord(ctx, pool, h.File.Name, "")
	mayHaveLeft := asksTables || of.Lists[rowstore.UndoOfRows].Events+of.Lists[rowstore.UndoOfGroups].Events > 0
	if err == nil && !mayHaveLeft {
		err = pool.QueryRow(ctx, hasRedoneRowSQL, positions).Scan(&mayHaveLeft)
	}
	if err != nil || !mayHaveLeft {
		return nil, err
	}
	isLeft := map[int64]bool{}
	var questions []question
	err = rowstore.WithReader(ctx, pool, of, func(r rowstore.Reader) (err error) {
		questions, err = findQuestions(ctx, r, positions, isLeft)
		return err
	})
	if err != nil || !asksTables || len(questions) == 0 {
		return isLeft, err
	}
	var ids []string
	for _, asked := range questions {
		ids = append(ids, asked.id)
	}
	today, err := h.File.AskAgain(ctx, pool, ids)
	if _, longest := h.RecheckLimits(); err == nil && asksProviders {
		today, err = h.Asker.AskAgain(ctx, pool, today, longest)
	}
	if err != nil {
		return nil, err
	}
	differing := map[int64]bool{}
	for _, asked := range questions {
		if !asksProviders && len(h.File.Reads) > 0 {
			asked.planned = rowstore.WithoutColumns(asked.planned, asked.readColumns)
		}
		if today[asked.id] == nil || !rowstore.HasSameValues(today[asked.id], asked.planned) {
			differing[asked.position] = true
		}
	}
	if len(differing) == 0 {
		return isLeft, nil
	}
	// Another process may have begun an event meanwhile, and its own step may be what has changed the row.
	return isLeft, rowstore.WithReader(ctx, pool, of, func(r rowstore.Reader) error {
		events, err := r.At(ctx, slices.Collect(maps.Keys(differing)))
		for _, e := range events {
			isLeft[e.Position] = isLeft[e.Position] || e.MayBeLeft()
		}
		return err
	})
}

// question is a row that the query must still find, for the event at a position.
type question struct {
	position int64
	id       string
	planned  json.RawMessage
	// readColumns are those of the planned ones that come from reads.
	readColumns []string
}

// findQuestions also notes the events that an undo or a redo has overtaken.
func findQuestions(ctx context.Context, r rowstore.Reader, positions []int64, isLeft map[int64]bool,
) ([]question, error) {
	events, err := r.At(ctx, positions)
	if err != nil {
		return nil, err
	}
	isCalledRight, err := r.NeedingNothing(ctx, events)
	if err != nil {
		return nil, err
	}
	var questions []question
	var memberPositions []int64
	for _, e := range events {
		switch {
		case e.IsClosed():
			isLeft[e.Position] = true
		case !e.MayBeLeft():
		case isCalledRight[e.Position]:
			isLeft[e.Position] = true
		case e.List == rowstore.Rows:
			questions = append(questions, question{e.Position, e.Label(), e.Values, e.ReadColumns()})
		default:
			for _, row := range e.Members {
				memberPositions = append(memberPositions, row.Position)
			}
		}
	}
	members, err := r.At(ctx, memberPositions)
	if err == nil {
		isCalledRight, err = r.NeedingNothing(ctx, members)
	}
	if err != nil {
		return nil, err
	}
	rowAt := map[int64]*rowstore.Event{}
	for _, row := range members {
		rowAt[row.Position] = row
	}
	for _, group := range events {
		if group.List != rowstore.Groups || group.HasBegun() {
			continue
		}
		for _, planned := range group.Members {
			switch row := rowAt[planned.Position]; {
			case row == nil || row.IsClosed() || row.IsErased || isCalledRight[row.Position]:
				isLeft[group.Position] = true
			case !row.IsOwed() && !planned.IsOwed:
				questions = append(questions, question{group.Position, row.Label(), planned.Values, row.ReadColumns()})
			}
		}
	}
	return questions, nil
}
