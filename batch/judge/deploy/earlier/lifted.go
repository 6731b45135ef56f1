package earlier

import "reprise.dev/reprise/batch/handler/state"

// Whoever lifts an override says that its values are wrong, and the next pass repeats the checks that then report them.
// If a deploy comes first, those checks run the new code, and cannot tell these values from the deploy's doing.

// liftedValuesSQL reads the members that still have the values of a lifted override, each with one of its keys. The
// template's value is the handler's state table, or nil.
var liftedValuesSQL = state.ParseSQL(`
	select 'override-' || lifted.numero as where, member.kind, member.name, min(kept.chave) as key, true as was_lifted
	from excecao lifted
	-- These are the days that the earlier code has checked in full since the lift. A verdict outlasts its simulation,
	-- but its handler and its exact times are then unknown.
	cross join lateral (
		select array_agg(tstzrange(verdict.dia, coalesce(simulation.janela_ate, verdict.dia + interval '1 day')))
			as days
		from verificacao verdict
		left join reprocessamento simulation on simulation.id = verdict.execucao_id and verdict.removida_em is null
		where coalesce(simulation.manipulador, @handler) = @handler and not verdict.restante ? 'Unfinished'
			and coalesce(simulation.planejado_em, verdict.julgada_em) > lifted.suspensa_em
			and coalesce(simulation.terminado_em, verdict.julgada_em) < @deployed_at) checked
	-- These are the applies that have run between the lift and the deploy.
	cross join lateral (
		select array_agg(id) as ids from reprocessamento
		where manipulador = @handler and modo = 'aplicar' and revertido_em is null
			and planejado_em > lifted.suspensa_em and terminado_em < @deployed_at) repairs
	cross join lateral (select * from excecao_valor where excecao = lifted.numero and efeitos is not null offset 0) kept
	cross join lateral (
		select '' as kind, key as name, value, null as effect from jsonb_each(nullif(kept.valores, 'null'))
		union all
		select split_part(substring(told.key from '[^:]*$'), '~', 1), name, null, told.key
		from jsonb_each(kept.efeitos) told, jsonb_array_elements_text(told.value) name) member
	where lifted.manipulador = @handler and lifted.suspensa_em > lifted.vigente_em
		-- None of those checks has compared the row or the message. If one has, its verdict answers for the value.
		and not exists (
			select from evento_arquivado event
			where event.pedido_id = kept.chave and event.ocorrido_em <@ any(checked.days)
				and case when member.effect is null then event.versao >= kept.versao
					else event.id = substring(member.effect from '^(.*):') end
			offset 0)
		-- The earlier code has not repaired the row or corrected the message since.
		and not exists (
			select from reprocessamento_diff
			where member.effect is null and execucao_id = any(repairs.ids) and pedido_id = kept.chave
			union all
			select from reprocessamento_divergencia corrected
			join efeito_aplicado entry on entry.chave = corrected.correcao
			where corrected.execucao_id = any(repairs.ids) and corrected.chave = member.effect
				and entry.desfecho in ('aplicado', 'confirmado'))
		-- No later decision keeps the member.
		and not exists (
			select from excecao_valor again join excecao decision on decision.numero = again.excecao
			where again.chave = kept.chave and decision.manipulador = @handler
				and decision.vigente_em > lifted.vigente_em and decision.suspensa_em is null
				and case when member.effect is null then again.valores
					else coalesce(again.efeitos->member.effect, decision.membros->member.kind) end ? member.name)
	{{- if .}}
		-- The row still has the value, or a fold may have built on it.
		and (member.effect is not null or exists (
			select from {{.Name}} stored
			where {{.MatchEvent "stored" "kept.chave"}} and (({{.ImageStored "stored"}})->member.name = member.value
				{{- if .Folds}} or stored.{{.Version}} > kept.versao{{end}})
			offset 0))
	{{- end}}
	group by lifted.numero, member.kind, member.name
	order by lifted.numero`, nil)
