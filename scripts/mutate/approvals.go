package main

// An apply needs two people, and only roles that may send change the effects of a replay.
var approvals = []mutant{
	{"approval: asked for by who connected", approval, "        new.pedido_por := session_user;\n", ""},
	{"approval: approved by who connected", approval, "            new.aprovado_por := session_user;\n", ""},
	{
		"approval: in the name of who asked for the simulation", approval,
		"            new.pedido_por := simulacao.pedido_por;\n", "",
	},
	{
		"approval: only of a simulation", approval, "if simulacao.modo is distinct from 'simular' or ESQUEMA",
		"if ESQUEMA",
	},
	{
		"approval: of just what was simulated", approval,
		" or ESQUEMA.reprocessamento_resumo(simulacao) <> ESQUEMA.reprocessamento_resumo(new) then", " then",
	},
	{"approval: none without a simulation", approval, "            new.aprovado_por := null;\n", ""},
	{
		"approval: only where it is the rule", canary,
		"        or not exists (select from ESQUEMA.quatro_olhos where acao = 'aplicar')\n", "",
	},
	{
		"approval: of that apply", canary, "where a.chave = r.id and a.decisao = 'aprovar'",
		"where a.decisao = 'aprovar'",
	},
	{
		"approval: an approval, not a refusal", canary, "where a.chave = r.id and a.decisao = 'aprovar' and",
		"where a.chave = r.id and",
	},
	{"approval: by another", canary, " and a.revisor <> r.pedido_por\n", "\n"},
	{
		"approval: of scope, policy and limits as they are", canary,
		"is not distinct from encode(ESQUEMA.reprocessamento_resumo(r), 'hex')", "is not null",
	},
	{"limit: the newest approval counts", canary, "order by a.id desc", "order by a.id"},
	{"limit: after an approval of that apply", canary, "p.chave = old.id and ", ""},
	{"limit: after an approval, not a refusal", canary, " and p.decisao = 'aprovar'", ""},
	{"limit: after an approval by another", canary, " and p.revisor <> old.pedido_por", ""},
	{"limit: approves nothing else", canary, "and p.nota = encode(ESQUEMA.reprocessamento_resumo(aprovado), 'hex')", ""},
	{"limit: only a change approves", canary, "new.limites <> old.limites and ", ""},
	{"limit: the requester approves none", canary, " and session_user <> old.pedido_por", ""},
	{"limit: a function for one table", canary, "tg_relid <> 'ESQUEMA.reprocessamento'::regclass", "false"},
	{"approval: covers the policy", meaning, "r.pedidos, r.politica, r.limites)", "r.pedidos, r.limites)"},
	{"approval: covers what it means", meaning, "else jsonb_build_array(r.significado) end", "else '[]' end"},
	{
		"approval: what a replay means does not change", meaning,
		"    when (new.significado is distinct from old.significado)\n", "    when (false)\n",
	},
	{"approval: covers the limits", meaning, "r.pedidos, r.politica, r.limites)", "r.pedidos, r.politica)"},
	{"approval: covers the handler", meaning, "jsonb_build_array(r.manipulador, extract", "jsonb_build_array(extract"},
	{"approval: covers the window", meaning, "extract(epoch from r.janela_de), ", ""},
	{"approval: covers the positions", meaning, "r.posicao_de, r.posicao_ate, r.tipos", "r.posicao_de, r.tipos"},
	{"approval: covers the types", meaning, "r.tipos, r.pedidos, r.politica", "r.pedidos, r.politica"},
	{
		"approval: names do not change", approval,
		"    if (new.id, new.modo, new.pedido_por, new.aprovado_por, new.aprovado_em, new.simulacao_id)\n       is distinct from", "    if (new.id) is null and (new.id, new.modo, new.pedido_por, new.aprovado_por, new.aprovado_em, new.simulacao_id)\n       is distinct from",
	},
	{
		"approval: when it goes to work", approval,
		"    if new.modo = 'aplicar' and new.estado in ('enfileirado', 'executando') and not ESQUEMA.reprocessamento_liberado(new) then", "    if false then",
	},
	{
		"approval: when it is queued", approval,
		"    if not ESQUEMA.reprocessamento_liberado(new) then\n        raise exception 'the apply % is not approved by a second person', quote_literal(new.id)\n            using errcode = 'RP001', hint = 'queue a simulation, and let another role approve it';\n    end if;\n    return null;", "    return null;",
	},
	{
		"approval: limits at work", approval, "(new.estado <> old.estado or new.limites <> old.limites or",
		"(new.estado <> old.estado or",
	},
	{"approval: policy at work", approval, "or new.politica <> old.politica\n", "\n"},
	{"approval: state", approval, "(new.estado <> old.estado or new.limites", "(new.limites"},
	{
		"approval: on record", approval, "    if new.simulacao_id is not null then\n        perform",
		"    if false then\n        perform",
	},
	{
		"approval: lifted limits on record", approval, "    when (new.modo = 'aplicar' and new.limites <> old.limites)\n",
		"    when (false)\n",
	},
	{
		"approval: a function for one table", approval, "    if tg_relid <> 'ESQUEMA.reprocessamento'::regclass then\n",
		"    if false then\n",
	},
	{"imports: by who connected", approval, "    new.papel := session_user;\n", ""},
	{"imports: append-only", approval, "create trigger somente_acrescimo before update or delete or truncate on ESQUEMA.importacao\n    for each statement execute function ESQUEMA.somente_acrescimo();\n", ""},

	{"restored: every reservation asks", "reserve.go", "l.upsertIfContinuous(reserveSQL,", "l.upsert(reserveSQL,"},
	{"restored: one process tells all others", "database.go", "if interrupted(err) {", "if false {"},
	{"restored: remembers the last place", "continuity.go", "if turn != p.turn || mark > p.mark {", "if true {"},
	{
		"restored: the place counts in its turn", "continuity.go", "if turn != p.turn || mark > p.mark {",
		"if mark > p.mark {",
	},
	{
		"restored: the same server", managed, "(c.sistema, c.linha) = (s.sistema, s.linha) and (marca",
		"c.linha = s.linha and (marca",
	},
	{
		"restored: the same timeline", managed, "(c.sistema, c.linha) = (s.sistema, s.linha) and (marca",
		"c.sistema = s.sistema and (marca",
	},
	{"restored: no earlier place of the log", managed, "(marca >= p_marca or c.vez <> p_vez)", "true"},
	{"restored: places of an earlier turn do not count", managed, " or c.vez <> p_vez)", ")"},
	{
		"restored: keeps the server that it knew", restored, "set sistema = 0\n    from ESQUEMA.efeito_servidor() s where (c.sistema, c.linha) = (s.sistema, s.linha)",
		"set sistema = 0\n    from ESQUEMA.efeito_servidor() s",
	},
	{
		"restored: a sign of life only on a server that it knows", restored, "set vista_em = clock_timestamp()\n    from ESQUEMA.efeito_servidor() s where (c.sistema, c.linha) = (s.sistema, s.linha)",
		"set vista_em = clock_timestamp()\n    from ESQUEMA.efeito_servidor() s",
	},
	{
		"restored: no range where nothing is in doubt", restored, "    perform ESQUEMA.efeito_em_duvida();\n    insert",
		"    insert",
	},
	{
		"restored: no effect where nothing is in doubt", seeding, "    perform ESQUEMA.efeito_em_duvida();\n    select p",
		"    select p",
	},
	{
		"restored: no answer where nothing is in doubt", restored, "    perform ESQUEMA.efeito_em_duvida();\n    select",
		"    select",
	},
	{
		"restored: an answer says why", restored, "    if coalesce(btrim(p_nota, E' \\t\\r\\n\\v\\f'), '') = '' then",
		"    if false then",
	},
	{"restored: begins a turn", restored, "vez = vez + 1, ", ""},
	{
		"restored: from an instant on, page by page", seeding, "(e.ocorrido_em, e.posicao) > (p_desde, p_depois) and ",
		"",
	},
	{"restored: up to an instant", seeding, " and e.ocorrido_em < p_ate\n", "\n"},
	{"restored: types of events", seeding, "on t.tipo = l.tipo\n", "on true\n"},
	{
		"restored: ids that the ledger has room for", seeding, "        where octet_length(l.id) between 1 and 512 order by 1\n",
		"",
	},
	{
		"restored: not what the ledger knows", seeding, "        on conflict (chave) do nothing\n        returning 1",
		"        returning 1",
	},
	{"restored: an event that comes later, from an instant on", seeding, "on n.ocorrido_em >= d.desde and n", "on n"},
	{"restored: an event that comes later, up to an instant", seeding, " and n.ocorrido_em < d.ate\n", "\n"},
	{"restored: an event that comes later, by its type", seeding, "where t.tipo = n.tipo and octet", "where octet"},
	{
		"restored: an event that comes later, ids that the ledger has room for", seeding, " and octet_length(n.id) between 1 and 512",
		"",
	},
	{
		"restored: an event that comes later, not what the ledger knows", seeding, "    on conflict (chave) do nothing;\n    return null",
		";\n    return null",
	},
	{
		"restored: a function for the archive", seeding, "is distinct from 'ESQUEMA.evento_arquivado'::regclass then",
		"is null then",
	},
	{
		"restored: reservations, only if something was lost", restored, "    if p_desde is not null then\n",
		"    if true then\n",
	},
	{"restored: reservations, not what is done", restored, "where estado = 'reservado' and (livre", "where (livre"},
	{"restored: reservations that were given back", restored, "and (livre or coalesce", "and (coalesce"},
	{
		"restored: reservations that were abandoned", restored, "(livre or coalesce(reservada_ate, atualizado_em + interval '5 minutes') < clock_timestamp())",
		"livre",
	},
	{
		"restored: reservations of a consumer without tokens", restored, "coalesce(reservada_ate, atualizado_em + interval '5 minutes')",
		"reservada_ate",
	},
	{
		"restored: reservations keep their quarantine", restored, "greatest(reservada_ate, clock_timestamp())",
		"clock_timestamp()",
	},
	{"parts in doubt: of that event", seeding, "where e.id = new.evento_id and t", "where t"},
	{"parts in doubt: from an instant on", seeding, "on e.ocorrido_em >= d.desde and e", "on e"},
	{"parts in doubt: up to an instant", seeding, " and e.ocorrido_em < d.ate", ""},
	{"parts in doubt: by the type of the event", seeding, " and t.tipo = e.tipo", ""},
	{"parts in doubt: by the kind of the effect", seeding, " and t.efeito = new.tipo_efeito", ""},
	{"parts in doubt: not what the ledger knows", seeding, "    on conflict (chave) do nothing; --", "    ; --"},
	{"parts in doubt: is not reserved", seeding, "    if found then\n", "    if false then\n"},
	{"corrections in doubt: of the range, from its begin", corrected, "e.ocorrido_em >= d.desde and ", ""},
	{"corrections in doubt: of the range, to its end", corrected, " and e.ocorrido_em < d.ate", ""},
	{"corrections in doubt: of the events", corrected, "t.tipo = e.tipo and ", ""},
	{"corrections in doubt: of what is in doubt", corrected, " and t.efeito = p.efeito", ""},
	{"corrections in doubt: after a restore", corrected, "          and d.motivo = 'restaurado')", ")"},
	{"corrections in doubt: only what is to be reserved", corrected, "when (new.estado = 'reservado' and new", "when (new"},
	{
		"corrections in doubt: a function for the ledger", corrected,
		"is distinct from 'ESQUEMA.efeito_aplicado'::regclass then", "is null then",
	},
	{
		"open: efeito_correcao_duvidada", corrected,
		"revoke execute on function ESQUEMA.efeito_correcao_duvidada() from public;\n", "",
	},
	{"parts in doubt: only what is to be reserved", parts, "when (new.estado = 'reservado' and new", "when (new"},
	{
		"parts in doubt: a function for the ledger", seeding, "is distinct from 'ESQUEMA.efeito_aplicado'::regclass then",
		"is null then",
	},
	{"seed: on record first", seeding, "r.id = p_registro and ", ""},
	{"seed: on record as a seed", seeding, " and r.decisao = 'semear'", ""},
	{"seed: on record by who writes", seeding, " and r.revisor = session_user", ""},
	{
		"seed: effects only on record", seeding, "    if p_registro is not null then\n        perform ESQUEMA.semeadura_consta(p_registro);",
		"    if false then\n",
	},
	{
		"seed: a record says why", seeding, "    if coalesce(btrim(p_nota, E' \\t\\r\\n\\v\\f'), '') = '' then",
		"    if false then",
	},
	{"seed: counts without a record", seeding, "from lote where p_registro is not null and ", "from lote where "},
	{
		"seed: not what got on its way meanwhile", seeding,
		"        where e.estado = 'incerto' or e.estado = 'reservado' and e.livre and not e.reenvio\n", "",
	},
	{
		"seed: not what a person wants sent again", seeding, "and e.livre and not e.reenvio, false) as aberto",
		"and e.livre, false) as aberto",
	},
	{
		"seed: a doubt only on record", seeding, "    perform ESQUEMA.semeadura_consta(p_registro);\n    insert", "    insert",
	},
	{
		"seed: doubts only on record", seeding, "    perform ESQUEMA.semeadura_consta(p_registro);\n    select", "    select",
	},
	{"open: efeito_interrompe", restored, "revoke execute on function ESQUEMA.efeito_interrompe() from public;\n", ""},
	{
		"open: efeito_continuidade_vista", restored, "revoke execute on function ESQUEMA.efeito_continuidade_vista() from public;\n",
		"",
	},
	{
		"open: efeito_duvida_marca", restored, "revoke execute on function ESQUEMA.efeito_duvida_marca(timestamptz, bigint, timestamptz, text[], text[], int) from public;\n",
		"",
	},
	{
		"open: evento_arquivado_duvidado", restored, "revoke execute on function ESQUEMA.evento_arquivado_duvidado() from public;\n",
		"",
	},
	{
		"open: efeito_duvida_abre", restored, "revoke execute on function ESQUEMA.efeito_duvida_abre(timestamptz, timestamptz, text[], text[]) from public;\n",
		"",
	},
	{
		"open: efeito_recupera", restored, "revoke execute on function ESQUEMA.efeito_recupera(timestamptz, text, text) from public;\n",
		"",
	},
	{
		"open: efeito_parte_duvidada", parts, "revoke execute on function ESQUEMA.efeito_parte_duvidada() from public;\n",
		"",
	},

	// Only roles that may send can change the effects of a replay.
	{"prepare: a simulation stays what it was", prepared, "when (old.modo = 'simular'\n", "when (false\n"},
	{"prepare: an apply may change", prepared, "when (old.modo = 'simular'\n", "when (true\n"},
	{"prepare: its limits too", prepared, "new.politica,\n               new.limites)", "new.politica,\n               old.limites)"},
	{"prepare: a limit is not lifted by a debt", prepared, "check (efeitos_tomados >= 0)", "check (true)"},
	{"prepare: only for simulations", prepared, "r.id = new.execucao_id and r.modo = 'simular'", "r.id = new.execucao_id"},
	{"prepare: for that simulation", prepared, "r.id = new.execucao_id and r.modo", "r.modo"},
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
	{"prepare: an import feeds no consumer under the rule", prepared, "where acao = 'aplicar') then", "where false) then"},
	{"prepare: without the rule it does", prepared, "where acao = 'aplicar') then", ") or true then"},
	{"prepare: history may be imported", bulk, "when (new.historico is not true and", "when ("},
	{
		"prepare: a source is no importer", bulk,
		"\n          and has_table_privilege('ESQUEMA.importacao'::text, 'insert'))", ")",
	},
	{"prepare: nobody says what became of a call that is alive", prepared, " <= clock_timestamp() or$novo$", " <= 'infinity' or$novo$"},
	{
		"prepare: an attempt is not forgotten", prepared,
		"when (old.primeira_tentativa_em is not null and new.primeira_tentativa_em is null)", "when (false)",
	},
	{"prepare: nor without a quarantine", prepared, "interval '5 minutes') <=", "interval '0') <="},
}
