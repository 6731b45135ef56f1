package teamrows

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/scopesql"
)

// Deleted returns the keys whose rows are missing because of a later event that deletes them. A team's consumer leaves
// no tombstone, so a replay of the earlier events would bring such a row back for good. missing has keys without a row,
// each with the version that it would get.
//
// A table without a consumer is built by replays alone, which come to the deletion in their turn. A fold takes the
// later events anyway.
func (r *Rows) Deleted(ctx context.Context, q db.Querier, missing map[string]int64) (map[string]bool, error) {
	if len(missing) == 0 {
		return nil, nil
	}
	if may, err := r.MayBeDeleted(ctx, q); err != nil || !may {
		return nil, err
	}
	// The consumer may have yet to reach events that create the row again.
	const mostLaterEvents = 16
	deletes := func(e *projection.Event) bool { return e.Leads() && e.Delete }
	deletions, err := r.findNewest(ctx, q, record.Scope{}, spansAfter(missing), mostLaterEvents, deletes)
	deleted := map[string]bool{}
	for key := range deletions {
		deleted[key] = true
	}
	return deleted, err
}

// Versions returns the versions of some keys' rows. A row that a later event has deleted counts as newer than any
// event, although a team's consumer leaves no tombstone. newest has the version of each key's newest event in question.
func (r *Rows) Versions(ctx context.Context, q db.Querier, newest map[string]int64) (map[string]int64, error) {
	if len(newest) == 0 {
		return map[string]int64{}, nil
	}
	versions, err := db.Pairs[string, int64](ctx, q, r.Events.Table.Versions, slices.Collect(maps.Keys(newest)))
	if err != nil {
		return nil, err
	}
	return versions, r.AddDeleted(ctx, q, newest, versions)
}

// AddDeleted completes the stored versions of some keys as [Rows.Versions] does.
func (r *Rows) AddDeleted(ctx context.Context, q db.Querier, newest, versions map[string]int64) error {
	missing := maps.Clone(newest)
	maps.DeleteFunc(missing, func(key string, _ int64) bool {
		_, hasRow := versions[key]
		return hasRow
	})
	deleted, err := r.Deleted(ctx, q, missing)
	for key := range deleted {
		versions[key] = newest[key] + 1
	}
	return err
}

// MayBeDeleted reports whether [Rows.Deleted] can find any key in this table.
func (r *Rows) MayBeDeleted(ctx context.Context, q db.Querier) (bool, error) {
	if r.Events.Table.Folds() {
		return false, nil
	}
	return r.HasConsumer(ctx, q)
}

// betweenSQL finds, for each key, the newest event in scope that is above one version and below another.
var betweenSQL = `
	select span.place, event.posicao, event.id, event.tipo, event.pedido_id, event.versao, event.payload,
		event.ocorrido_em, event.historico is true,
		event.metadados_origem
	from unnest(@keys::text[], @above::bigint[], @below::bigint[]) with ordinality
		as span(pedido_id, acima, abaixo, place)
	cross join lateral (
		select * from evento_arquivado event
		where event.pedido_id = span.pedido_id and event.versao > span.acima and event.versao < span.abaixo
			and event.tipo = any(@types::text[]) and` +
	scopesql.HasEvent + `
		order by event.versao desc limit 1) event`

// NewestStates returns the newest event in a scope that sets the state of each key, if that is after the key's version.
func (r *Rows) NewestStates(ctx context.Context, q db.Querier, scope record.Scope, versions map[string]int64) (
	map[string]*projection.Event, error,
) {
	return r.findNewest(ctx, q, scope, spansAfter(versions), math.MaxInt, (*projection.Event).Leads)
}

// versionSpan has the versions between two bounds, without the bounds themselves.
type versionSpan struct{ above, below int64 }

func spansAfter(versions map[string]int64) map[string]versionSpan {
	spans := make(map[string]versionSpan, len(versions))
	for key, version := range versions {
		spans[key] = versionSpan{above: version, below: math.MaxInt64}
	}
	return spans
}

// findNewest goes back through so many of the events in each key's span, until one matches.
func (r *Rows) findNewest(ctx context.Context, q db.Querier, scope record.Scope, spans map[string]versionSpan, most int,
	matches func(*projection.Event) bool,
) (map[string]*projection.Event, error) {
	newest := map[string]*projection.Event{}
	keys := slices.Sorted(maps.Keys(spans))
	var below []int64
	for _, key := range keys {
		below = append(below, spans[key].below)
	}
	for passed := 0; len(keys) > 0 && passed < most; passed++ {
		above := make([]int64, len(keys))
		for i, key := range keys {
			above[i] = spans[key].above
		}
		args := scopesql.Args(scope, pgx.StrictNamedArgs{
			"keys": keys, "above": above, "below": below, "types": r.Events.Types,
		})
		events, _, err := r.Events.ReadSome(ctx, q, betweenSQL, []any{args})
		if err != nil {
			return nil, fmt.Errorf("newer events: %w", err)
		}
		keys = nil
		below = nil
		for i := range events {
			if event := &events[i]; matches(event) {
				newest[event.Order] = event
			} else {
				keys = append(keys, event.Order)
				below = append(below, event.Version)
			}
		}
	}
	return newest, nil
}
