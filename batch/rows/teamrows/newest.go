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

// betweenSQL finds, for each key, the newest events in scope that are above one version and below another.
var betweenSQL = `
	select span.place, event.posicao, event.id, event.tipo, event.pedido_id, event.versao, event.payload,
		event.ocorrido_em, event.historico is true, event.metadados_origem
	from unnest(@keys::text[], @above::bigint[], @below::bigint[]) with ordinality
		as span(pedido_id, acima, abaixo, place)
	cross join lateral (
		select * from evento_arquivado event
		where event.pedido_id = span.pedido_id and event.versao > span.acima and event.versao < span.abaixo
			and event.tipo = any(@types::text[]) and` + scopesql.HasEventOfKey + `
		order by event.versao desc limit @each) event`

// NewestBelow returns, by key, the newest handled event in a scope that is below the key's version and matches.
func (r *Rows) NewestBelow(ctx context.Context, q db.Querier, scope record.Scope, versions map[string]int64,
	matches func(*projection.Event) bool,
) (map[string]*projection.Event, error) {
	spans := make(map[string]versionSpan, len(versions))
	for key, version := range versions {
		spans[key] = versionSpan{above: math.MinInt64, below: version}
	}
	return r.findNewest(ctx, q, scope, spans, matches)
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

// findNewest goes back through the events in each key's span, until one matches. Each round takes twice as many events
// of a key as the one before, so that a long history needs few round trips.
func (r *Rows) findNewest(ctx context.Context, q db.Querier, scope record.Scope, spans map[string]versionSpan,
	matches func(*projection.Event) bool,
) (map[string]*projection.Event, error) {
	newest := make(map[string]*projection.Event, len(spans))
	keys := slices.Sorted(maps.Keys(spans))
	above := make([]int64, len(keys))
	below := make([]int64, len(keys))
	for i, key := range keys {
		above[i] = spans[key].above
		below[i] = spans[key].below
	}
	for each := 1; len(keys) > 0; each = max(1, min(2*each, foldedAtOnce/max(len(keys), 1))) {
		events, places, err := r.Events.ReadSome(ctx, q, betweenSQL, []any{scopesql.Args(scope, pgx.StrictNamedArgs{
			"keys": keys, "above": above, "below": below, "types": r.Events.Types, "each": each,
		})})
		if err != nil {
			return nil, fmt.Errorf("events of keys: %w", err)
		}
		read := make([]int, len(keys))
		for i := range events {
			event := &events[i]
			at := places[i] - 1
			read[at]++
			below[at] = min(below[at], event.Version)
			if known := newest[event.Order]; matches(event) && (known == nil || known.Version < event.Version) {
				newest[event.Order] = event
			}
		}
		open := 0
		for i, key := range keys {
			if read[i] == each && newest[key] == nil {
				keys[open] = key
				above[open] = above[i]
				below[open] = below[i]
				open++
			}
		}
		keys = keys[:open]
		above = above[:open]
		below = below[:open]
	}
	return newest, nil
}
