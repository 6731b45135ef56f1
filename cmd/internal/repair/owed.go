package repair

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/scopesql"
)

// Keys counts some effects, and names the first twenty.
type Keys struct {
	Count int64
	First []string
}

// Add counts one more effect, and keeps its key if it is among the first twenty.
func (k *Keys) Add(key string) {
	const mostNamed = 20
	if k.Count < mostNamed {
		k.First = append(k.First, key)
	}
	k.Count++
}

// asKeysSQL sums up the column "chave" of the relation "found" as [Keys].
const asKeysSQL = `
	select count(distinct chave) as count, coalesce((array_agg(distinct chave))[1:20], '{}') as first from found`

// owedSQL finds the open debts in a scope that belong to a handler, or are of some kinds. It leaves out those
// that the failures of the last replay name already.
var owedSQL = `
	with found as (
		select debt.chave from efeito_dividas() debt
		join reprocessamento apply on apply.id = debt.execucao_id
		cross join lateral (select * from evento_arquivado where posicao = debt.posicao offset 0) event
		where debt.causa <> 'excluido' and (apply.manipulador = @handler or debt.tipo_efeito = any(@kinds::text[]))
			and not exists (select from reprocessamento_falha where execucao_id = @last and posicao = debt.posicao)
			and` + scopesql.HasEvent + `)` + asKeysSQL

// Owed returns the approved effects in the scope of a replay that no run is going to send.
func Owed(ctx context.Context, q db.Querier, last record.Replay) (Keys, error) {
	var kinds []string
	if last.Summary != nil {
		kinds = slices.Collect(maps.Keys(last.Summary.Effects))
	}
	return db.One[Keys](ctx, q, owedSQL,
		scopesql.Args(last.Scope, pgx.StrictNamedArgs{"handler": last.Handler, "kinds": kinds, "last": last.ID}))
}

// unsettledSQL finds the effects in a scope that an apply of a handler has begun, and that have an open outcome. The
// outcomes are searched apart, because each has an index.
var unsettledSQL = `
	with found as (
		select entry.chave from (
			select * from efeito_aplicado where @outcome = 'free' and estado = 'reservado' and livre
			union all
			select * from efeito_aplicado where @outcome = 'uncertain' and estado = 'incerto'
			union all
			select * from efeito_aplicado
			where @outcome = 'refused' and desfecho = 'recusado' and motivo is distinct from 'retirado') entry
		cross join lateral (select * from evento_arquivado where id = entry.evento_id offset 0) event
		where (exists (select from reprocessamento where id = entry.execucao_id and manipulador = @handler)
				-- An effect that failed later may be from a seed or from the live consumer.
				or entry.tipo_efeito = any(@kinds::text[]) and exists (
					select from efeito_ocorrencia where chave = entry.chave and tipo = 'falhou-depois'))
			and` + scopesql.HasEvent + `)` + asKeysSQL

// OpenOutcome is a way in which an effect is not settled.
type OpenOutcome string

// The open outcomes. A free effect was given back, or released by a reviewer.
const (
	Free      OpenOutcome = "free"
	Uncertain OpenOutcome = "uncertain"
	Refused   OpenOutcome = "refused"
)

// Unsettled returns the effects of earlier applies in the scope of a replay that have an open outcome. It does not ask
// whether the handler still returns them.
func Unsettled(ctx context.Context, q db.Querier, last record.Replay, outcome OpenOutcome) (Keys, error) {
	return db.One[Keys](ctx, q, unsettledSQL, scopesql.Args(last.Scope, pgx.StrictNamedArgs{
		"handler": last.Handler, "outcome": string(outcome), "kinds": slices.Collect(maps.Keys(last.Rules)),
	}))
}

// droppedSQL defines "found" as the unsent effects of the earlier plan that the newer one lacks.
const droppedSQL = `
	with found as (
		select named.chave, lost.* from (
			select effect.posicao, list.tipo_efeito, coalesce(effect.parte, '') as parte
			from reprocessamento_efeito list, unnest(list.posicoes, list.partes) effect(posicao, parte)
			where list.execucao_id = @newer or (list.execucao_id = @earlier and list.destino = 'applied')
			group by 1, 2, 3 having bool_and(list.execucao_id = @earlier)) lost
		cross join lateral (select * from evento_arquivado where posicao = lost.posicao offset 0) event
		cross join lateral (select efeito_chave(event.id, lost.tipo_efeito, lost.parte) as chave) named
		where event.payload <> expurgo_marca()
			and (event.pedido_id = any(@left_out_keys::text[])
				or lost.tipo_efeito = any(@left_out_kinds::text[])) is not true
			and not exists (select from efeito_aplicado where chave = named.chave offset 0)
			and not exists (select from reprocessamento_falha where execucao_id = @newer and posicao = lost.posicao))`

func droppedArgs(earlier, newer string, leftOut record.Exclusion) pgx.StrictNamedArgs {
	return pgx.StrictNamedArgs{
		"earlier": earlier, "newer": newer, "left_out_keys": leftOut.Orders, "left_out_kinds": leftOut.Kinds,
	}
}

// Dropped returns the effects that an earlier plan had, that have not left, and that a newer plan lacks.
func Dropped(ctx context.Context, q db.Querier, earlier, newer string, leftOut record.Exclusion) (Keys, error) {
	dropped, err := db.One[Keys](ctx, q, droppedSQL+asKeysSQL, droppedArgs(earlier, newer, leftOut))
	if err != nil {
		return dropped, fmt.Errorf("compare the plans %s and %s: %w", earlier, newer, err)
	}
	return dropped, nil
}

const keepDroppedSQL = droppedSQL + `
	insert into efeito_devido (execucao_id, chave, posicao, tipo_efeito, parte, causa)
	select @apply, chave, posicao, tipo_efeito, parte, 'sumiu' from found
	on conflict (execucao_id, chave) do update set causa = excluded.causa`

// KeepDropped records as debts the effects that an apply had, and that the newer plan lacks. It does so only if both
// have the same query: no person has then taken the effects out, and the query may lack them only because its tables
// have changed.
func KeepDropped(ctx context.Context, tx pgx.Tx, apply, newer record.Replay, leftOut record.Exclusion) error {
	key := "handlers." + apply.Handler + ".query"
	if apply.Meaning[key] == "" || apply.Meaning[key] != newer.Meaning[key] {
		return nil
	}
	args := droppedArgs(apply.Simulation, newer.ID, leftOut)
	args["apply"] = apply.ID
	if _, err := tx.Exec(ctx, keepDroppedSQL, args); err != nil {
		return fmt.Errorf("record what %s still owes: %w", apply.ID, err)
	}
	return nil
}

// noteRestatedSQL records the applies that have run another statement than the repair has now. It also removes that
// record from an earlier apply whose statement the repair has again, unless a person has acknowledged it.
const noteRestatedSQL = `
	with found as (
		select apply, sum(effects) as effects
		from unnest(@applies::text[], @effects::bigint[]) restated(apply, effects) group by 1
	), forgotten as (
		delete from reprocessamento_comando
		where nota is null and execucao_id not in (select apply from found)
			and execucao_id in (select id from reprocessamento where starts_with(simulacao_id, @prefix)))
	insert into reprocessamento_comando (execucao_id, efeitos) select * from found on conflict do nothing`

// NoteRestated records for the status which applies have run another statement than the repair has now.
func NoteRestated(ctx context.Context, tx pgx.Tx, name string, found []record.Restated) error {
	var applies []string
	var effects []int64
	for _, restated := range found {
		applies = append(applies, restated.Apply)
		effects = append(effects, restated.Effects)
	}
	_, err := tx.Exec(ctx, noteRestatedSQL, pgx.StrictNamedArgs{"applies": applies, "effects": effects, "prefix": name + "-"})
	if err != nil {
		return fmt.Errorf("record the effects of other statements: %w", err)
	}
	return nil
}
