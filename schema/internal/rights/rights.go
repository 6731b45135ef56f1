// Package rights restores what the migrations have granted to everybody, and revoked. A dump that is restored with
// --no-acl has lost both: everybody may then call the functions that run with their owner's rights.
package rights

// closedFunctions are those whose file in schema/functions has a revoke. A test compares the list with the migrations.
const closedFunctions = `
	ao_vivo_esquece, efeito_aplicado_pedido, efeito_aplicado_portao, efeito_aplicado_tardia, efeito_consulta,
	efeito_continuidade_vista, efeito_decide, efeito_desfaz, efeito_detido,
	efeito_duvida_anota, efeito_duvida_aprovados,
	efeito_duvida_delimita, efeito_falha_listada, efeito_interrompe,
	efeito_libera, efeito_para, efeito_recibo, efeito_recupera, efeito_recusa, efeito_retira,
	efeito_revisao_acrescenta, efeito_revisao_espera, efeito_seguido,
	excecao_decide, excecao_guarda, excecao_registra, excecao_regrava, expurga_alvos, expurga_divergencias,
	expurga_efeitos, expurga_efeitos_de_replays, expurga_eventos, expurga_falhas, expurga_payloads,
	expurga_vestigios, expurgo_consta, expurgo_reabre, expurgo_registra, expurgo_retidos,
	mudanca_decide, quatro_olhos_registra, reparo_corrige, reparo_emenda, reparo_recomeca, reparo_regrava,
	efeito_destino_amostra, efeito_destino_anota, reparo_anota_chamadas, reparo_retem,
		reprocessamento_comando_reconhece,
	reprocessamento_aprova_limites, reprocessamento_devedores, reprocessamento_recusa, reprocessamento_registra,
	reprocessamento_registra_reversao, reprocessamento_retira, semeadura_consta, semeadura_duvida_abre,
	semeadura_emenda, semeadura_grava, semeadura_reabre, semeadura_recibos, semeadura_registra,
	verificacao_reconhece, reparo_concorda, reparo_libera, semeadura_desfaz, destino_maquina_anota,
	semeadura_cobre, efeito_falta`

// openFunctions are the other functions of the migrations.
const openFunctions = `
	efeito_ambiente, efeito_aplicado_apagada, efeito_aplicado_decidido, efeito_aplicado_desfeito,
	efeito_aplicado_duvidado, efeito_aplicado_guardado, efeito_aplicado_lembrado, efeito_aplicado_limitado,
	efeito_aplicado_retomada, efeito_canonico, efeito_chave, efeito_conclui, efeito_concluidos, efeito_continua,
	efeito_comando, efeito_devedores, efeito_devido_aberto, efeito_devido_conteudo, efeito_dividas,
	efeito_duvida_cobre, efeito_em_duvida, efeito_espera_atras, efeito_espera_execucoes, efeito_espera_guardada,
	efeito_falha, efeito_falhou_depois, efeito_grupos, efeito_reserva, efeito_resposta, efeito_revisao_hash,
	efeito_revisao_instante,
	efeito_servidor, efeito_travado, efeito_valor, evento_arquivado_acrescenta, evento_arquivado_anunciado,
	evento_arquivado_avisa, expurgo_abrange, expurgo_chaves, expurgo_cita, expurgo_marca, expurgo_metadados,
	expurgo_poupa, importacao_atribui, reparo_desfeito, reparo_iniciou, reparo_repetidos,
	reparo_anota_transacao, reparo_antecipou, reparo_autor, reparo_parecidos, reparo_usou, reparo_valores,
	reprise_atual, reprise_cliente_minimo, reprise_condutor_mantido,
	reprise_disparo_tomado, reprise_json, reprise_tarefa_tomada, reprocessamento_atribui, reprocessamento_deve,
	reprocessamento_duvidoso, reprocessamento_liberado, reprocessamento_livre, reprocessamento_prepara,
	reprocessamento_remove, reprocessamento_resumo, reprocessamento_retido, reprocessamento_sem_codigo,
	reprocessamento_significa, reprocessamento_situacao, reprocessamento_suprime, reprocessamento_vinculado,
	somente_acrescimo, reparo_a_dois, reparo_acordos, reparo_plano_resumo, semeadura_retirada, semeadura_retiraveis`

// OwnFunctions is an SQL array with the names of all functions of Reprise. A team's function may have a similar name.
const OwnFunctions = `{` + closedFunctions + `,` + openFunctions + `}`

// readableTables are read by triggers and functions that run with the rights of any caller.
const readableTables = `{efeito_continuidade, expurgo_alvo, mapeamento_anterior}`

// MissingSQL returns a query for the statements that restore the rights. ledger is an SQL expression for the name of
// the ledger's table. The query leaves out objects that the connected role does not own, and tables on which somebody
// has granted or revoked anything since.
func MissingSQL(ledger string) string {
	return `
    with home as (select relnamespace as oid from pg_class where oid = to_regclass(` + ledger + `))
    select concat('revoke all on function ', p.oid::regprocedure, ' from public') from pg_proc p, home
    where pronamespace = home.oid and proname = any('{` + closedFunctions + `}')
        and pg_has_role(proowner, 'usage') and has_function_privilege('public', p.oid, 'execute')
    union all
    select concat('grant select on ', c.oid::regclass, ' to public') from pg_class c, home
    where relnamespace = home.oid and relname = any('` + readableTables + `')
        and pg_has_role(relowner, 'usage') and relacl is null`
}
