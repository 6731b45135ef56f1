package main

// The sweep, look-ups at providers, and the review queue.
var review = []mutant{
	{
		"sweep: only what is reserved (1)", "sweep.go", "where estado = 'reservado'\n  and (atualizado_em, chave)",
		"where (atualizado_em, chave)",
	},
	{
		"sweep: pages", "sweep.go", "  and (atualizado_em, chave) > ($1::timestamptz, $2::text) and",
		"  and (atualizado_em > $1::timestamptz or $2::text = '') and",
	},
	{
		"sweep: nothing that began after it", "sweep.go", " and atualizado_em <= $3::timestamptz\n",
		" and $3::timestamptz is not null\n",
	},
	{
		"sweep: only what is given back or stale (1)", "sweep.go",
		"  and (livre or coalesce(reservada_ate, atualizado_em + interval '5 minutes') < clock_timestamp())\norder by atualizado_em", "order by atualizado_em",
	},
	{
		"sweep: stale by the row's own age", "sweep.go",
		"coalesce(reservada_ate, atualizado_em + interval '5 minutes') < clock_timestamp())\norder by atualizado_em",
		"true)\norder by atualizado_em",
	},
	{
		"sweep: keys: only what is reserved", "sweep.go", "where estado = 'reservado'\n  and (livre or coalesce(",
		"where (livre or coalesce(",
	},
	{
		"sweep: keys: only what is given back or stale", "sweep.go",
		"  and (livre or coalesce(reservada_ate, atualizado_em + interval '5 minutes') < clock_timestamp())`", "`",
	},
	{
		"sweep: only the row that was judged", "sweep.go", "      and atualizado_em = any($2::timestamptz[]) -- still",
		"      and $2::timestamptz[] is not null -- still",
	},
	{"sweep: only what is still reserved", "sweep.go", "      and estado = 'reservado' -- also", "      -- also"},
	{"sweep: not what a person allowed to send", "sweep.go", "&& a.mayHaveRun && !a.Resend {", "&& a.mayHaveRun {"},
	{"sweep: not what has not left", "sweep.go", "&& a.mayHaveRun && !a.Resend {", "&& !a.Resend {"},
	{
		"sweep: a permission only while given back", "sweep.go", "a.Resend = value(onFailure), a.free && a.resend",
		"a.Resend = value(onFailure), a.resend",
	},
	{
		"sweep: stored content only of what may have left", "sweep.go", "if content != nil && a.mayHaveRun {",
		"if content != nil {",
	},
	{"sweep: unknown kinds are left alone", "sweep.go", "\t\tif !known {", "\t\tif !known && false {"},
	{
		"sweep: takes the owner's token away", "sweep.go", "estado = 'incerto', dono = null, livre = false",
		"estado = 'incerto', livre = false",
	},
	{"sweep: takes a permission away", "sweep.go", "livre = false, reenvio = false, motivo", "livre = false, motivo"},
	{"sweep: quarantine", "sweep.go", "greatest(quarentena_ate,\n", "least(clock_timestamp(),\n"},
	{
		"sweep: the quarantine of a consumer without tokens", "sweep.go",
		"case when reservada_ate is null then coalesce(tentativa_em", "case when $4::bigint < 0 then coalesce(tentativa_em",
	},
	{
		"sweep: and only of that", "sweep.go", "case when reservada_ate is null then coalesce(tentativa_em",
		"case when true then coalesce(tentativa_em",
	},
	{
		"sweep: asks the provider only where the policy says so", "sweep.go",
		"case when coalesce(ao_falhar, $5::text) = 'consultar' then clock_timestamp() end",
		"case when $5::text <> '' then clock_timestamp() end",
	},
	{
		"released: only what is given back", "sweep.go", "and estado = 'reservado' and livre`",
		"and estado = 'reservado'`",
	},
	{
		"released: only what is reserved", "sweep.go", "where chave = $1 and estado = 'reservado' and livre`",
		"where chave = $1 and livre`",
	},

	{"look: stale", "look.go", "case !r.free && !r.stale():", "case !r.free:"},
	{"look: deduplicates", "look.go", "\tcase policy != Release:\n\t\treturn ReasonAbandoned\n", ""},
	{
		"look: who deduplicates", "look.go",
		"\tcase r.dedupes != nil && p.deduplicator() != nil && *r.dedupes != p.Deduplicator:\n\t\treturn ReasonProvider\n", "",
	},
	{"look: attempts left", "look.go", "\tcase r.attempts >= p.maxAttempts():\n\t\treturn ReasonAttempts\n", ""},
	{"look: window open", "look.go", "case windowEnd != nil && windowEnd.Before(r.now.Add(p.CallTimeout+l.Margin)):", "case windowEnd != nil && windowEnd.Before(time.Time{}):"},
	{"look: the same content", "look.go", "\tcase r.otherContent():\n\t\treturn NeedsReview, ReasonContent\n", ""},
	{
		"look: only what went out differs", "look.go",
		"s.Differs = r.otherValue() && (s.Result == Applied || s.Result == Confirmed)", "s.Differs = r.otherValue()",
	},
	{
		"look: only what may have left differs", "look.go", "s.Differs = r.otherValue() && r.mayHaveRun",
		"s.Differs = r.otherValue()",
	},

	{
		"look-up: only what is due", "lookup.go", "where estado = 'incerto' and consultar_em <= clock_timestamp()",
		"where estado = 'incerto' and consultar_em is not null",
	},
	{
		"look-up: due only what is uncertain", "lookup.go", "where estado = 'incerto' and consultar_em <=",
		"where consultar_em <=",
	},
	{
		"look-up: handed out once", "lookup.go",
		"set consultar_em = clock_timestamp() + @lease::bigint * interval '1 microsecond'",
		"set consultar_em = clock_timestamp() - @lease::bigint * interval '1 microsecond'",
	},
	{
		"look-up: only about the row that was seen", "lookup.go", "and atualizado_em = $2\n",
		"and $2::timestamptz is not null\n",
	},
	{
		"look-up: only what is uncertain", "lookup.go", "where chave = $1 and estado = 'incerto' and atualizado_em",
		"where chave = $1 and atualizado_em",
	},
	{
		"look-up: an outage makes nobody ask who was not to", "lookup.go",
		"= 'inacessivel' and e.consultar_em is not null then", "= 'inacessivel' then",
	},
	{
		"look-up: an outage leaves the version", "lookup.go",
		"case when $3 = 'inacessivel' then e.atualizado_em else clock_timestamp() end", "clock_timestamp()",
	},
	{
		"look-up: not found ends the look-ups", "lookup.go", "consultar_em = case when $3 = 'inacessivel' and",
		"consultar_em = case when $3 <> 'encontrado' and",
	},

	{"queue: kind", "queuesql.go", "(@kind::text = '' or tipo_efeito = @kind)", "@kind::text is not null"},
	{"queue: execution", "queuesql.go", "(@execution::text = '' or execucao_id = @execution)", "@execution::text is not null"},
	{"queue: reason", "queuesql.go", "(@reason::text = '' or motivo = @reason)", "@reason::text is not null"},
	{
		"queue: text", "queuesql.go",
		"position(ltrim(@text, '!') in concat_ws(E'\\n', chave, execucao_id, motivo, pedido)) > 0", "true",
	},
	{
		"queue: of an order", "queuesql.go",
		"\n        or evento_id in (select id from evento_arquivado where pedido_id = ltrim(@text, '!'))", "",
	},
	{"queue: reasons in other words", "queuesql.go", "\n        or coalesce(motivo, '') = any(@reasons::text[]) is true", ""},
	{"queue: what does not match", "queuesql.go", " <> starts_with(@text, '!'))", ")"},
	{"queue: only what is uncertain", "queuesql.go", "from efeito_aplicado where estado = 'incerto'", "from efeito_aplicado"},
	{"queue: after the cursor", "queuesql.go", "beyond := ` > `", "beyond := ` <> `"},
	{"sorted: a function for the ledger", function("ledger/efeito_aplicado_pedido"), "is distinct from 'ESQUEMA.efeito_aplicado'::regclass then", "is null then"},
	{"sorted: by the order of that event", function("ledger/efeito_aplicado_pedido"), " where a.id = new.evento_id), '')", " limit 1), '')"},
	{"sorted: only what an index has room for", function("review/efeito_valor"), "{1,40}$", "+$"},
	{"queue backwards: before the cursor", "queuesql.go", "beyond = ` < `", "beyond = ` <> `"},
	{
		"decisions: before the page", "chain.go", "where id < $1 and` + aboutEffects", "where $1::bigint is not null and` + aboutEffects",
	},
	{
		"queue by key: only what is uncertain", "uncertain.go", "where estado = 'incerto' and chave = @key",
		"where chave = @key",
	},
	{
		"queue by key: the key", "uncertain.go", "where estado = 'incerto' and chave = @key",
		"where estado = 'incerto' and @key::text is not null",
	},

	{
		"history: decisions about that effect", "chain.go", "where chave = $1 and` + aboutEffects",
		"where $1::text is not null and` + aboutEffects",
	},
	{
		"history: decisions, not refusals", "chain.go", "where chave = $1 and` + aboutEffects + `", "where chave = $1",
	},
	{
		"history: which decision was taken back", "chain.go", " and u.motivo_antes = r.id::text", "",
	},
	{"history: an undo, not a refusal of one", "chain.go", " and u.decisao = 'desfazer'", ""},
	{
		"chain: pages", "chain.go", "from efeito_revisao where id > $1 order by id limit $2",
		"from efeito_revisao where $1::bigint is not null order by id limit $2",
	},
	{
		"history: occurrences of that effect", "uncertain.go", "(select * from efeito_ocorrencia where chave = $1 order",
		"(select * from efeito_ocorrencia where $1::text is not null order",
	},
	{
		"sweep: only the rows that were judged", "sweep.go", "    where chave = any($1::text[])\n",
		"    where $1::text[] is not null\n",
	},
	{
		"look-up: only that row", "lookup.go", "where chave = $1 and estado = 'incerto' and atualizado_em",
		"where $1::text is not null and estado = 'incerto' and atualizado_em",
	},
	{
		"look-up: only what was found is done", "lookup.go",
		"set estado = case when $3 = 'encontrado' then 'concluido' else e.estado end", "set estado = 'concluido'",
	},
	{
		"look-up: has a result only if found", "lookup.go", "desfecho = case when $3 = 'encontrado' then 'aplicado' end",
		"desfecho = 'aplicado'",
	},
	{
		"look-up: a late answer is logged as late", "lookup.go",
		"case when exists (select from visto) then 'consulta' else 'resposta-tardia' end", "'consulta'",
	},
}
