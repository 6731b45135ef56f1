package repair

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/scopesql"
	"reprise.dev/reprise/batch/replay"
)

// The ledger knows an effect by the id of its event. So it cannot see a repeat if the same row has got another id, or
// if a query now hangs the same effect on another event.

// plannedSQL defines "planned" as the effects that a simulation would send, with their events.
const plannedSQL = `
	with planned as materialized (
		select efeito_chave(event.id, list.tipo_efeito, coalesce(effect.parte, '')) as chave, list.tipo_efeito,
			effect.conteudo, event.*
		from reprocessamento_efeito list,
			unnest(list.posicoes, list.partes, list.conteudos) effect(posicao, parte, conteudo),
			lateral (select * from evento_arquivado where posicao = effect.posicao offset 0) event
		where list.execucao_id = @simulation and list.destino = 'applied'
			and (event.pedido_id = any(@left_out::text[])) is not true)`

// plannedArgs returns the arguments of [plannedSQL], and the types of event that a handler takes.
func plannedArgs(plan record.ApprovalPreview, h replay.Handler) pgx.StrictNamedArgs {
	return pgx.StrictNamedArgs{"simulation": plan.Simulation.ID, "left_out": plan.LeftOut.Orders, "types": h.Types()}
}

// sameRowSQL finds the planned effects whose kind has left for the same row under another event. Two events are taken
// for one row if two of three things are equal: the row's id, its time, and the effect's content. The id of a row's
// event is its type, a hyphen, and the row's id.
const sameRowSQL = plannedSQL + `, earlier as materialized (
		select entry.tipo_efeito, entry.conteudo, substr(event.id, length(event.tipo) + 2) as row_id,
			event.ocorrido_em
		from efeito_aplicado entry,
			lateral (select * from evento_arquivado where id = entry.evento_id offset 0) event
		where entry.tipo_efeito = any(array(select distinct tipo_efeito from planned))
			and event.tipo <> all(@types::text[])
			and event.id = event.pedido_id and (entry.desfecho in ('aplicado', 'confirmado') or entry.estado = 'incerto')
	), found as (
		select chave from (
			select chave, tipo_efeito, conteudo::jsonb, substr(id, length(tipo) + 2) as row_id, ocorrido_em
			from planned) row
		where (tipo_efeito, row_id, ocorrido_em) in (select tipo_efeito, row_id, ocorrido_em from earlier)
			or (tipo_efeito, row_id, conteudo) in (select tipo_efeito, row_id, conteudo from earlier)
			or (tipo_efeito, ocorrido_em, conteudo) in (select tipo_efeito, ocorrido_em, conteudo from earlier))` + asKeysSQL

// SentUnderOtherIDs returns the effects of a plan that seem to have left for the same rows of a table, when a source
// read those under another name.
func SentUnderOtherIDs(ctx context.Context, q db.Querier, plan record.ApprovalPreview, h replay.Handler) (Keys, error) {
	found, err := db.One[Keys](ctx, q, sameRowSQL, plannedArgs(plan, h))
	if err != nil {
		return found, fmt.Errorf("look for the rows of %s under other ids: %w", plan.Simulation.ID, err)
	}
	return found, nil
}

// afterPurgeSQL finds the planned effects whose kind has left for an event that is purged now. An event that occurred
// after that effect had left cannot have been a part of it.
const afterPurgeSQL = plannedSQL + `, purged as materialized (
		select entry.tipo_efeito, max(entry.criado_em) as sent_at
		from efeito_aplicado entry,
			lateral (select * from evento_arquivado where id = entry.evento_id offset 0) event
		where entry.tipo_efeito = any(array(select distinct tipo_efeito from planned))
			and event.tipo = any(@types::text[]) and event.payload = expurgo_marca()
			and exists (select from efeito_revisao where decisao = 'expurgar')
		group by 1
	), found as (
		select chave from planned join purged using (tipo_efeito) where planned.ocorrido_em <= purged.sent_at)` + asKeysSQL

// SentForPurgedEvents returns the effects of a plan that may have left already as a part of the effect of a purged
// event. That can happen only to a query that reads several events for one effect.
func SentForPurgedEvents(ctx context.Context, q db.Querier, plan record.ApprovalPreview, h replay.Handler) (
	Keys, error,
) {
	found, err := db.One[Keys](ctx, q, afterPurgeSQL, plannedArgs(plan, h))
	if err != nil {
		return found, fmt.Errorf("look for effects of purged events: %w", err)
	}
	return found, nil
}

// teamQuery is the source of a handler that is written in SQL.
type teamQuery interface {
	ReadsOtherEvents(context.Context) (bool, error)
	WithEdits(context.Context, []replay.Event) context.Context
}

func queryOf(h replay.Handler) (source teamQuery, isQuery bool) {
	if configured, isConfigured := h.(*handler.Handler); isConfigured {
		source, isQuery = configured.Source.(teamQuery)
	}
	return source, isQuery
}

// ReadsOtherEvents reports whether a handler is a query whose rows for one event depend on other events.
func ReadsOtherEvents(ctx context.Context, h replay.Handler) (bool, error) {
	if source, isQuery := queryOf(h); isQuery {
		return source.ReadsOtherEvents(ctx)
	}
	return false, nil
}

var outsideSQL = `
	select exists (select from evento_arquivado event where event.tipo = any(@types::text[]) and not (` + scopesql.HasEvent + `))`

// HasEventsOutside reports whether the archive has events of some types outside a scope.
func HasEventsOutside(ctx context.Context, q db.Querier, scope record.Scope, types []string) (has bool, err error) {
	err = q.QueryRow(ctx, outsideSQL, scopesql.Args(scope, pgx.StrictNamedArgs{"types": types})).Scan(&has)
	return has, err
}

// movedEffectsSQL finds the planned effects of kinds that have left, or may yet, for an event of the scope which the
// plan no longer has. A person may resend an open debt at any time, and no retraction follows one that was settled.
// Effects with a part and those without one are searched separately, because each sort has its own index.
var movedEffectsSQL = plannedSQL + `, owed as materialized (
		select posicao, tipo_efeito from efeito_dividas() where causa <> 'excluido'
	), lost as materialized (
		select event.posicao, kind from evento_arquivado event, unnest(@kinds::text[]) kind
		where` + scopesql.HasEvent + ` and event.payload <> expurgo_marca() and (
			(event.posicao, kind) in (select * from owed) or exists (
				select from (
					(select * from efeito_aplicado where chave = event.id || ':' || kind offset 0)
					union all
					(select * from efeito_aplicado
					where evento_id = event.id and tipo_efeito = kind
						and chave <> evento_id || ':' || tipo_efeito offset 0)) entry
				where (desfecho in ('aplicado', 'confirmado') or estado = 'incerto' or reenvio)
					and (kind <> all(@retracted_kinds::text[]) or exists (
						select from efeito_revisao where chave = entry.chave and motivo_antes = 'devido'))))
		except
		select unnest(posicoes), tipo_efeito from reprocessamento_efeito where execucao_id = @simulation
	), found as (select chave from planned where tipo_efeito in (select kind from lost))` + asKeysSQL

// MovedToOtherEvents returns the effects of a plan that may have left already, or may be owed, for another event of
// their group. An earlier effect whose kind has a retraction does not count, because the plan takes it back, unless
// that effect was a debt.
func MovedToOtherEvents(ctx context.Context, q db.Querier, plan record.Replay, leftOut record.Exclusion) (Keys, error) {
	var kinds []string
	retractedKinds := []string{}
	for kind, rule := range plan.Rules {
		isPlanned := plan.Summary != nil && plan.Summary.Effects[kind].Applied > 0
		if isPlanned && !slices.Contains(leftOut.Kinds, kind) && record.Corrections(plan.Rules)[kind] == "" {
			kinds = append(kinds, kind)
		}
		if rule.Retraction != "" {
			retractedKinds = append(retractedKinds, kind)
		}
	}
	found, err := db.One[Keys](ctx, q, movedEffectsSQL, scopesql.Args(plan.Scope, pgx.StrictNamedArgs{
		"simulation": plan.ID, "left_out": leftOut.Orders, "kinds": kinds, "retracted_kinds": retractedKinds,
	}))
	if err != nil {
		return found, fmt.Errorf("look for effects that have moved to other events: %w", err)
	}
	return found, nil
}
