package forestalled

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
)

// This file asks the other way round: whether a repair's step may repeat what a handler has sent. A step and an effect
// that share an address or id may be the same message, unless both show that they are about different keys.

// sentEffectsSQL looks at the newest effects only, because a plan waits for it. A repair often tells the same
// customers something new. So a live consumer's effect counts only if it has caught up: it has left since the repair's
// first plan, for an event from before that.
//
// The marks of an effect are its addresses and ids. Its key_members are those of its content that have its key.
const sentEffectsSQL = `
	sent as materialized (
		select effect.execucao_id, found.marks, found.mentions, event.tipo as event_type,
			(select valor from reparo_valores(to_jsonb(event.pedido_id))) as key_digest,
			array(
				select key
				from jsonb_each_text(case when jsonb_typeof(effect.conteudo) = 'object' then effect.conteudo end)
				where value = event.pedido_id and lower(key) <> 'id') as key_members
		from efeito_destino kind
		cross join lateral (
			select * from (
				select execucao_id, evento_id, atualizado_em, conteudo from efeito_aplicado
				where starts_with(estado, 'concluido') and tipo_efeito = kind.tipo_efeito and expurgo = ''
					and atualizado_em > now() - interval '30 days' and desfecho in ('aplicado', 'confirmado')
				order by atualizado_em desc limit 100000) newest
			where exists (select from reprocessamento where id = execucao_id offset 0) or exists (
				select from reparo where nome = split_part(@step, '.', 1) and newest.atualizado_em > reparo.criado_em
					and not exists (
						select from evento_arquivado where id = evento_id and ocorrido_em > reparo.criado_em))
			limit 20000) effect
		cross join lateral (
			select array_agg(valor) as mentions,
				array_agg(valor) filter (where not palavra and valor <> all(coalesce(kind.comuns, '{}'))) as marks
			from reparo_valores(effect.conteudo)) found
		left join lateral (
			select tipo, pedido_id from evento_arquivado where id = effect.evento_id limit 1) event on true
		where kind.destino = any(@destinations::text[]))`

// sharingStepsSQL selects the unsent steps that have a mark of some effect, and the keys of the archive that they name.
const sharingStepsSQL = `
	mark as materialized (
		select unnest(marks) as digest, event_type, key_members, max(execucao_id) as execucao_id
		from sent group by 1, 2, 3
	), planned as materialized (
		select step.posicao, nullif(step.conteudo, '')::jsonb as content,
			array(select valor from reparo_valores(nullif(step.conteudo, '')::jsonb)) as digests
		from reprocessamento_efeito list
		cross join unnest(list.posicoes, list.conteudos) step(posicao, conteudo)
		where list.execucao_id = @plan and list.tipo_efeito = @step and list.destino = 'applied'
			and exists (select from mark) and not exists (
				select from evento_arquivado event, efeito_aplicado entry
				where event.posicao = step.posicao and entry.chave = event.id || ':' || @step
					and entry.estado <> 'reservado'
				offset 0)
	), planned_value as materialized (
		select posicao, digests, unnest(digests) as digest from planned
	), shared as materialized (
		select posicao, mark.* from planned_value join mark using (digest)
	), named_key as materialized (
		select posicao, digests, member.key as member, member.value ~ '^[0-9]+$' as is_number, event.types,
			(select valor from reparo_valores(to_jsonb(member.value))) as digest
		from planned, jsonb_each_text(case when jsonb_typeof(content) = 'object' then content end) member,
			lateral (
				select array_agg(distinct tipo) as types from evento_arquivado where pedido_id = member.value) event
		where posicao in (select posicao from shared) and event.types is not null)`

// sentByReplaysSQL joins steps to single effects only by keys, because thousands of both may have one mark.
const sentByReplaysSQL = `
	with ` + sentEffectsSQL + `, ` + sharingStepsSQL + `, repeating as (
		-- The step names no key of the effect's sort. A number may be the id of anything, unless the effect has its own
		-- key under the same name.
		select posicao, execucao_id from shared
		where not exists (
			select from named_key
			where named_key.posicao = shared.posicao and shared.event_type = any(types) and digest is not null
				and (not is_number or member = any(shared.key_members)))
		union all
		-- The step names the effect's key.
		select posicao, execucao_id from planned_value join sent on key_digest = digest where marks && digests
		union all
		-- The effect's key has no digest, as a date has none, so nothing shows that the step does not name it.
		select posicao, execucao_id from planned_value
		join (
			select distinct unnest(marks) as digest, execucao_id from sent where key_digest is null
		) keyless using (digest)
		union all
		-- The effect names the step's key.
		select posicao, execucao_id from named_key
		join (select unnest(mentions) as digest, marks, execucao_id from sent) mention using (digest)
		where marks && digests)
	select count(distinct posicao), coalesce(max(execucao_id), '') from repeating`

// SentByReplays counts the unsent steps of a plan that share an address or id with an effect that a replay has sent to
// one of some destinations, and that may be about the same key. It also names such a replay.
func SentByReplays(ctx context.Context, pool *pgxpool.Pool, plan, step string, destinations []string) (
	count int64, apply string, err error,
) {
	err = db.LongTx(ctx, pool, func(tx pgx.Tx) error {
		_, err := tx.Exec(ctx, `select efeito_destino_amostra(tipo_efeito, '{}', '{}') from efeito_destino
			where destino = any($1::text[]) and comuns is null`, destinations)
		if err != nil {
			return err
		}
		args := pgx.StrictNamedArgs{"plan": plan, "step": step, "destinations": destinations}
		return tx.QueryRow(ctx, sentByReplaysSQL, args).Scan(&count, &apply)
	})
	if err != nil {
		return 0, "", fmt.Errorf("compare step %s with what replays have sent: %w", step, err)
	}
	return count, apply, nil
}
