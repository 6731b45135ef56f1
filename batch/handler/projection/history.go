package projection

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/logrange"
	"reprise.dev/reprise/batch/record/scopesql"
	"reprise.dev/reprise/batch/replay"
)

// A fold over part of a key's events would overwrite a right row and send wrong effects. So a key fails if events are
// missing between its start and its row, unless the archived ones lead to that very row.

// suspectKey is a key of which the archive may lack events.
type suspectKey struct {
	state.History
	thread *Thread
	why    message.Message
}

// checkHistory fails the threads whose history is incomplete.
func (f *Folder) checkHistory(ctx context.Context, q db.Querier, group []*Thread) error {
	suspects, err := f.findSuspects(ctx, q, group)
	if err != nil || len(suspects) == 0 {
		return err
	}
	if err := f.acquitSuspects(ctx, q, suspects, func(s suspectKey) (Thread, bool) {
		return *s.thread, !s.Unarchived && s.Stored != nil
	}); err != nil {
		return err
	}
	if f.Live {
		if err := f.acquitSuspects(ctx, q, suspects, f.startFromInherited); err != nil {
			return err
		}
	}
	for _, s := range suspects {
		s.thread.lost = s.why
		s.thread.incomplete = true
	}
	return nil
}

// checkTwins fails the threads whose row is another key's too.
func (f *Folder) checkTwins(ctx context.Context, q db.Querier, group []*Thread) error {
	table := f.events.Table
	if !table.ParsesKeys() {
		return nil
	}
	var keys []string
	for _, thread := range group {
		if err := table.CheckKey(thread.Order); err != nil {
			thread.lost = message.Of(err)
			thread.incomplete = true
		} else {
			keys = append(keys, thread.Order)
		}
	}
	twins, err := table.Twins(ctx, q, keys, f.events.Types)
	for _, thread := range group {
		if why, met := twins[thread.Order]; met {
			thread.lost = why
			thread.incomplete = true
		}
	}
	return err
}

// startFromInherited starts a key from the row from which the live consumer once continued.
func (f *Folder) startFromInherited(suspect suspectKey) (Thread, bool) {
	thread := *suspect.thread
	if suspect.Inherited == nil || *suspect.Inherited >= thread.Since {
		return thread, false
	}
	integer, values, err := f.events.Table.FromStored(suspect.Image)
	thread.Resume(*suspect.Inherited, integer, values)
	// The row may not fit any more, because the columns may have changed since.
	return thread, err == nil
}

// findSuspects looks for missing events of the threads that do not continue from their rows.
func (f *Folder) findSuspects(ctx context.Context, q db.Querier, group []*Thread) (map[string]suspectKey, error) {
	var keys []string
	var bases []int64
	byKey := map[string]*Thread{}
	for _, thread := range group {
		if thread.version == thread.opening && thread.lost.IsZero() && f.events.Table.CheckKey(thread.Order) == nil {
			keys = append(keys, thread.Order)
			bases = append(bases, max(thread.opening, 0))
			byKey[thread.Order] = thread
		}
	}
	if len(keys) == 0 {
		return nil, nil
	}
	all, err := db.Collect(ctx, q, pgx.RowToStructByName[state.History], f.events.Table.History, keys, bases)
	if err != nil {
		return nil, fmt.Errorf("history of keys: %w", err)
	}
	suspects := map[string]suspectKey{}
	for _, history := range all {
		suspect := suspectKey{History: history, thread: byKey[history.Key]}
		base := max(suspect.thread.opening, 0)
		anchored := suspect.thread.found || f.events.Table.Numbering() == replay.Consecutive
		switch {
		case history.Purged && f.Live:
			if resumed, ok := f.startFromInherited(suspect); ok {
				*suspect.thread = resumed
			}
		case history.Unarchived:
			suspect.why = message.HistoryMissing(*history.Inherited)
		case history.Stored != nil && history.Newest < *history.Stored && history.Next != nil:
			// Without a next event, the row would merely be ahead of the archive.
			suspect.why = message.HistoryMissing(*history.Stored)
		case history.Events < history.Newest-base:
			suspect.why, err = f.explainHole(ctx, q, history.Newest)
		case history.Stored == nil && anchored && history.Next != nil && *history.Next-1 > base:
			suspect.why, err = f.explainHole(ctx, q, *history.Next)
		}
		if err != nil {
			return nil, err
		}
		if !suspect.why.IsZero() {
			suspects[history.Key] = suspect
		}
	}
	return suspects, nil
}

// sparseSQL tells from both ends of the archive whether the source of some types skips versions: a quarter of the
// steps between a key's events do, and not just one among others.
const sparseSQL = `
	select saltos > 0 and saltos >= least(passos, 2) and 4 * saltos >= passos
	from (
		select count(anterior) as passos, count(*) filter (where anterior + 1 < event.versao) as saltos
		from (
			(select * from (select pedido_id, versao, tipo from` + logrange.View + `order by posicao limit 10000) event
				where tipo = any(@types::text[]) limit 500)
			union
			(select * from (
				select pedido_id, versao, tipo from` + logrange.View + `order by posicao desc limit 10000) event
				where tipo = any(@types::text[]) limit 500)) event
		cross join lateral (
			select max(earlier.versao) as anterior from evento_arquivado earlier
			where earlier.pedido_id = event.pedido_id and earlier.versao < event.versao) earlier) counted`

// explainHole returns the reason for skipped versions below one; it is empty if the source skips versions.
func (f *Folder) explainHole(ctx context.Context, q db.Querier, below int64) (why message.Message, err error) {
	if f.sparse == nil {
		numbering := f.events.Table.Numbering()
		sparse := numbering == replay.Sparse
		if numbering == "" {
			if err := q.QueryRow(ctx, sparseSQL,
				pgx.StrictNamedArgs{"types": f.events.Types}).Scan(&sparse); err != nil {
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

// acquitSuspects removes the suspects whose archived events lead from start to their rows, and has them begin there.
// The row of a live consumer may lack the events of its chunk, which can be older.
func (f *Folder) acquitSuspects(ctx context.Context, q db.Querier, suspects map[string]suspectKey,
	start func(suspectKey) (Thread, bool),
) error {
	lasts := []int64{math.MaxInt64}
	if first, _ := scopesql.Bounds(f.scope); f.Live {
		lasts = append(lasts, first-1)
	}
	for _, last := range lasts {
		var probes []*Thread
		var right []string
		for key, suspect := range suspects {
			// A key whose row was deleted since has nothing to be compared with.
			if thread, ok := start(suspect); ok && suspect.Stored == nil {
				right = append(right, key)
			} else if ok {
				thread.Until = *suspect.Stored
				probes = append(probes, &thread)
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
	if err := quiet.foldGroup(ctx, q, probes); err != nil {
		return nil, err
	}
	reached := map[string]*Event{}
	for _, thread := range probes {
		if thread.found && thread.lost.IsZero() {
			// No stored version is newer than this one, so the values alone are compared.
			reached[thread.Order] = &Event{
				Order: thread.Order, Version: math.MaxInt64, Value: thread.integer,
				Values: thread.values,
			}
		}
	}
	_, given := GivenBy(f.events.Table, reached)
	wrong, err := db.Collect(ctx, q, pgx.RowToStructByName[record.DiffRow], f.events.Table.Wrong, given...)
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
