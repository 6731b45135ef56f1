package projection

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/state"
)

// A fold over part of a key's events would overwrite a right row and send wrong effects. So a key fails if events are
// missing between its start and its row, unless the archived ones lead to that very row.

// suspect is a key of which the archive may lack events.
type suspect struct {
	state.History
	thread *Thread
	why    message.Message
}

// checkHistory fails the threads whose history is incomplete.
func (f *Folder) checkHistory(ctx context.Context, q db.Querier, group []*Thread) error {
	suspects, err := f.suspects(ctx, q, group)
	if err != nil || len(suspects) == 0 {
		return err
	}
	if err := f.acquit(ctx, q, suspects, func(s suspect) (Thread, bool) {
		return *s.thread, !s.Unarchived && s.Stored != nil
	}); err != nil {
		return err
	}
	if f.Live {
		if err := f.acquit(ctx, q, suspects, f.inherited); err != nil {
			return err
		}
	}
	for _, s := range suspects {
		s.thread.lost, s.thread.incomplete = s.why, true
	}
	return nil
}

// checkTwins fails the threads whose row is another key's too.
func (f *Folder) checkTwins(ctx context.Context, q db.Querier, group []*Thread) error {
	t := f.events.Table
	if !t.ParsesKeys() {
		return nil
	}
	var keys []string
	for _, thread := range group {
		if err := t.CheckKey(thread.Order); err != nil {
			thread.lost, thread.incomplete = message.Of(err), true
		} else {
			keys = append(keys, thread.Order)
		}
	}
	twins, err := t.Twins(ctx, q, keys, f.events.Types)
	for _, thread := range group {
		if why, met := twins[thread.Order]; met {
			thread.lost, thread.incomplete = why, true
		}
	}
	return err
}

// inherited starts a key from the row from which the live consumer once continued.
func (f *Folder) inherited(s suspect) (Thread, bool) {
	t := *s.thread
	if s.Inherited == nil || *s.Inherited >= t.Since {
		return t, false
	}
	integer, values, err := f.events.Table.FromStored(s.Image)
	t.Resume(*s.Inherited, integer, values)
	return t, err == nil // the columns may have changed since
}

// suspects looks for missing events of the threads that do not continue from their rows.
func (f *Folder) suspects(ctx context.Context, q db.Querier, group []*Thread) (map[string]suspect, error) {
	var keys []string
	var bases []int64
	of := map[string]*Thread{}
	for _, t := range group {
		if t.version == t.opening && t.lost.IsZero() && f.events.Table.CheckKey(t.Order) == nil {
			keys, bases, of[t.Order] = append(keys, t.Order), append(bases, max(t.opening, 0)), t
		}
	}
	if len(keys) == 0 {
		return nil, nil
	}
	all, err := db.Collect(ctx, q, pgx.RowToStructByName[state.History], f.events.Table.History, keys, bases)
	if err != nil {
		return nil, fmt.Errorf("history of keys: %w", err)
	}
	suspects := map[string]suspect{}
	for _, h := range all {
		s := suspect{History: h, thread: of[h.Key]}
		base := max(s.thread.opening, 0)
		anchored := s.thread.found || f.events.Table.Numbering() == replay.Consecutive
		switch {
		case h.Purged && f.Live:
			if resumed, ok := f.inherited(s); ok {
				*s.thread = resumed
			}
		case h.Unarchived:
			s.why = message.HistoryMissing(*h.Inherited)
		case h.Stored != nil && h.Newest < *h.Stored && h.Next != nil: // else the row is merely ahead of the archive
			s.why = message.HistoryMissing(*h.Stored)
		case h.Events < h.Newest-base:
			s.why, err = f.hole(ctx, q, h.Newest)
		case h.Stored == nil && anchored && h.Next != nil && *h.Next-1 > base:
			s.why, err = f.hole(ctx, q, *h.Next)
		}
		if err != nil {
			return nil, err
		}
		if !s.why.IsZero() {
			suspects[h.Key] = s
		}
	}
	return suspects, nil
}

// sparseSQL tells from both ends of the archive whether the source of the types $1 skips versions: a quarter of the
// steps between a key's events do, and not just one among others.
const sparseSQL = `
	select saltos > 0 and saltos >= least(passos, 2) and 4 * saltos >= passos
	from (
		select count(anterior) as passos, count(*) filter (where anterior + 1 < e.versao) as saltos
		from (
			(select * from (select pedido_id, versao, tipo from evento_arquivado order by posicao limit 10000) e
				where tipo = any($1::text[]) limit 500)
			union
			(select * from (select pedido_id, versao, tipo from evento_arquivado order by posicao desc limit 10000) e
				where tipo = any($1::text[]) limit 500)) e
		cross join lateral (
			select max(a.versao) as anterior from evento_arquivado a
			where a.pedido_id = e.pedido_id and a.versao < e.versao) a) s`

// hole returns the reason for skipped versions below one; it is empty if the source skips versions.
func (f *Folder) hole(ctx context.Context, q db.Querier, below int64) (why message.Message, err error) {
	if f.sparse == nil {
		numbering := f.events.Table.Numbering()
		sparse := numbering == replay.Sparse
		if numbering == "" {
			if err := q.QueryRow(ctx, sparseSQL, f.events.Types).Scan(&sparse); err != nil {
				return why, fmt.Errorf("versions of the archive: %w", err)
			}
		}
		f.sparse = &sparse
	}
	if !*f.sparse {
		why = message.HistoryHole(below)
	}
	return why, nil
}

// acquit removes the suspects whose archived events lead from start to their rows, and has them begin there. The row
// of a live consumer may lack the events of its chunk, which can be older.
func (f *Folder) acquit(ctx context.Context, q db.Querier, suspects map[string]suspect,
	start func(suspect) (Thread, bool),
) error {
	lasts := []int64{math.MaxInt64}
	if first, _ := query.Bounds(f.scope); f.Live {
		lasts = append(lasts, first-1)
	}
	for _, last := range lasts {
		var probes []*Thread
		var right []string
		for key, s := range suspects {
			if t, ok := start(s); ok && s.Stored == nil { // deleted since
				right = append(right, key)
			} else if ok {
				t.Until = *s.Stored
				probes = append(probes, &t)
			}
		}
		reached, err := f.reachRows(ctx, q, probes, last)
		if err != nil {
			return err
		}
		for _, key := range append(right, reached...) {
			*suspects[key].thread, _ = start(suspects[key])
			delete(suspects, key)
		}
	}
	return nil
}

// reachRows folds threads up to a position, and returns the keys that arrive at the values of their rows.
func (f *Folder) reachRows(ctx context.Context, q db.Querier, probes []*Thread, last int64) ([]string, error) {
	if len(probes) == 0 {
		return nil, nil
	}
	quiet := f.Retrace(nil)
	quiet.Last = last
	if err := quiet.fold(ctx, q, probes); err != nil {
		return nil, err
	}
	reached := map[string]*Event{}
	for _, t := range probes {
		if t.found && t.lost.IsZero() {
			// No stored version is newer than this one, so the values alone are compared.
			reached[t.Order] = &Event{Order: t.Order, Version: math.MaxInt64, Value: t.integer, Values: t.values}
		}
	}
	_, given := GivenBy(f.events.Table, reached)
	wrong, err := db.Collect(ctx, q, pgx.RowToStructByName[replay.DiffRow], f.events.Table.Wrong, given...)
	if err != nil {
		return nil, fmt.Errorf("read state: %w", err)
	}
	for _, d := range wrong {
		delete(reached, d.OrderID)
	}
	return slices.Collect(maps.Keys(reached)), nil
}

// Incomplete returns cause and remedy if the archive lacks events that the key's fold needs.
func (t *Thread) Incomplete() (why message.Message, is bool) { return t.lost, t.incomplete }
