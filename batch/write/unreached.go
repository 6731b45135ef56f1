package write

import (
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/lag"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
)

// A team's own consumer of a fold computes the effects of an event from the row before it. Once a replay has moved the
// row past that event, the consumer skips it, and the replay sends only the effects of its scope. So a fold ends before
// the first such event after its scope. If one lies before an event in scope, an apply leaves the key. Reprise's own
// consumer folds a key again, and needs neither.

// unreachedPage is the number of events whose effects are computed at a time.
const unreachedPage = 2048

// unreachedSQL finds the events outside a scope that the rows of some keys have not reached. $1 to $6 as in
// [query.InScope]; $7: the keys; $8: the versions of their rows; $9: the handler's types.
const unreachedSQL = `
	select e.posicao as position, e.pedido_id as order, e.versao as version, e.ocorrido_em as at
	from unnest($7::text[], $8::bigint[]) u(pedido_id, versao), lateral (
		select * from evento_arquivado e
		where e.pedido_id = u.pedido_id and e.versao > u.versao and e.tipo = any($9::text[])
			and isfinite(e.ocorrido_em) and not (` + query.InScope + `)
		offset 0) e
	order by e.pedido_id, e.versao`

// followedSQL finds the keys whose row has had the version of an archived event to which no apply of the handler $3
// has moved it. Only that shows a consumer which writes versions: any other row may hold events beyond its version.
const followedSQL = `
	select u.pedido_id, true from unnest($1::text[], $2::bigint[]) u(pedido_id, versao)
	where exists (
		with written as materialized (
			select d.antes_versao, d.depois_versao, apply.revertido_em from reprocessamento apply, lateral (
				select * from reprocessamento_diff where execucao_id = apply.id and pedido_id = u.pedido_id offset 0) d
			where apply.manipulador = $3 and apply.modo = 'aplicar')
		select from (
			select u.versao union select antes_versao from written
			except select depois_versao from written
			where antes_versao is distinct from depois_versao and revertido_em is null) had
		where exists (select from evento_arquivado where pedido_id = u.pedido_id and versao = had.versao offset 0))`

// unsentSQL finds the positions of those effects, by event, kind and part, that the ledger lacks.
const unsentSQL = `
	select distinct posicao, true
	from unnest($1::bigint[], $2::text[], $3::text[], $4::text[]) u(posicao, evento, tipo, parte)
	where not exists (select from efeito_aplicado where chave = efeito_chave(evento, tipo, parte) offset 0)`

// scopedThread is the fold of a key, with the version of its last event in scope.
type scopedThread struct {
	*projection.Thread
	lastInScope int64
}

// stopBeforeConsumer ends each thread before the first event after its scope whose effects a consumer still owes. It
// returns the keys that have such an event before their last one in scope, with the reason for leaving them.
func (t *turn) stopBeforeConsumer(ctx context.Context, tx pgx.Tx, threads []scopedThread) (
	map[string]message.Message, error,
) {
	r := t.target
	if !replay.Sends(r.Rules) {
		return nil, nil
	}
	byKey := make(map[string]scopedThread, len(threads))
	for _, thread := range threads {
		byKey[thread.Order] = thread
	}
	unreached, err := t.findUnreached(ctx, tx, byKey)
	if err != nil {
		return nil, fmt.Errorf("events that the consumer has not reached: %w", err)
	}
	overtaking := map[string]message.Message{}
	for page := range slices.Chunk(unreached, unreachedPage) {
		var positions []int64
		for _, e := range page {
			if e.Version < byKey[e.Order].Until {
				positions = append(positions, e.Position)
			}
		}
		owing, err := t.findOwing(ctx, tx, positions, byKey)
		if err != nil {
			return nil, fmt.Errorf("effects that the consumer owes: %w", err)
		}
		for _, e := range owing {
			if thread := byKey[e.Order]; e.Version > thread.lastInScope {
				thread.Until = min(thread.Until, e.Version-1)
			} else if overtaking[e.Order].IsZero() {
				overtaking[e.Order] = message.WouldOvertake(e.ID, e.Position)
			}
		}
	}
	return overtaking, nil
}

// findUnreached returns the events outside the scope that a team's own consumer may still come to, by key and version.
func (t *turn) findUnreached(ctx context.Context, tx pgx.Tx, byKey map[string]scopedThread) (
	[]projection.Event, error,
) {
	r := t.target
	excuse, err := lag.Read(ctx, tx, r.Handler.Name(), 0, "")
	if isOwnConsumer := excuse.SkipsHistory; err != nil || isOwnConsumer {
		return nil, err
	}
	var keys []string
	for key := range byKey {
		if r.Table.CheckKey(key) == nil {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	rowVersions, err := readVersions(ctx, tx, r.Table, keys)
	if err != nil {
		return nil, err
	}
	first, last := query.Bounds(r.Scope)
	unreached, err := db.Collect(ctx, tx, pgx.RowToStructByNameLax[projection.Event], unreachedSQL,
		append(query.ScopeArgs(r.Scope, first, last), keys, versionsOf(keys, rowVersions), r.Events.Types)...)
	if err != nil || len(unreached) == 0 {
		return nil, err
	}
	var behind []string
	for _, e := range unreached {
		behind = append(behind, e.Order)
	}
	behind = slices.Compact(behind)
	followed, err := db.Pairs[string, bool](ctx, tx, followedSQL, behind, versionsOf(behind, rowVersions),
		r.Handler.Name())
	return slices.DeleteFunc(unreached, func(e projection.Event) bool {
		// A missing row shows no consumer, so only its recent events are spared, and it is never left.
		_, hasRow := rowVersions[e.Order]
		isLagOfNewKey := !hasRow && e.Version > byKey[e.Order].lastInScope && excuse.Covers(e.Position, e.At, false)
		return !followed[e.Order] && !isLagOfNewKey
	}), err
}

// versionsOf returns the versions of the keys' rows. That of a missing row is before all events.
func versionsOf(keys []string, rowVersions map[string]int64) []int64 {
	versions := make([]int64, len(keys))
	for i, key := range keys {
		version, hasRow := rowVersions[key]
		if versions[i] = version; !hasRow {
			versions[i] = math.MinInt64
		}
	}
	return versions
}

// findOwing returns the events at some positions that want an effect which the ledger lacks.
func (t *turn) findOwing(ctx context.Context, tx pgx.Tx, positions []int64, byKey map[string]scopedThread) (
	[]projection.Event, error,
) {
	r := t.target
	events, err := t.wantedAt(ctx, tx, r, positions, true)
	if err != nil {
		return nil, err
	}
	var wantedAt []int64
	var ids, kinds, parts []string
	for _, e := range events {
		for _, effect := range e.Effects {
			rule := r.Rules[effect.Kind]
			isSuperseded := rule.When == replay.WhenWritten && e.Version < byKey[e.Order].lastInScope
			if rule.Mode == replay.ModeApply && !isSuperseded {
				wantedAt, ids = append(wantedAt, e.Position), append(ids, e.ID)
				kinds, parts = append(kinds, replay.StoredKind(r.Rules, effect.Kind)), append(parts, effect.Part)
			}
		}
	}
	unsent, err := db.Pairs[int64, bool](ctx, tx, unsentSQL, wantedAt, ids, kinds, parts)
	return slices.DeleteFunc(events, func(e projection.Event) bool { return !unsent[e.Position] }), err
}
