package teamrows

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/logrange"
)

// A handler is often mended by skipping events, such as test orders. If none of a key's events gives a state any more,
// no replay has a state for its row, and the row keeps its values.
//
// Such a row is normally no fault, because the application may create its rows itself. That doubt ends if the handler
// gives states for other events of the type that has written the row, or if Reprise itself has written it.

const (
	// skippedEventsSQL finds the events that have written the rows of keys whose whole history is archived.
	skippedEventsSQL = `
		select event.pedido_id as key, event.posicao as position, event.tipo as type, written.by_reprise
		from unnest(@keys::text[], @versions::bigint[]) stored(key, version),
			lateral (
				select * from evento_arquivado where pedido_id = stored.key and versao = stored.version offset 0) event,
			lateral (select exists (
				select from (
					select id from reprocessamento where manipulador = @handler and modo = 'aplicar' and faixa @> event.posicao
					union all select @live_consumer) run,
				lateral (select from reprocessamento_diff
					where execucao_id = run.id and pedido_id = event.pedido_id
						and depois_versao = event.versao offset 0) diff
				) as by_reprise) written
		where written.by_reprise or exists (select from evento_arquivado where pedido_id = event.pedido_id and versao = 1)`
	// similarEventsSQL samples the events of a type: the newest of the log, and the neighbours of one.
	similarEventsSQL = `
		select posicao, pedido_id from (
			(select posicao, pedido_id, tipo from` + logrange.View + `order by posicao desc limit 500)
			union (select posicao, pedido_id, tipo from` + logrange.View + `where posicao < @near order by posicao desc limit 500)
			union (select posicao, pedido_id, tipo from` + logrange.View + `where posicao > @near order by posicao limit 500)) near
		where tipo = @type`
)

// Skipped takes keys for which no event gives a state, each with the version of a handled event. It returns the rows
// that should not exist, and the versions of all rows.
func (r *Rows) Skipped(ctx context.Context, q db.Querier, newest map[string]int64) (
	skipped []record.DiffRow, rowVersions map[string]int64, err error,
) {
	if len(newest) == 0 {
		return nil, nil, nil
	}
	rowVersions, err = db.Pairs[string, int64](ctx, q, r.Events.Table.Versions, slices.Collect(maps.Keys(newest)))
	if err != nil {
		return nil, nil, err
	}
	var keys []string
	var versions []int64
	for key, version := range rowVersions {
		if version == newest[key] {
			keys = append(keys, key)
			versions = append(versions, version)
		}
	}
	type skippedEvent struct {
		Key, Type string
		Position  int64
		ByReprise bool
	}
	handler := r.Events.Handler.Name()
	events, err := db.Collect(ctx, q, pgx.RowToStructByName[skippedEvent], skippedEventsSQL, pgx.StrictNamedArgs{
		"keys": keys, "versions": versions, "handler": handler, "live_consumer": record.LiveCheckpoint(handler),
	})
	if err != nil {
		return nil, nil, fmt.Errorf("events that the handler skips: %w", err)
	}
	deletions := map[string]*projection.Event{}
	raised := map[*projection.Event]int64{}
	for _, event := range events {
		givesStates, err := r.givesStates(ctx, q, event.Type, event.Position)
		if err != nil {
			return nil, nil, err
		}
		if givesStates || event.ByReprise {
			deletions[event.Key] = &projection.Event{Order: event.Key, Delete: true}
			raised[deletions[event.Key]] = newest[event.Key]
		}
	}
	if err := r.Events.Raise(ctx, q, raised); err != nil {
		return nil, nil, err
	}
	skipped, err = r.Differing(ctx, q, deletions)
	return skipped, rowVersions, err
}

// givesStates reports whether the handler gives a state for some event of a type.
func (r *Rows) givesStates(ctx context.Context, q db.Querier, eventType string, near int64) (bool, error) {
	if gives, isKnown := r.typesWithStates[eventType]; isKnown {
		return gives, nil
	}
	keysByPosition, err := db.Pairs[int64, string](ctx, q, similarEventsSQL,
		pgx.StrictNamedArgs{"near": near, "type": eventType})
	if err != nil {
		return false, fmt.Errorf("events like those that the handler skips: %w", err)
	}
	var gives bool
	look := func(_ context.Context, events []projection.Event) error {
		givesState := func(e projection.Event) bool { return e.Type == eventType && e.Leads() }
		gives = gives || slices.ContainsFunc(events, givesState)
		return nil
	}
	if r.Events.Table.Folds() {
		keys := slices.Compact(slices.Sorted(maps.Values(keysByPosition)))
		err = r.Events.NewFolder(record.Scope{}, foldedAtOnce, look).Fold(ctx, q, projection.NewThreads(keys))
	} else {
		var events []projection.Event
		events, err = r.Events.ReadAt(ctx, q, slices.Collect(maps.Keys(keysByPosition)))
		err = errors.Join(err, look(ctx, events))
	}
	if r.typesWithStates == nil {
		r.typesWithStates = map[string]bool{}
	}
	r.typesWithStates[eventType] = gives
	return gives, err
}
