package handler

import (
	"context"
	"encoding/json"
	"slices"

	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// An apply looks at a row twice. This file has the first look, at a whole chunk, so that a row which has changed long
// ago is left without waiting for its turn. The deciding look comes just before the row's first step, and is in
// watchedrow.go.

// FindLeft returns those of some events whose steps must not happen. For an apply it also returns those that have to be
// read again at their turn.
//
// A row that has not begun is left if the query no longer finds it with its planned values. A group is left if that is
// so for one of its rows. Either is left once it is being undone, or a redo has followed it.
func (h *Handler) FindLeft(ctx context.Context, positions []int64, isOfApply bool) (
	isLeft map[int64]bool, watched map[int64]slips.WatchedRow, err error,
) {
	isLeft, rows, err := h.lookAt(ctx, positions, isOfApply)
	if err == nil && !h.leavesQueryToStatements() {
		rows, err = h.leaveByQuery(ctx, rows, isLeft)
	}
	if err != nil || !isOfApply {
		return isLeft, nil, err
	}
	watched = make(map[int64]slips.WatchedRow, len(rows))
	for _, row := range rows {
		watched[row.position] = row
	}
	return isLeft, watched, nil
}

// FindChanged is [Handler.FindLeft] for the choice of a canary. It asks the providers only if it is told to.
func (h *Handler) FindChanged(ctx context.Context, positions []int64, asksProviders bool) (map[int64]bool, error) {
	isLeft, rows, err := h.lookAt(ctx, positions, true)
	if err == nil {
		rows, err = h.leaveByQuery(ctx, rows, isLeft)
	}
	if err != nil || !asksProviders {
		return isLeft, err
	}
	isRetry := func(row *watchedRow) bool { return row.retriedKey != "" }
	return isLeft, h.leaveByReads(ctx, slices.DeleteFunc(rows, isRetry), isLeft)
}

// HasSlowQuery reports whether asking the query again is slow. An apply then takes more rows at a time.
func (h *Handler) HasSlowQuery() bool { return h.File.SlowAsking() > 0 }

const hasRedoneRowSQL = `select exists (select from reparo_linha where posicao = any($1) and refeita)`

// lookAt returns the events that are left for what Reprise has recorded, such as an undo. With asksTables it also
// returns the rows and groups that the query still has to confirm.
func (h *Handler) lookAt(ctx context.Context, positions []int64, asksTables bool) (
	isLeft map[int64]bool, rows []*watchedRow, err error,
) {
	pool, err := h.Connect(ctx)
	if err != nil {
		return nil, nil, err
	}
	of, err := rowstore.ReadRecord(ctx, pool, h.File.Name, "")
	mayHaveLeft := asksTables || of.Lists[rowstore.UndoOfRows].Events+of.Lists[rowstore.UndoOfGroups].Events > 0
	if err == nil && !mayHaveLeft {
		err = pool.QueryRow(ctx, hasRedoneRowSQL, positions).Scan(&mayHaveLeft)
	}
	if err != nil || !mayHaveLeft {
		return nil, nil, err
	}
	isLeft = map[int64]bool{}
	err = rowstore.WithReader(ctx, pool, of, func(r rowstore.Reader) (err error) {
		rows, err = findWatchedRows(ctx, r, positions, isLeft)
		return err
	})
	if err != nil || !asksTables || len(rows) == 0 {
		return isLeft, nil, err
	}
	if _, err := h.File.ReadOwnWrites(ctx, pool); err != nil {
		return nil, nil, err
	}
	answers := &queryAnswers{file: h.File, pool: pool, rows: rows}
	for place, row := range rows {
		row.handler = h
		row.answers = answers
		row.record = of
		row.place = place
	}
	return isLeft, rows, nil
}

// leavesQueryToStatements reports whether the look at a whole chunk can be skipped, because each statement asks the
// query again in its own transaction. That saves a large repair one of two readings. It ends once somebody changes the
// rows, because a changed row costs more in a transaction than in the look at its chunk.
func (h *Handler) leavesQueryToStatements() bool {
	f := h.File
	asksInTransaction := f.Steps[0].IsStatement() && !h.HasSlowQuery() && !f.OwnWrites().ReachesOthers
	return asksInTransaction && len(f.Reads) == 0 && h.wasCalm.Load() && !h.hasMetChange.Load()
}

// leaveByQuery asks about some rows together, and returns those that are not left.
func (h *Handler) leaveByQuery(ctx context.Context, rows []*watchedRow, isLeft map[int64]bool) ([]*watchedRow, error) {
	// It takes this many unchanged rows to conclude that nobody is changing the others. A canary's few are not enough.
	const fewestForCalm = 100
	if len(rows) == 0 {
		return nil, nil
	}
	answers := rows[0].answers
	if err := answers.ask(ctx, rows); err != nil {
		return nil, err
	}
	var changed []int64
	for _, row := range rows {
		if row.retriedKey == "" && row.changeInQuery(answers.found) != nil {
			changed = append(changed, row.position)
		}
	}
	h.hasMetChange.Store(false)
	h.wasCalm.Store(len(changed) == 0 && len(rows) >= fewestForCalm)
	err := h.leave(ctx, rows[0].record, changed, isLeft)
	return slices.DeleteFunc(slices.Clone(rows), func(row *watchedRow) bool { return isLeft[row.position] }), err
}

// leaveByReads asks the providers about some rows together. A row without an answer is left too.
func (h *Handler) leaveByReads(ctx context.Context, rows []*watchedRow, isLeft map[int64]bool) error {
	if len(rows) == 0 || len(h.File.Reads) == 0 {
		return nil
	}
	ofQuery := map[string]json.RawMessage{}
	for _, row := range rows {
		for _, planned := range row.planned {
			ofQuery[planned.id] = planned.ofQuery
		}
	}
	_, longest := h.RecheckLimits()
	today, err := h.Asker.AskAgain(ctx, rows[0].answers.pool, ofQuery, longest)
	if err != nil {
		return err
	}
	differs := func(planned plannedRow) bool {
		return today[planned.id] == nil || !rowstore.HasSameValues(today[planned.id], planned.values)
	}
	var changed []int64
	for _, row := range rows {
		if slices.ContainsFunc(row.planned, differs) {
			changed = append(changed, row.position)
		}
	}
	return h.leave(ctx, rows[0].record, changed, isLeft)
}

// leave notes some changed events as left, unless they have begun. Another process may have begun one meanwhile, and
// the repair's own step may then be what has changed the row.
func (h *Handler) leave(ctx context.Context, of rowstore.Record, changed []int64, isLeft map[int64]bool) error {
	if len(changed) == 0 {
		return nil
	}
	pool, err := h.Connect(ctx)
	if err != nil {
		return err
	}
	return rowstore.WithReader(ctx, pool, of, func(r rowstore.Reader) error {
		events, err := r.At(ctx, changed)
		for _, e := range events {
			isLeft[e.Position] = e.MayBeLeft()
		}
		return err
	})
}

// findWatchedRows returns the rows and groups at some positions that have to be read again before their first step. It
// notes in isLeft those that an undo or a redo has overtaken, and those that a person has called right.
func findWatchedRows(ctx context.Context, r rowstore.Reader, positions []int64, isLeft map[int64]bool,
) (rows []*watchedRow, err error) {
	events, err := r.At(ctx, positions)
	if err != nil {
		return nil, err
	}
	isCalledRight, err := r.CalledRight(ctx, events)
	if err != nil {
		return nil, err
	}
	var groups []*rowstore.Event
	for _, e := range events {
		retriedKey := e.RetriedFirstStep()
		switch {
		case e.IsClosed():
			isLeft[e.Position] = true
		case !e.MayBeLeft() && retriedKey == "":
		case isCalledRight[e.Position] && retriedKey == "":
			isLeft[e.Position] = true
		case e.List == rowstore.Rows:
			row := &watchedRow{position: e.Position, retriedKey: retriedKey}
			row.add(e, e.Values)
			rows = append(rows, row)
		default:
			groups = append(groups, e)
		}
	}
	ofGroups, err := findWatchedGroups(ctx, r, groups, isLeft)
	return append(rows, ofGroups...), err
}

// findWatchedGroups watches those rows of a group that have had no step of their own.
func findWatchedGroups(ctx context.Context, r rowstore.Reader, groups []*rowstore.Event, isLeft map[int64]bool,
) (watched []*watchedRow, err error) {
	var positions []int64
	for _, group := range groups {
		for _, row := range group.Members {
			positions = append(positions, row.Position)
		}
	}
	members, err := r.At(ctx, positions)
	if err != nil {
		return nil, err
	}
	isCalledRight, err := r.CalledRight(ctx, members)
	rowAt := map[int64]*rowstore.Event{}
	for _, row := range members {
		rowAt[row.Position] = row
	}
	for _, group := range groups {
		one := &watchedRow{position: group.Position, retriedKey: group.RetriedFirstStep()}
		for _, planned := range group.Members {
			switch row := rowAt[planned.Position]; {
			case row == nil || row.IsClosed() || row.IsErased || isCalledRight[row.Position]:
				isLeft[group.Position] = one.retriedKey == ""
			case !row.IsOwed() && !planned.IsOwed:
				one.add(row, planned.Values)
			}
		}
		if len(one.planned) > 0 && !isLeft[group.Position] {
			watched = append(watched, one)
		}
	}
	return watched, err
}
