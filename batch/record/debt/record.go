package debt

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
)

// listedSQL defines "listed" as the effects in the lists of an apply and of its simulation. The two lists are grouped
// instead of joined, because the planner has no statistics for them.
const listedSQL = `
	with listed as (
		select effect.posicao, list.tipo_efeito, coalesce(effect.parte, '') as parte,
			bool_or(list.execucao_id = @simulation) as is_approved,
			min(list.destino) filter (where list.execucao_id = @apply) as outcome
		from reprocessamento_efeito list, unnest(list.posicoes, list.partes) effect(posicao, parte)
		where list.execucao_id = @apply or (list.execucao_id = @simulation and list.destino = 'applied')
		group by 1, 2, 3)`

// isUnmetSQL is the condition that the simulation has listed an effect as to be sent, and that the apply has neither
// sent it nor found it in the ledger.
const isUnmetSQL = `is_approved and (outcome in ('applied', 'registered', 'refused', 'uncertain')) is not true`

// hasUnmetSQL spares the usual apply the rest of [recordSQL]. Equal counters would not do, because an apply may send
// an effect that its simulation found done, and that a reviewer has released since.
const hasUnmetSQL = listedSQL + `select exists (select from listed where ` + isUnmetSQL + `)`

// recordSQL records the unmet effects that are owed, and counts all of them by what became of them.
const recordSQL = listedSQL + `,
	marked as (
		select *, bool_or(outcome in ('applied', 'uncertain')) over of_event is true as was_met,
			bool_or(outcome in ('applied', 'registered') and tipo_efeito = any(@if_written::text[])) over of_event
				is true as was_written,
			@corrected::jsonb ->> tipo_efeito as corrected_kind,
			array_agg(tipo_efeito) filter (where outcome = 'superseded') over of_event as superseded_kinds,
			tipo_efeito <> all(@sent_kinds::text[]) or posicao in (
				select posicao from evento_arquivado where pedido_id = any(@left_out::text[])) as is_left_out
		from listed window of_event as (partition by posicao)
	), unmet as (
		select marked.*, named.chave, event.id as event_id, event.pedido_id, entry.estado, entry.desfecho,
			(event.payload = expurgo_marca() and event.metadados_origem ? 'apagado') is true as is_erased,
			event.posicao < 0 and event.payload::text = '{}' as is_emptied,
			was_met or bool_or(entry.execucao_id = @apply and entry.desfecho in ('aplicado', 'confirmado'))
				over of_event is true as is_begun,
			was_written or bool_or(entry.desfecho in ('aplicado', 'confirmado') and marked.tipo_efeito = any(@if_written))
				over of_event is true as has_passed_if_written
		from marked
		cross join lateral (select * from evento_arquivado where posicao = marked.posicao offset 0) event
		cross join lateral (select case when parte = '' then event.id || ':' || marked.tipo_efeito
			else efeito_chave(event.id, marked.tipo_efeito, parte) end as chave) named
		left join lateral (select * from efeito_aplicado where chave = named.chave offset 0) entry on true
		where ` + isUnmetSQL + `
			and (@has_ended::boolean or was_met or is_left_out
				-- The consumer of a fold skips an event that the apply has moved its row past.
				or @folds::boolean and exists (
					select from reprocessamento_diff where execucao_id = @apply and pedido_id = event.pedido_id
						and depois_versao >= event.versao and (antes_versao >= event.versao) is not true offset 0))
			-- What an approval leaves out matters only to a repair.
			and (not is_left_out or exists (select from reparo_plano where simulacao_id = @simulation))
		window of_event as (partition by marked.posicao)
	), judged as (
		select *, case
			when desfecho = 'descartado' then 'discarded'
			when estado <> 'reservado' then 'in the ledger'
			when is_erased then 'erased'
			when is_left_out then @left_out_cause::text
			when outcome = 'superseded' and (tipo_efeito = any(@if_written::text[])
				or (tipo_efeito = any(@after_if_written::text[]) and not has_passed_if_written)) then 'superseded'
			-- The application has deleted the row, and that is the end of an event unless the apply has begun it. A
			-- correction is then not listed at all, but the effect that it would correct is.
			when not is_begun and (outcome = 'superseded' or corrected_kind = any(superseded_kinds)) then 'superseded'
			-- A repair's plan has emptied the row, which has left its query after a refusal.
			when not is_begun and is_emptied then 'superseded'
			-- An override says that a row is right. It gives up only the corrections of the messages that it keeps.
			when corrected_kind is not null and exists (
				select from excecao_valor kept join excecao decision on decision.numero = kept.excecao
				where kept.chave = unmet.pedido_id and decision.manipulador = @handler and decision.suspensa_em is null
					and decision.vigente_em > (select iniciado_em from reprocessamento where id = @simulation)
					and exists (select from jsonb_object_keys(nullif(kept.efeitos, 'null')) kept_effect
						where starts_with(kept_effect || '~', unmet.event_id || ':' || corrected_kind || '~')))
				then 'discarded'
			when (select (tipo, detalhe) = ('retirada', 'retirado-sem-anterior') from efeito_ocorrencia
				where chave = unmet.chave order by id desc limit 1) then 'discarded'
			when not @has_ended or estado = 'reservado' then @interrupted::text
			when exists (select from efeito_espera
				where execucao_id = @apply and posicao = unmet.posicao and chave = unmet.chave offset 0) then 'waiting'
			when not exists (select from reprocessamento_falha
				where execucao_id = @apply and posicao = unmet.posicao offset 0) then @vanished::text
			when is_begun then @interrupted
			else @barred::text end as fate
		from unmet
	), closed as (
		delete from efeito_devido where execucao_id = @apply and chave in (select chave from judged where fate = 'superseded')
	), recorded as (
		insert into efeito_devido as debt (execucao_id, chave, posicao, tipo_efeito, parte, causa)
		select @apply, chave, posicao, tipo_efeito, parte, fate from judged
		where fate in (@vanished, @barred, @interrupted, @left_out_cause)
		on conflict (execucao_id, chave) do update set causa = excluded.causa
		where debt.causa not in (excluded.causa, @vanished)
	)
	select count(*) filter (where fate = 'in the ledger') as sent_before, count(*) filter (where fate = 'erased') as erased,
		count(*) filter (where fate = 'superseded') as superseded, count(*) filter (where fate = 'discarded') as discarded,
		count(*) filter (where fate in (@vanished, @left_out_cause)) as owed
	from judged`

func recordUnmet(ctx context.Context, tx pgx.Tx, apply record.Replay, hasEnded bool) (record.Unmet, error) {
	kinds := kindsOf(apply.Rules)
	unmet, err := db.One[record.Unmet](ctx, tx, recordSQL, pgx.StrictNamedArgs{
		"apply": apply.ID, "simulation": apply.Simulation, "has_ended": hasEnded, "folds": apply.Folds(),
		"left_out":   apply.LeftOut,
		"sent_kinds": kinds.sent, "if_written": kinds.ifWritten, "after_if_written": kinds.afterIfWritten,
		"vanished": string(Vanished), "barred": string(Barred), "interrupted": string(Interrupted),
		"left_out_cause": string(LeftOut), "handler": apply.Handler, "corrected": db.JSON(record.Corrections(apply.Rules)),
	})
	if err != nil {
		return unmet, fmt.Errorf("record what %s owes: %w", apply.ID, err)
	}
	return unmet, nil
}

// AtEnd records the debts of an apply that has read all its events, and closes those of earlier applies that it has
// made void.
func AtEnd(ctx context.Context, tx pgx.Tx, apply record.Replay) (unmet record.Unmet, err error) {
	if apply.Mode != record.Apply || !record.Sends(apply.Rules) {
		return unmet, nil
	}
	var hasUnmet bool
	if apply.Simulation != "" {
		lists := pgx.StrictNamedArgs{"apply": apply.ID, "simulation": apply.Simulation}
		if err := tx.QueryRow(ctx, hasUnmetSQL, lists).Scan(&hasUnmet); err != nil {
			return unmet, fmt.Errorf("compare %s with its approval: %w", apply.ID, err)
		}
	}
	if hasUnmet {
		unmet, err = recordUnmet(ctx, tx, apply, true)
	}
	if err != nil {
		return unmet, err
	}
	return unmet, forgetClosed(ctx, tx, apply)
}

// AtStop records the rest of the events that an apply has begun, when it stops before its end. These debts open only if
// the apply never goes on.
func AtStop(ctx context.Context, tx pgx.Tx, apply record.Replay) error {
	if apply.Simulation == "" {
		return nil
	}
	_, err := recordUnmet(ctx, tx, apply, false)
	return err
}

// AtCancel is [AtStop] for a cancellation. A person who cancels gives up the effects whose failures were listed.
func AtCancel(ctx context.Context, tx pgx.Tx, apply record.Replay) error {
	if apply.Simulation == "" {
		return nil
	}
	const giveUpSQL = `delete from efeito_devido where execucao_id = $1 and causa = $2`
	if _, err := tx.Exec(ctx, giveUpSQL, apply.ID, string(Barred)); err != nil {
		return fmt.Errorf("give up what %s owes: %w", apply.ID, err)
	}
	return AtStop(ctx, tx, apply)
}

// forgetClosedSQL deletes debts that cannot open again, so that the table holds little more than the open ones.
const forgetClosedSQL = `
	delete from efeito_devido debt using reprocessamento debtor, reprocessamento newer
	where debtor.id = debt.execucao_id and newer.id = @apply and debtor.manipulador = newer.manipulador
		-- Only its debt keeps such an effect from counting as unwanted.
		and not (` + isPaidBySeedSQL + `) and (
		exists (select from efeito_aplicado
			where chave = debt.chave and desfecho in ('aplicado', 'confirmado', 'descartado') offset 0)
		-- This apply has found that a newer version supersedes the effect.
		or (debt.posicao, debt.tipo_efeito) in (
			select unnest(posicoes), tipo_efeito from reprocessamento_efeito
			where execucao_id = @apply and destino = 'superseded' and tipo_efeito = any(@if_written::text[]))
		-- A newer plan has gone through the event that had failed. If that plan has the effect, it owes it now.
		or (debt.causa = @barred and debtor.id <> newer.id and newer.simulacao_id is not null
			and debt.tipo_efeito = any(@sent_kinds::text[])
			-- The same query may lack the effect only because of what its tables hold at the moment.
			and (debtor.significado -> @query::text = newer.significado -> @query::text) is not true
			and exists (
				select from evento_arquivado event
				where event.posicao = debt.posicao and newer.faixa @> event.posicao
					and tstzrange(newer.janela_de, newer.janela_ate) @> event.ocorrido_em
					and (newer.tipos = '{}' or event.tipo = any(newer.tipos))
					and (newer.pedidos = '{}' or event.pedido_id = any(newer.pedidos))
					and (event.pedido_id = any(newer.pedidos_excluidos)) is not true
				offset 0)))`

func forgetClosed(ctx context.Context, tx pgx.Tx, apply record.Replay) error {
	var hasDebts bool
	err := tx.QueryRow(ctx, `select exists (select from efeito_devido)`).Scan(&hasDebts)
	if err == nil && hasDebts {
		kinds := kindsOf(apply.Rules)
		_, err = tx.Exec(ctx, forgetClosedSQL, pgx.StrictNamedArgs{
			"apply": apply.ID, "if_written": kinds.ifWritten, "sent_kinds": kinds.sent, "barred": string(Barred),
			"query": "handlers." + apply.Handler + ".query",
		})
	}
	if err != nil {
		return fmt.Errorf("close the debts that %s has settled: %w", apply.ID, err)
	}
	return nil
}
