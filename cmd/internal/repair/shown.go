package repair

import (
	"context"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
)

// departsSQL compares what the events want, and not what is left to send. So a seed changes nothing here, although it
// turns some effects into corrections. $1: the shown simulation; $2: the new one; $3: the kinds that correct others.
const departsSQL = `
	select exists (
		select from reprocessamento_efeito list, unnest(posicoes, partes, conteudos) effect(position, part, content)
		where execucao_id in ($1, $2) and tipo_efeito <> all($3::text[])
		group by effect.position, tipo_efeito, coalesce(part, ''), content
		having min(execucao_id) = max(execucao_id)
	) or exists (
		select pedido_id, antes, antes_estado, depois, depois_estado from reprocessamento_diff
		where execucao_id = $2 and (antes, antes_estado) is distinct from (depois, depois_estado)
		except
		select pedido_id, antes, antes_estado, depois, depois_estado from reprocessamento_diff where execucao_id = $1)`

// departsFromOtherScopeSQL finds the last plan that any repair has shown of the same events. Unless that was approved,
// it asks whether the two plans give an effect different contents.
const departsFromOtherScopeSQL = `
	with shown as (
		select other.id from reprocessamento plan
		join reprocessamento other on other.manipulador = plan.manipulador and other.faixa && plan.faixa
		join reparo_plano record on record.simulacao_id = other.id
		where plan.id = @plan order by record.mostrado_em desc limit 1
	), unapproved as (
		select id from shown where not exists (select from reprocessamento where simulacao_id = shown.id))
	select exists (select from unapproved) and exists (
		select from reprocessamento_efeito list, unnest(posicoes, partes, conteudos) effect(position, part, content)
		where execucao_id in (@plan, (select id from unapproved)) and destino = 'applied'
		group by effect.position, tipo_efeito, coalesce(part, '') having min(content) <> max(content))`

// Departs reports whether a plan goes beyond the one that was shown last: it has another configuration or other
// functions, wants other effects, or changes a row in another way. The first plan of a repair departs only from the
// contents that were shown for its events under another scope, which may be the same one in other words.
func (h History) Departs(ctx context.Context, q db.Querier, plan record.Replay, functions Functions) (
	departs bool, err error,
) {
	shown := h.Shown
	switch {
	case len(h.Record) == 0:
		err = q.QueryRow(ctx, departsFromOtherScopeSQL, pgx.StrictNamedArgs{"plan": plan.ID}).Scan(&departs)
		return departs, err
	case shown == nil:
		return true, nil // A plan that was removed cannot be compared.
	case shown.ID == plan.ID:
		return false, nil
	case len(shown.Meaning.Differences(plan.Meaning)) > 0, h.HasOtherFunctions(shown.ID, functions):
		return true, nil
	}
	corrections := slices.AppendSeq([]string{}, maps.Keys(record.Corrections(plan.Rules)))
	err = q.QueryRow(ctx, departsSQL, shown.ID, plan.ID, corrections).Scan(&departs)
	return departs, err
}

// HasOtherFunctions reports whether a function that a statement calls has changed since a plan was shown.
func (h History) HasOtherFunctions(plan string, now Functions) bool {
	return slices.ContainsFunc(h.Record, func(e Entry) bool { return e.Plan == plan && len(e.ChangedKinds(now)) > 0 })
}
