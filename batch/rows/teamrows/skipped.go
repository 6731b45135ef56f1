package teamrows

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/logrange"
)

// A handler is often mended by skipping events, such as test orders or duplicates. A row that such an event wrote last
// keeps its value, because no replay of the mended handler has a state at that version.
//
// A row at the version of a stateless event is normally not compared, because the application may have changed it in a
// way that the handler does not know. That doubt ends if the handler does know such events: it gives states for others
// of the same type, or Reprise itself has written the row for this one.

// knownEventsSQL selects, among some stateless events, those that the handler would be expected to give a state. It
// also says whether the archive has the beginning of each event's key.
const knownEventsSQL = `
	select event.pedido_id, written.by_reprise
		or exists (select from evento_arquivado where pedido_id = event.pedido_id and versao = 1)
	from evento_arquivado event, lateral (select exists (
		select from (
			select id from reprocessamento where manipulador = @handler and modo = 'aplicar' and faixa @> event.posicao
			union all select @live_consumer) run,
		lateral (select from reprocessamento_diff
			where execucao_id = run.id and pedido_id = event.pedido_id and depois_versao = event.versao offset 0) diff
		) as by_reprise) written
	where event.posicao = any(@positions::bigint[]) and (written.by_reprise or event.tipo in (
		select tipo from evento_arquivado where posicao = any(@with_states::bigint[])))`

// Skipped returns the rows that were last written for an event that the handler now skips, and that differ from the
// state before that event. stateless are events without a state, and withStates are the positions of some events that
// have one. For a fold, pass only the events of keys that have no state at all, because the others are compared anyway.
func (r *Rows) Skipped(ctx context.Context, q db.Querier, stateless []projection.Event, withStates []int64) (
	[]record.DiffRow, error,
) {
	lastWritten, err := r.eventsAtRowVersions(ctx, q, stateless)
	if err != nil || len(lastWritten) == 0 {
		return nil, err
	}
	var positions []int64
	for _, event := range lastWritten {
		positions = append(positions, event.Position)
	}
	handler := r.Events.Handler.Name()
	hasBeginning, err := db.Pairs[string, bool](ctx, q, knownEventsSQL, pgx.StrictNamedArgs{
		"positions": positions, "with_states": withStates, "handler": handler,
		"live_consumer": record.LiveCheckpoint(handler),
	})
	if err != nil {
		return nil, fmt.Errorf("events that the handler skips: %w", err)
	}
	spans := map[string]versionSpan{}
	for key := range hasBeginning {
		if !r.Events.Table.Folds() {
			spans[key] = versionSpan{above: math.MinInt64, below: lastWritten[key].Version}
		}
	}
	mayGiveState := func(e *projection.Event) bool { return e.Leads() || e.Fate == projection.Poison || e.Purged() }
	earlier, err := r.findNewest(ctx, q, record.Scope{}, spans, math.MaxInt, mayGiveState)
	if err != nil {
		return nil, err
	}
	expected := map[string]*projection.Event{}
	rowVersions := map[*projection.Event]int64{}
	for key, isWhole := range hasBeginning {
		state := earlier[key]
		if state == nil && isWhole {
			state = &projection.Event{Order: key, Version: lastWritten[key].Version - 1, Delete: true}
		}
		if state != nil && state.Leads() {
			expected[key] = state
			rowVersions[state] = lastWritten[key].Version
		}
	}
	if err := r.Events.Raise(ctx, q, rowVersions); err != nil || len(expected) == 0 {
		return nil, err
	}
	return r.compareWith(ctx, q, expected)
}

// eventsAtRowVersions returns, by key, those of some events whose version is that of their key's row.
func (r *Rows) eventsAtRowVersions(ctx context.Context, q db.Querier, events []projection.Event) (
	map[string]projection.Event, error,
) {
	var keys []string
	for i := range events {
		if r.Events.Table.CheckKey(events[i].Order) == nil {
			keys = append(keys, events[i].Order)
		}
	}
	if len(keys) == 0 {
		return nil, nil
	}
	versions, err := db.Pairs[string, int64](ctx, q, r.Events.Table.Versions, keys)
	found := map[string]projection.Event{}
	for _, event := range events {
		if version, hasRow := versions[event.Order]; hasRow && version == event.Version {
			found[event.Order] = event
		}
	}
	return found, err
}

// SkippedRow is a result of [Rows.SkippedAt], with the event that the handler skips.
type SkippedRow struct {
	record.DiffRow
	Position int64
	At       time.Time
}

// similarEventsSQL samples the events that may show whether some types give states: the newest of the log, and the
// neighbours of the first given one.
const similarEventsSQL = `
	select posicao from (
		(select posicao, tipo from` + logrange.View + `order by posicao desc limit 500)
		union (select posicao, tipo from` + logrange.View + `where posicao < @first order by posicao desc limit 500)
		union (select posicao, tipo from` + logrange.View + `where posicao > @first order by posicao limit 500)) near
	where tipo in (select tipo from evento_arquivado where posicao = any(@positions::bigint[]))`

// SkippedAt is [Rows.Skipped] for a comparison that has not read the events around those at some positions.
func (r *Rows) SkippedAt(ctx context.Context, q db.Querier, positions []int64) (found []SkippedRow, err error) {
	for page := range slices.Chunk(slices.Sorted(slices.Values(positions)), foldedAtOnce) {
		stateless, err := r.statelessAt(ctx, q, page)
		if err != nil {
			return nil, err
		}
		if len(stateless) == 0 {
			continue
		}
		withStates, err := r.sampleWithStates(ctx, q, page)
		if err != nil {
			return nil, err
		}
		wrong, err := r.Skipped(ctx, q, slices.Collect(maps.Values(stateless)), withStates)
		if err != nil {
			return nil, err
		}
		for _, row := range wrong {
			found = append(found, SkippedRow{row, stateless[row.OrderID].Position, stateless[row.OrderID].At})
		}
	}
	return found, nil
}

// eachResult visits the results of the events at some positions. For a fold, it returns their keys' threads.
func (r *Rows) eachResult(ctx context.Context, q db.Querier, positions []int64, visit func(projection.Event)) (
	threads []*projection.Thread, err error,
) {
	if !r.Events.Table.Folds() {
		events, err := r.Events.ReadAt(ctx, q, positions)
		for _, event := range events {
			visit(event)
		}
		return nil, err
	}
	keys, err := db.Collect(ctx, q, pgx.RowTo[string],
		`select distinct pedido_id from evento_arquivado where posicao = any($1::bigint[]) order by 1`, positions)
	if err != nil {
		return nil, err
	}
	for _, key := range keys {
		threads = append(threads, projection.NewThread(key))
	}
	keep := func(_ context.Context, events []projection.Event) error {
		for _, event := range events {
			if slices.Contains(positions, event.Position) {
				visit(event)
			}
		}
		return nil
	}
	return threads, r.Events.NewFolder(record.Scope{}, foldedAtOnce, keep).Fold(ctx, q, threads)
}

// sampleWithStates returns the positions of some events that give states, and have the types of some others.
func (r *Rows) sampleWithStates(ctx context.Context, q db.Querier, others []int64) (withStates []int64, err error) {
	similar, err := db.Collect(ctx, q, pgx.RowTo[int64], similarEventsSQL,
		pgx.StrictNamedArgs{"first": others[0], "positions": others})
	if err != nil {
		return nil, fmt.Errorf("events like those that the handler skips: %w", err)
	}
	_, err = r.eachResult(ctx, q, similar, func(event projection.Event) {
		if event.Leads() {
			withStates = append(withStates, event.Position)
		}
	})
	return withStates, err
}

// statelessAt returns, by key, those of some events that give no state. For a fold it leaves out the keys that have a
// state, or whose state is unknown.
func (r *Rows) statelessAt(ctx context.Context, q db.Querier, positions []int64) (map[string]projection.Event, error) {
	stateless := map[string]projection.Event{}
	threads, err := r.eachResult(ctx, q, positions, func(event projection.Event) {
		if event.Fate == projection.Stateless {
			stateless[event.Order] = event
		}
	})
	for _, thread := range threads {
		if _, isIncomplete := thread.Incomplete(); isIncomplete {
			delete(stateless, thread.Order)
		}
	}
	for _, final := range projection.Ended(threads) {
		delete(stateless, final.Order)
	}
	return stateless, err
}
