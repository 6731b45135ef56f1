package main

// An apply needs two people, and only roles that may send change the effects of a replay.
var approvals = []mutant{
	{"approval: asked for by who connected", function("replay/reprocessamento_atribui"), "        new.pedido_por := session_user;\n", ""},
	{"approval: approved by who connected", function("replay/reprocessamento_atribui"), "            new.aprovado_por := session_user;\n", ""},
	{
		"approval: in the name of who asked for the simulation", function("replay/reprocessamento_atribui"),
		"            new.pedido_por := simulacao.pedido_por;\n", "",
	},
	{
		"approval: only of a simulation", function("replay/reprocessamento_atribui"), "if simulacao.modo is distinct from 'simular' or ESQUEMA",
		"if ESQUEMA",
	},
	{
		"approval: of just what was simulated", function("replay/reprocessamento_atribui"),
		" or ESQUEMA.reprocessamento_resumo(simulacao) <> ESQUEMA.reprocessamento_resumo(new) then", " then",
	},
	{"approval: none without a simulation", function("replay/reprocessamento_atribui"), "            new.aprovado_por := null;\n", ""},
	{
		"approval: only where it is the rule", function("replay/reprocessamento_liberado"),
		"        or not exists (select from ESQUEMA.quatro_olhos where acao = 'aplicar')\n", "",
	},
	{
		"approval: of that apply", function("replay/reprocessamento_liberado"), "where a.chave = r.id and a.decisao = 'aprovar'",
		"where a.decisao = 'aprovar'",
	},
	{
		"approval: an approval, not a refusal", function("replay/reprocessamento_liberado"), "where a.chave = r.id and a.decisao = 'aprovar' and",
		"where a.chave = r.id and",
	},
	{"approval: by another", function("replay/reprocessamento_liberado"), " and a.revisor <> r.pedido_por\n", "\n"},
	{
		"approval: of scope, policy and limits as they are", function("replay/reprocessamento_liberado"),
		"is not distinct from encode(ESQUEMA.reprocessamento_resumo(r), 'hex')", "is not null",
	},
	{"limit: the newest approval counts", function("replay/reprocessamento_liberado"), "order by a.id desc", "order by a.id"},
	{"limit: after an approval of that apply", function("replay/reprocessamento_aprova_limites"), "p.chave = old.id and ", ""},
	{"limit: after an approval, not a refusal", function("replay/reprocessamento_aprova_limites"), " and p.decisao = 'aprovar'", ""},
	{"limit: after an approval by another", function("replay/reprocessamento_aprova_limites"), " and p.revisor <> old.pedido_por", ""},
	{"limit: approves nothing else", function("replay/reprocessamento_aprova_limites"), "and p.nota = encode(ESQUEMA.reprocessamento_resumo(aprovado), 'hex')", ""},
	{"limit: only a change approves", canary, "new.limites <> old.limites and ", ""},
	{"limit: the requester approves none", canary, " and session_user <> old.pedido_por", ""},
	{"limit: a function for one table", function("replay/reprocessamento_aprova_limites"), "tg_relid <> 'ESQUEMA.reprocessamento'::regclass", "false"},
	{"approval: covers the policy", function("replay/reprocessamento_resumo"), "r.pedidos, r.politica, r.limites)", "r.pedidos, r.limites)"},
	{"approval: covers what it means", function("replay/reprocessamento_resumo"), "else jsonb_build_array(r.significado) end", "else '[]' end"},
	{
		"approval: what a replay means does not change", changeTables,
		"when (new.significado is distinct from old.significado\n", "when (false\n",
	},
	{"approval: covers the limits", function("replay/reprocessamento_resumo"), "r.pedidos, r.politica, r.limites)", "r.pedidos, r.politica)"},
	{"approval: covers the handler", function("replay/reprocessamento_resumo"), "jsonb_build_array(r.manipulador, extract", "jsonb_build_array(extract"},
	{"approval: covers the window", function("replay/reprocessamento_resumo"), "extract(epoch from r.janela_de), ", ""},
	{"approval: covers the positions", function("replay/reprocessamento_resumo"), "r.posicao_de, r.posicao_ate, r.tipos", "r.posicao_de, r.tipos"},
	{"approval: covers the types", function("replay/reprocessamento_resumo"), "r.tipos, r.pedidos, r.politica", "r.pedidos, r.politica"},
	{
		"approval: names do not change", function("replay/reprocessamento_atribui"),
		"    if (new.id, new.modo, new.pedido_por, new.aprovado_por, new.aprovado_em, new.simulacao_id)\n       is distinct from", "    if (new.id) is null and (new.id, new.modo, new.pedido_por, new.aprovado_por, new.aprovado_em, new.simulacao_id)\n       is distinct from",
	},
	{
		"approval: when it goes to work", function("replay/reprocessamento_atribui"),
		"    if new.modo = 'aplicar' and new.estado in ('enfileirado', 'executando') and not ESQUEMA.reprocessamento_liberado(new) then", "    if false then",
	},
	{
		"approval: when it is queued", function("replay/reprocessamento_registra"),
		"    if not ESQUEMA.reprocessamento_liberado(new) then\n        raise exception 'the apply % is not approved by a second person', quote_literal(new.id)\n            using errcode = 'RP001', hint = 'queue a simulation, and let another role approve it';\n    end if;\n    return null;", "    return null;",
	},
	{
		"approval: limits at work", approval, "(new.estado <> old.estado or new.limites <> old.limites or",
		"(new.estado <> old.estado or",
	},
	{"approval: policy at work", approval, "or new.politica <> old.politica\n", "\n"},
	{"approval: state", approval, "(new.estado <> old.estado or new.limites", "(new.limites"},
	{
		"approval: on record", function("replay/reprocessamento_registra"), "    if new.simulacao_id is not null then\n        perform",
		"    if false then\n        perform",
	},
	{
		"approval: lifted limits on record", approval, "    when (new.modo = 'aplicar' and new.limites <> old.limites)\n",
		"    when (false)\n",
	},
	{
		"approval: a function for one table", function("replay/reprocessamento_registra"), "    if tg_relid <> 'ESQUEMA.reprocessamento'::regclass then\n",
		"    if false then\n",
	},
	{"imports: by who connected", function("archive/importacao_atribui"), "    new.papel := session_user;\n", ""},
	{"imports: append-only", approval, "create trigger somente_acrescimo before update or delete or truncate on ESQUEMA.importacao\n    for each statement execute function ESQUEMA.somente_acrescimo();\n", ""},

	{"restored: every reservation asks", "reserve.go", "l.upsertIfContinuous(reserveSQL,", "l.upsert(reserveSQL,"},
	{"restored: one process tells all others", "database.go", "if interrupted(err) {", "if false {"},
	{"restored: remembers the last place", "continuity.go", "if turn != p.turn || mark > p.mark {", "if true {"},
	{
		"restored: the place counts in its turn", "continuity.go", "if turn != p.turn || mark > p.mark {",
		"if mark > p.mark {",
	},
	{
		"restored: the same server", function("restore/efeito_continua"), "(c.sistema, c.linha) = (s.sistema, s.linha) and (marca",
		"c.linha = s.linha and (marca",
	},
	{
		"restored: the same timeline", function("restore/efeito_continua"), "(c.sistema, c.linha) = (s.sistema, s.linha) and (marca",
		"c.sistema = s.sistema and (marca",
	},
	{"restored: no earlier place of the log", function("restore/efeito_continua"), "(marca >= p_marca or c.vez <> p_vez)", "true"},
	{"restored: places of an earlier turn do not count", function("restore/efeito_continua"), " or c.vez <> p_vez)", ")"},
	{
		"restored: keeps the server that it knew", function("restore/efeito_interrompe"), "set sistema = 0\n    from ESQUEMA.efeito_servidor() s where (c.sistema, c.linha) = (s.sistema, s.linha)",
		"set sistema = 0\n    from ESQUEMA.efeito_servidor() s",
	},
	{
		"restored: a sign of life only on a server that it knows", function("restore/efeito_continuidade_vista"), "set vista_em = clock_timestamp()\n    from ESQUEMA.efeito_servidor() s where (c.sistema, c.linha) = (s.sistema, s.linha)",
		"set vista_em = clock_timestamp()\n    from ESQUEMA.efeito_servidor() s",
	},
	{
		"restored: no range where nothing is in doubt", function("restore/efeito_duvida_delimita"), "    perform ESQUEMA.efeito_em_duvida();\n    insert",
		"    insert",
	},
	{
		"restored: no answer where nothing is in doubt", function("restore/efeito_recupera"), "    perform ESQUEMA.efeito_em_duvida();\n    select",
		"    select",
	},
	{
		"restored: an answer says why", function("restore/efeito_recupera"), "    if coalesce(btrim(p_nota, E' \\t\\r\\n\\v\\f'), '') = '' then",
		"    if false then",
	},
	{"restored: begins a turn", function("restore/efeito_recupera"), "vez = vez + 1, ", ""},
	{
		"restored: reservations, only if something was lost", function("restore/efeito_recupera"), "    if p_desde is not null then\n",
		"    if true then\n",
	},
	{"restored: reservations, not what is done", function("restore/efeito_recupera"), "where estado = 'reservado' and (livre", "where (livre"},
	{"restored: reservations that were given back", function("restore/efeito_recupera"), "and (livre or coalesce", "and (coalesce"},
	{
		"restored: reservations that were abandoned", function("restore/efeito_recupera"), "(livre or coalesce(reservada_ate, atualizado_em + interval '5 minutes') < clock_timestamp())",
		"livre",
	},
	{
		"restored: reservations of a consumer without tokens", function("restore/efeito_recupera"), "coalesce(reservada_ate, atualizado_em + interval '5 minutes')",
		"reservada_ate",
	},
	{
		"restored: reservations keep their quarantine", function("restore/efeito_recupera"), "greatest(reservada_ate, clock_timestamp())",
		"clock_timestamp()",
	},
	{
		"restored: what waited for review", function("restore/efeito_recupera"),
		"where estado = 'incerto' and (motivo", "where false and (motivo",
	},
	{
		"restored: a request does not outlast it", function("restore/efeito_recupera"),
		"or exists (select from ESQUEMA.efeito_revisao r", "or false and exists (select from ESQUEMA.efeito_revisao r",
	},
	{"restored: also without a reason", function("restore/efeito_recupera"), "motivo is distinct from 'restaurado'", "motivo <> 'restaurado'"},
	{"restored: nobody has seen the new doubt", function("restore/efeito_recupera"), "set motivo = 'restaurado', atualizado_em = clock_timestamp(),", "set motivo = 'restaurado',"},
	{"restored: a resend may have left", function("restore/efeito_recupera"), "clock_timestamp(), pode_ter_saido = true,", "clock_timestamp(),"},
	{"restored: a resend may have had another content", function("restore/efeito_recupera"), "when pode_ter_saido or conteudo =", "when true or conteudo ="},
	{"restored: what may have left keeps its content", function("restore/efeito_recupera"), "when pode_ter_saido or conteudo =", "when conteudo ="},
	{"restored: what is erased stays erased", function("restore/efeito_recupera"), " or conteudo = ESQUEMA.expurgo_marca()", ""},
	{"restored: a later failure is remembered", function("review/efeito_falhou_depois"), "or p_motivo = 'restaurado'", "or false"},
	{"restored: only the effect's own failure", function("review/efeito_falhou_depois"), "o.chave = p_chave and ", ""},
	{"restored: only a later failure", function("review/efeito_falhou_depois"), " and o.tipo = 'falhou-depois'", ""},
	{"seed: on record first", function("seed/semeadura_consta"), "r.id = p_registro and ", ""},
	{"seed: on record as a seed", function("seed/semeadura_consta"), " and r.decisao = 'semear'", ""},
	{"seed: on record by who writes", function("seed/semeadura_consta"), " and r.revisor = session_user", ""},
	{
		"seed: effects only on record", function("seed/semeadura_grava"), "    if p_registro is not null then\n        perform ESQUEMA.semeadura_consta(p_registro);",
		"    if false then\n",
	},
	{
		"seed: a record says why", function("seed/semeadura_registra"), "    if coalesce(btrim(p_nota, E' \\t\\r\\n\\v\\f'), '') = '' then",
		"    if false then",
	},
	{"seed: counts without a record", function("seed/semeadura_grava"), "from lote where p_registro is not null and ", "from lote where "},
	{
		"seed: not what got on its way meanwhile", function("seed/semeadura_grava"),
		"where e.estado = 'incerto'", "where true or e.estado = 'incerto'",
	},
	{
		"seed: not what a person wants sent again", function("seed/semeadura_grava"), "and e.livre and not e.reenvio, false) as aberto",
		"and e.livre, false) as aberto",
	},
	{
		"seed: a doubt only on record", function("seed/semeadura_duvida_abre"), "    perform ESQUEMA.semeadura_consta(p_registro);\n    insert", "    insert",
	},
	{"open: efeito_interrompe", function("restore/efeito_interrompe"), "revoke execute on function ESQUEMA.efeito_interrompe() from public;\n", ""},
	{
		"open: efeito_continuidade_vista", function("restore/efeito_continuidade_vista"), "revoke execute on function ESQUEMA.efeito_continuidade_vista() from public;\n",
		"",
	},
	{
		"open: efeito_recupera", function("restore/efeito_recupera"), "revoke execute on function ESQUEMA.efeito_recupera(timestamptz, text, text) from public;\n",
		"",
	},

	// Only roles that may send can change the effects of a replay.
	{"prepare: a simulation stays what it was", changeTables, "when (old.modo = 'simular' and", "when (false and"},
	{"prepare: an apply may change", changeTables, "when (old.modo = 'simular' and", "when (true and"},
	{"prepare: its limits too", changeTables, "new.pedidos, new.limites)", "new.pedidos, old.limites)"},
	{"prepare: a limit is not lifted by a debt", prepared, "check (efeitos_tomados >= 0)", "check (true)"},
	{"prepare: only for simulations", function("replay/reprocessamento_prepara"), "r.id = new.execucao_id and r.modo = 'simular'", "r.id = new.execucao_id"},
	{"prepare: for that simulation", function("replay/reprocessamento_prepara"), "r.id = new.execucao_id and r.modo", "r.modo"},
	{
		"prepare: no other partitions", prepared,
		"before insert on ESQUEMA.reprocessamento_particao for each row\n    when (", "before insert on ESQUEMA.reprocessamento_particao for each row\n    when (false and ",
	},
	{
		"prepare: no other range", prepared,
		"when ((new.execucao_id, new.posicao_de, new.posicao_ate) is distinct from (old.execucao_id, old.posicao_de, old.posicao_ate)\n", "when (false\n",
	},
	{
		"prepare: nor one that begins earlier", prepared,
		"when ((new.execucao_id, new.posicao_de, new.posicao_ate) is", "when ((new.execucao_id, old.posicao_de, new.posicao_ate) is",
	},
	{
		"prepare: nor another replay's", prepared,
		"when ((new.execucao_id, new.posicao_de, new.posicao_ate) is", "when ((old.execucao_id, new.posicao_de, new.posicao_ate) is",
	},
	{
		"prepare: the same range is opened again", prepared,
		"when ((new.execucao_id, new.posicao_de, new.posicao_ate) is distinct from (old.execucao_id, old.posicao_de, old.posicao_ate)\n", "when (true\n",
	},
	{
		"prepare: not what events ask for", prepared,
		"on ESQUEMA.reprocessamento_dobrado for each row\n    when (", "on ESQUEMA.reprocessamento_dobrado for each row\n    when (false and ",
	},
	{"prepare: not how much was sent", prepared, "when (new.efeitos_tomados < old.efeitos_tomados\n", "when (false\n"},
	{
		"prepare: no live consumer's checkpoint", prepared,
		"when ((new.execucao_id = 'ao-vivo' or starts_with(new.execucao_id, 'ao-vivo/'))", "when (starts_with(new.execucao_id, 'ao-vivo/')",
	},
	{
		"prepare: of no handler", prepared,
		"when ((new.execucao_id = 'ao-vivo' or starts_with(new.execucao_id, 'ao-vivo/'))", "when (new.execucao_id = 'ao-vivo'",
	},
	{
		"prepare: none is forgotten", prepared,
		"when ((old.execucao_id = 'ao-vivo' or starts_with(old.execucao_id, 'ao-vivo/'))", "when (false",
	},
	{"prepare: an import feeds no consumer under the rule", function("archive/evento_arquivado_anunciado"), "where acao = 'aplicar') then", "where false) then"},
	{"prepare: without the rule it does", function("archive/evento_arquivado_anunciado"), "where acao = 'aplicar') then", ") or true then"},
	{"prepare: history may be imported", bulk, "when (new.historico is not true and", "when ("},
	{
		"prepare: a source is no importer", bulk,
		"\n          and has_table_privilege('ESQUEMA.importacao'::text, 'insert'))", ")",
	},
	{
		"prepare: nobody says what became of a call that is alive", function("seed/semeadura_grava"),
		"coalesce(e.estado = 'incerto' and", "coalesce(e.estado = 'incerto' or false and",
	},
	{
		"prepare: an attempt is not forgotten", conditions,
		"when (old.primeira_tentativa_em is not null and new.primeira_tentativa_em is null)", "when (false)",
	},
	{
		"prepare: nor without a quarantine", function("seed/semeadura_grava"),
		"coalesce(e.estado = 'incerto' and coalesce(e.quarentena_ate,",
		"coalesce(e.estado = 'incerto' and coalesce(e.quarentena_ate, e.atualizado_em,",
	},
}
