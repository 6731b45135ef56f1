package write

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
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/lag"
	"reprise.dev/reprise/batch/record/scopesql"
)

// A team's own consumer of a fold computes the effects of an event from the row before it. Once a replay has moved the
// row past that event, the consumer skips it, and the replay sends only the effects of its scope. So a fold ends before
// the first such event after its scope. If one lies before an event in scope, an apply leaves the key. Reprise's own
// consumer folds a key again, and needs neither.
//
// An approved apply sends less than its scope wants: nothing for an event that came after its simulation, and no kind
// that it leaves out. Its approver was warned of the events that the simulation had seen, so only a later event makes
// it leave a key.

// unreachedPage is the number of events whose effects are computed at a time.
const unreachedPage = 2048

// unreachedSQL finds the events outside a scope that the rows of some keys have not reached. Unless @simulation is
// empty, it also finds the events in scope that came after that simulation.
var unreachedSQL = `
	select event.posicao as position, event.pedido_id as order, event.versao as version, event.ocorrido_em as at,
		event.is_in_scope,
		team_row.versao <> @no_version::bigint as has_row
	from unnest(@keys::text[], @row_versions::bigint[]) team_row(pedido_id, versao), lateral (
		select *, (` + scopesql.HasEvent + `) as is_in_scope from evento_arquivado event
		where event.pedido_id = team_row.pedido_id and event.versao > team_row.versao
			and event.tipo = any(@types::text[])
			and isfinite(event.ocorrido_em)
		offset 0) event
	where not event.is_in_scope or event.posicao >= @first_unshown::bigint or @simulation::text <> '' and not exists (
		select from reprocessamento_diff
		where execucao_id = @simulation and pedido_id = event.pedido_id and depois_versao >= event.versao offset 0)
	order by event.pedido_id, event.versao`

// unreachedEvent is a row of [unreachedSQL].
type unreachedEvent struct {
	Position, Version int64
	Order             string
	At                time.Time
	IsInScope, HasRow bool
}

// simulatedSQL returns the simulation from which the replay $1 was approved.
const simulatedSQL = `
	select id, politica as rules, upper(faixa) as first_unshown from reprocessamento
	where id = (select simulacao_id from reprocessamento where id = $1)`

// simulatedRules are the rules of a replay before an approval left kinds out. The consumer sends those kinds too.
type simulatedRules struct {
	// ID names the simulation. It is empty if no kind is left out.
	ID    string
	Rules map[string]record.Rule
	// FirstUnshown is the position after the simulation's last event. It is nil without a simulation.
	FirstUnshown *int64
}

func readSimulatedRules(ctx context.Context, tx pgx.Tx, target *Target) (simulatedRules, error) {
	simulated, err := db.One[simulatedRules](ctx, tx, simulatedSQL, target.Execution)
	if err != nil && !db.IsNoRows(err) {
		return simulated, fmt.Errorf("rules of the simulation: %w", err)
	}
	for kind, rule := range simulated.Rules {
		if rule.Mode != target.Rules[kind].Mode {
			return simulated, nil
		}
	}
	return simulatedRules{Rules: target.Rules, FirstUnshown: simulated.FirstUnshown}, nil
}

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
func (t *writerTurn) stopBeforeConsumer(ctx context.Context, tx pgx.Tx, threads []scopedThread) (
	map[string]message.Message, error,
) {
	simulated, err := readSimulatedRules(ctx, tx, t.target)
	if err != nil {
		return nil, err
	}
	if !record.Sends(simulated.Rules) {
		return nil, t.stopRotationAtRows(ctx, tx, threads)
	}
	byKey := make(map[string]scopedThread, len(threads))
	for _, thread := range threads {
		byKey[thread.Order] = thread
	}
	unreached, err := t.findUnreached(ctx, tx, byKey, simulated)
	if err != nil {
		return nil, fmt.Errorf("events that the consumer has not reached: %w", err)
	}
	overtaking := map[string]message.Message{}
	for page := range slices.Chunk(unreached, unreachedPage) {
		toFold := slices.DeleteFunc(page, func(e unreachedEvent) bool { return e.Version >= byKey[e.Order].Until })
		owing, err := t.findOwing(ctx, tx, toFold, byKey, simulated)
		if err != nil {
			return nil, fmt.Errorf("effects that the consumer owes: %w", err)
		}
		for _, event := range owing {
			if thread := byKey[event.Order]; event.Version > thread.lastInScope {
				thread.Until = min(thread.Until, event.Version-1)
			} else if overtaking[event.Order].IsZero() {
				overtaking[event.Order] = message.WouldOvertake(event.ID, event.Position)
			}
		}
	}
	return overtaking, nil
}

// findUnreached returns the events of [unreachedSQL] that a team's own consumer may still come to.
func (t *writerTurn) findUnreached(ctx context.Context, tx pgx.Tx, byKey map[string]scopedThread,
	simulated simulatedRules,
) ([]unreachedEvent, error) {
	target := t.target
	excuse, err := lag.Read(ctx, tx, target.Handler.Name(), 0, "")
	if isOwnConsumer := excuse.SkipsHistory; err != nil || isOwnConsumer {
		return nil, err
	}
	keys := slices.DeleteFunc(slices.Sorted(maps.Keys(byKey)), func(key string) bool {
		return target.Table.CheckKey(key) != nil
	})
	rowVersions, err := readVersions(ctx, tx, target.Table, keys)
	if err != nil {
		return nil, err
	}
	args := scopesql.Args(target.Scope, pgx.StrictNamedArgs{
		"keys": keys, "row_versions": versionsOf(keys, rowVersions), "types": target.Events.Types,
		"simulation": simulated.ID, "first_unshown": simulated.FirstUnshown, "no_version": int64(math.MinInt64),
	})
	unreached, err := db.Collect(ctx, tx, pgx.RowToStructByName[unreachedEvent], unreachedSQL, args)
	if err != nil || len(unreached) == 0 {
		return nil, err
	}
	var behind []string
	for _, e := range unreached {
		behind = append(behind, e.Order)
	}
	var kinds []string
	for kind := range target.Rules {
		kinds = append(kinds, record.StoredKind(target.Rules, kind))
	}
	followed, err := t.rows.Find(ctx, tx, slices.Compact(behind), kinds)
	return slices.DeleteFunc(unreached, func(event unreachedEvent) bool {
		// A missing row shows no consumer, so only its recent events are spared, and none from before the scope.
		precedesScope := !event.IsInScope && event.Version < byKey[event.Order].lastInScope
		isLagOfNewKey := !event.HasRow && !precedesScope && excuse.Covers(event.Position, event.At, false)
		return !followed[event.Order] && !isLagOfNewKey
	}), err
}

// versionsOf returns the versions of the keys' rows. That of a missing row is before all events.
func versionsOf(keys []string, rowVersions map[string]int64) []int64 {
	versions := make([]int64, len(keys))
	for i, key := range keys {
		version, hasRow := rowVersions[key]
		versions[i] = version
		if !hasRow {
			versions[i] = math.MinInt64
		}
	}
	return versions
}

// findOwing returns those events that want an effect which the ledger lacks, and which the replay will not send.
func (t *writerTurn) findOwing(ctx context.Context, tx pgx.Tx, unreached []unreachedEvent,
	byKey map[string]scopedThread,
	simulated simulatedRules,
) ([]projection.Event, error) {
	target := t.target
	var positions []int64
	facts := map[int64]unreachedEvent{}
	for _, e := range unreached {
		positions = append(positions, e.Position)
		facts[e.Position] = e
	}
	events, err := t.wantedAt(ctx, tx, target, positions, true)
	if err != nil {
		return nil, err
	}
	// A row may be missing because the consumer has deleted it, and is about to send that event's effects. A fold that
	// ended earlier would bring the row back. One that ends with the deletion leaves nothing in the consumer's way.
	deletedAt := map[string]int64{}
	for _, e := range events {
		if e.Delete && !facts[e.Position].HasRow {
			deletedAt[e.Order] = max(deletedAt[e.Order], e.Version)
		}
	}
	events = slices.DeleteFunc(events, func(e projection.Event) bool {
		version, isDeleted := deletedAt[e.Order]
		return isDeleted && e.Version <= version
	})
	var wantedAt []int64
	var ids, kinds, parts []string
	for _, event := range events {
		for _, effect := range event.Effects {
			rule := simulated.Rules[effect.Kind]
			isShown := simulated.FirstUnshown == nil || event.Position < *simulated.FirstUnshown
			isSentByReplay := facts[event.Position].IsInScope && isShown &&
				target.Rules[effect.Kind].Mode == record.ModeApply
			isSuperseded := rule.When == record.WhenWritten && event.Version < byKey[event.Order].lastInScope
			if rule.Mode == record.ModeApply && !isSuperseded && !isSentByReplay {
				wantedAt = append(wantedAt, event.Position)
				ids = append(ids, event.ID)
				kinds = append(kinds, record.StoredKind(target.Rules, effect.Kind))
				parts = append(parts, effect.Part)
			}
		}
	}
	unsent, err := db.Pairs[int64, bool](ctx, tx, unsentSQL, wantedAt, ids, kinds, parts)
	return slices.DeleteFunc(events, func(e projection.Event) bool { return !unsent[e.Position] }), err
}
