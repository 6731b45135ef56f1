// Package kept counts the faults of a check that a person has declared right.
package kept

// FaultsSQL is a subquery with the columns "rows" and "effects". It needs a "verdict" and its "simulation" in the
// statement. An override from after a repair or a later check has answered something else, so it does not count.
const FaultsSQL = `(
	select count(*) filter (where verdict.linhas_ignoradas ? overridden.chave or exists (
			select from reprocessamento_diff where execucao_id = simulation.id and pedido_id = overridden.chave
				and (antes, antes_estado) is distinct from (depois, depois_estado) offset 0)) as rows,
		coalesce(sum((select count(*) from reprocessamento_divergencia
			where execucao_id = simulation.id and pedido_id = overridden.chave and has_effects)), 0)::bigint as effects
	from (
		select chave, bool_or(efeitos <> '{}') as has_effects
		from excecao decision join excecao_valor on excecao = decision.numero
		where decision.manipulador = simulation.manipulador and decision.vigente_em > simulation.criado_em
			and decision.suspensa_em is null
			and (verdict.estado = 'reconhecida' or decision.vigente_em <= verdict.fechada_em)
		group by chave) overridden)`
