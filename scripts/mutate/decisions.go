package main

// A function of the database records decisions.
var decisions = []mutant{
	{
		"decide: only what is uncertain", function("review/efeito_decide"), "linha.estado <> 'incerto' and recusado.chave is null and not aguarda or ",
		"",
	},
	{
		"decide: only the row that was seen", function("review/efeito_decide"),
		" or linha.atualizado_em is distinct from p_vista",
		"",
	},
	{
		"decide: only after the quarantine", function("review/efeito_decide"), "elsif linha.quarentena > 0 and p_forcar is not true then",
		"elsif false then",
	},
	{
		"decide: or by force", function("review/efeito_decide"), "elsif linha.quarentena > 0 and p_forcar is not true then",
		"elsif linha.quarentena > 0 then",
	},
	{"decide: one at a time", function("review/efeito_revisao_espera"), "    perform from ESQUEMA.efeito_revisao_trava for update;\n", "\n"},
	{
		"decide: under a lock that needs a right", function("review/efeito_revisao_espera"), "    perform from ESQUEMA.efeito_revisao_trava for update;\n",
		"    perform pg_advisory_xact_lock(1);\n",
	},
	{
		"decide: by the newest end of the chain", function("review/efeito_revisao_espera"),
		"    if current_setting('transaction_isolation') <> 'read committed' then\n", "    if false then\n",
	},
	{"decide: locks the row", function("review/efeito_decide"), "e where e.chave = p_chave for update;", "e where e.chave = p_chave;"},
	{
		"decide: a row without quarantine waits", function("review/efeito_decide"), "e.atualizado_em + greatest(p_espera, interval '5 minutes'))",
		"e.atualizado_em - greatest(p_espera, interval '5 minutes'))",
	},
	{"decide: no caller shortens the wait", function("review/efeito_decide"), "greatest(p_espera, interval '5 minutes')", "p_espera"},
	{
		"decide: what was resent is never forgotten", function("review/efeito_decide"),
		"            primeira_tentativa_em = coalesce(e.primeira_tentativa_em, e.criado_em),\n", "",
	},
	{
		"decide: only that row", function("review/efeito_decide"), "from ESQUEMA.efeito_aplicado e where e.chave = p_chave for update;",
		"from ESQUEMA.efeito_aplicado e order by e.chave desc limit 1 for update;",
	},
	{
		"decide: settles only that row", function("review/efeito_decide"),
		"where e.chave = p_chave;\n    end if;", ";\n    end if;",
	},
	{
		"decide: allows only that row to be sent", function("review/efeito_decide"),
		"where e.chave = p_chave;\n    elsif", ";\n    elsif",
	},
	{
		"decide: a note, and no blank one", function("review/efeito_decide"),
		"    if coalesce(btrim(p_nota, E' \\t\\r\\n\\v\\f'), '') = '' then\n", "    if false then\n",
	},
	{
		"decide: a second person to send again", function("review/efeito_decide"),
		"        where q.acao = 'reenviar' and p_decisao = 'reenviar' or", "        where",
	},
	{"decide: a second person to force", function("review/efeito_decide"), " or q.acao = 'forcar' and linha.quarentena > 0);", ");"},
	{
		"decide: a second person only where it is the rule", function("review/efeito_decide"), "    a_dois := exists (",
		"    a_dois := true or exists (",
	},
	{
		"decide: the second person is another", function("review/efeito_decide"),
		" and r.versao_vista = p_vista and r.revisor <> session_user) then", " and r.versao_vista = p_vista) then",
	},
	{
		"decide: the second person saw the same row", function("review/efeito_decide"),
		"r.decisao = 'pedir-' || p_decisao and r.versao_vista = p_vista and r.revisor",
		"r.decisao = 'pedir-' || p_decisao and r.revisor",
	},
	{
		"decide: by who connected", function("review/efeito_revisao_acrescenta"), "values (p_chave, p_decisao, session_user, p_origem",
		"values (p_chave, p_decisao, current_user, p_origem",
	},
	{
		"decide: not by everybody", function("review/efeito_decide"),
		"revoke execute on function ESQUEMA.efeito_decide(text, text, text, timestamptz, boolean, text, interval) from public;\n", "",
	},
	{
		"decide: refusals not by everybody", function("review/efeito_recusa"),
		"revoke execute on function ESQUEMA.efeito_recusa(text, text, text, timestamptz, boolean, text, text) from public;\n",
		"",
	},
	{
		"rules: a function for one table", function("review/quatro_olhos_registra"), "    if tg_relid <> 'ESQUEMA.quatro_olhos'::regclass then\n",
		"    if false then\n",
	},
	{"rules: never changed", function("review/quatro_olhos_registra"), "    if tg_op = 'UPDATE' then\n", "    if false then\n"},
	{"undo: a note, and no blank one", function("review/efeito_desfaz"), "when coalesce(btrim(p_nota, E' \\t\\r\\n\\v\\f'), '') = '' then", "when false then"},
	{"undo: only decisions", function("review/efeito_desfaz"), "where r.id = p_registro and r.decisao = any(verbos);", "where r.id = p_registro;"},
	{"undo: locks the row", function("review/efeito_desfaz"), "where e.chave = registro.chave for update;", "where e.chave = registro.chave;"},
	{"undo: only the newest decision", function("review/efeito_desfaz"), " and r.id > p_registro and", " and false and"},
	{"undo: of that effect", function("review/efeito_desfaz"), "where r.chave = registro.chave and r.id > p_registro", "where r.id > p_registro"},
	{
		"undo: a request about the row as it is", function("review/efeito_desfaz"), "then linha.atualizado_em = registro.versao_vista",
		"then true",
	},
	{"undo: not what a consumer sent", function("review/efeito_desfaz"), "then linha.estado = 'reservado' and linha.livre", "then linha.livre"},
	{"undo: not what is being sent", function("review/efeito_desfaz"), "and linha.livre and linha.reenvio", "and linha.reenvio"},
	{"undo: only a permission that is not spent", function("review/efeito_desfaz"), "and linha.livre and linha.reenvio", "and linha.livre"},
	{
		"undo: not what was answered since", function("review/efeito_desfaz"), "else (linha.atualizado_em = registro.criado_em",
		"else (true",
	},
	{
		"undo: nothing that was purged", function("review/efeito_desfaz"),
		" and linha.conteudo is distinct from ESQUEMA.expurgo_marca()", "",
	},
	{"undo: a replay that left it alone", function("review/efeito_desfaz"), "when linha.estado = 'concluido' and exists (", "when exists ("},
	{"undo: replays over the event", function("review/efeito_desfaz"), "on p.faixa @> a.posicao\n", "on true\n"},
	{"undo: replays over that event", function("review/efeito_desfaz"), "where a.id = linha.evento_id and p", "where p"},
	{"undo: replays that bring something about", function("review/efeito_desfaz"), " and p.modo = 'aplicar'\n", "\n"},
	{
		"undo: replays since", function("review/efeito_desfaz"), "\n              and coalesce(p.terminado_em, 'infinity') > registro.criado_em)",
		")",
	},
	{"undo: replays at work", function("review/efeito_desfaz"), "coalesce(p.terminado_em, 'infinity') >", "p.terminado_em >"},
	{"undo: the quarantine goes on", function("review/efeito_desfaz"), "coalesce(e.quarentena_ate, case", "coalesce(null, case"},
	{
		"undo: a quarantine that was over is over", function("review/efeito_desfaz"),
		"case when not desfeita.forcada then desfeita.criado_em end", "null",
	},
	{"undo: one that was not over is not", function("review/efeito_desfaz"), "case when not desfeita.forcada then desfeita.criado_em end", "desfeita.criado_em"},
	{"undo: under a new version", function("review/efeito_desfaz"), "atualizado_em = registro.criado_em -- a new", "atualizado_em = desfeita.versao_vista -- a new"},
	{"undo: only that row", function("review/efeito_desfaz"), "    where e.chave = linha.chave;\n", "    ;\n"},
	{"undo: leaves until when a call could be alive", function("review/efeito_decide"), "else 'descartado' end,", "else 'descartado' end, quarentena_ate = null,"},
	{"undo: only by the function's owner", function("ledger/efeito_aplicado_desfeito"), "\n    if current_user = (", "\n    if '' <> ("},
	{"undo: only as was decided", function("ledger/efeito_aplicado_desfeito"), " and r.decisao = 'desfazer') then", ") then"},
	{"undo: only the version that was settled", function("ledger/efeito_aplicado_desfeito"), " and r.versao_vista = old.atualizado_em", ""},
	{"undo: only the effect that was settled", function("ledger/efeito_aplicado_desfeito"), "where r.chave = old.chave and r.versao_vista", "where r.versao_vista"},
	{"ask: only what is uncertain", function("review/efeito_consulta"), " and e.estado = 'incerto'\n", "\n"},
	{"ask: only about those", function("review/efeito_consulta"), "where e.chave = any(p_chaves) and", "where"},
	{"ask: who can be asked", function("review/efeito_consulta"), "e.ao_falhar = 'consultar' or e.ao_falhar is null and", "e.ao_falhar is not null or"},
	{"ask: the policy of the reservation counts", function("review/efeito_consulta"), " or e.ao_falhar is null and", " or"},
	{"ask: or the caller's", function("review/efeito_consulta"), " or e.ao_falhar is null and e.tipo_efeito = any(p_tipos)", ""},
	{"ask: or the caller's, for those kinds", function("review/efeito_consulta"), " and e.tipo_efeito = any(p_tipos)", ""},
	{"open: efeito_desfaz", function("review/efeito_desfaz"), "revoke execute on function ESQUEMA.efeito_desfaz(bigint, text, text) from public;\n", ""},
	{"open: efeito_consulta", function("review/efeito_consulta"), "revoke execute on function ESQUEMA.efeito_consulta(text[], text[]) from public;\n", ""},
	{"settled: only by the function's owner", function("ledger/efeito_aplicado_decidido"), "       and current_user = (", "       and '' <> ("},
	{"settled: only as was decided", function("ledger/efeito_aplicado_decidido"), " and r.decisao = verbo) then", ") then"},
	{"settled: only the version that was decided about", function("ledger/efeito_aplicado_decidido"), " and r.versao_vista = old.atualizado_em", ""},
	{
		"settled: only the effect that was decided about", function("ledger/efeito_aplicado_decidido"), "where r.chave = new.chave and r.versao_vista",
		"where r.versao_vista",
	},
	{"settled: outcome", settledRows, "(new.desfecho in ('confirmado', 'descartado') and", "(false and"},
	{"settled: permission", settledRows, "or new.reenvio and not old.reenvio", ""},
	{"settled: back in work", settledRows, "or old.estado = 'incerto' and new.estado = 'reservado'", ""},
	{"settled: an outcome is looked at", shortConditions, "when (new.desfecho <> 'aplicado' or ", "when ("},
	{"settled: a permission is looked at", shortConditions, " or new.reenvio or ", " or "},
	{"settled: what is uncertain is looked at", shortConditions, " or old.estado = 'incerto')\n", ")\n"},
	{
		"settled: not invented", decision, "    when (new.desfecho in ('confirmado', 'descartado') or new.reenvio)",
		"    when (new.reenvio)",
	},
	{
		"settled: no permission invented", decision,
		"    when (new.desfecho in ('confirmado', 'descartado') or new.reenvio)",
		"    when (new.desfecho in ('confirmado', 'descartado'))",
	},
	{
		"the ledger: forgets nothing that is settled", decision, "    when (old.estado <> 'reservado')\n",
		"    when (false)\n",
	},
	{"chain: instants", verifier, "case r.Seen.InfinityModifier != pgtype.Finite || r.At.InfinityModifier != pgtype.Finite:", "case false:"},
	{"chain: content", verifier, "case !bytes.Equal(r.Hash, r.hash()):", "case false:"},
	{"chain: order", verifier, "case !bytes.Equal(r.PrevHash, previous):", "case false:"},
}
