package main

// Corrections, reservations, calls and their outcomes.
var sending = []mutant{
	{"correct: what is in doubt comes to its end first", thread, "case last.State == ledger.Uncertain || ", "case "},
	{"correct: what may have left keeps its content", thread, "				c.Content, c.Behind = last.Content, !says(last)\n", ""},
	{"correct: what a correction told counts", thread, "			c.Told, c.Differs = content(e), !says(e)\n", ""},
	{"correct: only what went out counts", thread, "if e.WasSent() {", "if true {"},
	{"correct: the same is not told again", thread, "case last.State == ledger.Done && says(last):", "case false:"},
	{"correct: another one has another number", thread, "			number++\n", ""},
	{"correct: only what is not true", thread, "if c.Differs && kind != \"\" {", "if kind != \"\" {"},
	{"correct: in the order of their numbers", thread, "cmp.Compare(first, second)", "cmp.Compare(second, first)"},
	{"correct: a retraction told nothing", thread, "c.Told = json.RawMessage(\"null\")", "c.Told = nil"},
	{"correct: unknown is not nothing", thread, "if len(told) == 0 {", "if false {"},
	{"look: content without a hash", "look.go", "e.conteudo_hash is distinct from n.", "e.conteudo_hash <> n."},
	{"look: contents compare by value", "entry.go", "canonical.Equal(e.Content, content)", "false"},
	{"look: a purged content compares by value", "entry.go", "canonical.HasHash(content, e.Hash)", "false"},
	{"reserve: only what is reserved", "reserve.go", "where e.estado = 'reservado'\n", "where true\n"},
	{
		"reserve: only what is given back or stale", "reserve.go",
		"and (e.livre or coalesce(e.reservada_ate, e.atualizado_em + interval '5 minutes') < clock_timestamp())\n", "\n",
	},
	{"reserve: also what is given back", "reserve.go", "and (e.livre or coalesce(", "and (coalesce("},
	{
		"reserve: also what is stale", "reserve.go",
		"and (e.livre or coalesce(e.reservada_ate, e.atualizado_em + interval '5 minutes') < clock_timestamp())\n",
		"and e.livre\n",
	},
	{
		"reserve: stale by the row's own age", "reserve.go",
		"coalesce(e.reservada_ate, e.atualizado_em + interval '5 minutes')",
		"(e.atualizado_em + $11::bigint * interval '1 microsecond')",
	},
	{"reserve: the age of this attempt", "reserve.go", "    reservada_ate = excluded.reservada_ate,\n", ""},
	{
		"reserve: the quarantine of every attempt", "reserve.go", "greatest(e.quarentena_ate, excluded.quarentena_ate)",
		"excluded.quarentena_ate",
	},
	{
		"reserve: the quarantine of this attempt", "reserve.go", "greatest(e.quarentena_ate, excluded.quarentena_ate)",
		"e.quarentena_ate",
	},
	{"reserve: what has left only under conditions", "reserve.go", "      not e.pode_ter_saido\n", "      true\n"},
	{"reserve: what has not left without conditions", "reserve.go", "      not e.pode_ter_saido\n", "      false\n"},
	{"reserve: the same content", "reserve.go", "e.conteudo_hash = excluded.conteudo_hash)", "true)"},
	{
		"reserve: unknown content counts as the same", "reserve.go",
		"(e.conteudo_hash is null or e.conteudo_hash = excluded", "(e.conteudo_hash = excluded",
	},
	{
		"reserve: a permission only while given back", "reserve.go", "             e.livre and e.reenvio\n",
		"             e.reenvio\n",
	},
	{"reserve: only with a permission", "reserve.go", "             e.livre and e.reenvio\n", "             e.livre\n"},
	{"reserve: a permission suffices", "reserve.go", "             e.livre and e.reenvio\n", "             false\n"},
	{
		"reserve: the provider deduplicates", "reserve.go", "or coalesce(e.ao_falhar, excluded.ao_falhar) = 'liberar'",
		"or true",
	},
	{
		"reserve: the stored policy", "reserve.go", "or coalesce(e.ao_falhar, excluded.ao_falhar) = 'liberar'",
		"or excluded.ao_falhar = 'liberar'",
	},
	{
		"reserve: the caller's policy where none is stored", "reserve.go",
		"or coalesce(e.ao_falhar, excluded.ao_falhar) = 'liberar'", "or e.ao_falhar = 'liberar'",
	},
	{
		"reserve: who deduplicates", "reserve.go",
		"                and (e.deduplicador = excluded.deduplicador) is not false\n", "",
	},
	{
		"reserve: who deduplicates may not be known", "reserve.go",
		"(e.deduplicador = excluded.deduplicador) is not false", "e.deduplicador = excluded.deduplicador",
	},
	{"reserve: attempts left", "reserve.go", "and e.tentativas < $14::int", "and $14::int > 0"},
	{
		"reserve: window open", "reserve.go", ">= clock_timestamp() + $15::bigint * interval '1 microsecond'))",
		"is not null and $15::bigint > 0))",
	},
	{
		"reserve: window lasts longer than the call", "reserve.go",
		">= clock_timestamp() + $15::bigint * interval '1 microsecond'))", ">= clock_timestamp() and $15::bigint > 0))",
	},
	{
		"reserve: window of a consumer without tokens", "reserve.go",
		"and coalesce(case when e.ao_falhar is null then e.criado_em + $9::bigint * interval '1 microsecond'\n                                  else e.deduplica_ate end, 'infinity')", "and coalesce(e.deduplica_ate, 'infinity')",
	},
	{"reserve: counts attempts", "reserve.go", "tentativas = e.tentativas + 1,", "tentativas = 1,"},
	{
		"reserve: keeps the policy of what may have left", "reserve.go",
		"ao_falhar = case when e.pode_ter_saido then coalesce(e.ao_falhar, excluded.ao_falhar) else excluded.ao_falhar end",
		"ao_falhar = excluded.ao_falhar",
	},
	{
		"reserve: drops the policy of what has not left", "reserve.go",
		"ao_falhar = case when e.pode_ter_saido then coalesce(e.ao_falhar, excluded.ao_falhar) else excluded.ao_falhar end",
		"ao_falhar = coalesce(e.ao_falhar, excluded.ao_falhar)",
	},
	{
		"reserve: a new window if nothing has left", "reserve.go",
		"        when not e.pode_ter_saido then excluded.deduplica_ate\n", "",
	},
	{
		"reserve: stores the window of a consumer without tokens", "reserve.go",
		"        when e.ao_falhar is null then e.criado_em + $9::bigint * interval '1 microsecond'\n", "",
	},
	{
		"reserve: keeps the window of the first attempt", "reserve.go", "        else e.deduplica_ate end,\n    dedup",
		"        else excluded.deduplica_ate end,\n    dedup",
	},
	{"reserve: assumes that it leaves", "reserve.go", "    pode_ter_saido = true,\n", ""},
	{"reserve: takes it out of what is given back", "reserve.go", "    livre = false,\n", ""},
	{
		"reserve: drops a permission that the retake does not use", "reserve.go", "reenvio = e.livre and e.reenvio,",
		"reenvio = e.reenvio,",
	},
	{"reserve: recognises the own token", "reserve.go", "if row.ownedBy(q.r.token) {", "if false {"},
	{"reserve: withdraws who stops waiting", "group/group.go", "if c.Withdraw(r) {", "if false {"},

	{"call: within the sweep age", "do.go", "if end >= l.SweepAge || r.window", "if r.window"},
	{"call: within the window", "do.go", "|| r.window > 0 && end > r.window {", "{"},
	{
		"call: the window counts for retries only", "reserve.go", "if r.attempts > 1 && !r.resend && r.windowEnd != nil {",
		"if !r.resend && r.windowEnd != nil {",
	},
	{
		"call: the window does not bind what a person allowed", "reserve.go",
		"if r.attempts > 1 && !r.resend && r.windowEnd != nil {", "if r.attempts > 1 && r.windowEnd != nil {",
	},
	{"call: repeated only if not sent", "do.go", "if !notSent(failure) {", "if failure == nil {"},
	{
		"call: ambiguous wins over not sent", "errors.go",
		"return errors.As(err, &e) && !ambiguous(err) && definite(err) == nil", "return errors.As(err, &e)",
	},
	{
		"call: ambiguous wins over refused", "errors.go", "if errors.As(err, &e) && !ambiguous(err) {",
		"if errors.As(err, &e) {",
	},

	{"conclude: only the owner", "recordsql.go", "    where e.dono = excluded.dono   -- only", "    where true --"},
	{"conclude: only once", "recordsql.go", "      and e.estado = 'reservado'   -- and only once\n", ""},
	{
		"give back: only the owner", "recordsql.go",
		"        atualizado_em = clock_timestamp()\n    where e.dono = excluded.dono\n",
		"        atualizado_em = clock_timestamp()\n    where true\n",
	},
	{
		"give back: only what is reserved", "recordsql.go",
		"      and e.estado = 'reservado'\n    returning e.chave, e.estado\n", "    returning e.chave, e.estado\n",
	},
	{
		"give back: an earlier attempt may have left", "recordsql.go", "pode_ter_saido = e.tentativas > 1",
		"pode_ter_saido = false",
	},
	{"give back: nothing left", "recordsql.go", "pode_ter_saido = e.tentativas > 1", "pode_ter_saido = true"},
	{"give back: does not count", "recordsql.go", "tentativas = e.tentativas - 1,", ""},
	{
		"doubt: only the owner", "recordsql.go",
		"reenvio = false, atualizado_em = clock_timestamp()\n    where e.dono = excluded.dono\n      and",
		"reenvio = false, atualizado_em = clock_timestamp()\n    where",
	},
	{
		"doubt: only what is reserved", "recordsql.go",
		"      and e.estado = 'reservado'\n    returning e.chave, e.estado, e.motivo",
		"    returning e.chave, e.estado, e.motivo",
	},
	{
		"doubt: retry only if the provider deduplicates", "recordsql.go",
		"                when e.ao_falhar <> 'liberar' then excluded.motivo\n", "",
	},
	{
		"doubt: attempts left", "recordsql.go",
		"                when e.tentativas >= $12::int then 'tentativas-esgotadas'\n",
		"                when $12::int < 0 then ''\n",
	},
	{
		"doubt: window open", "recordsql.go",
		"when e.deduplica_ate < clock_timestamp() + $13::bigint * interval '1 microsecond' then", "when $13::bigint < 0 then",
	},
	{
		"doubt: spends a permission", "recordsql.go", "dono = null, reenvio = false, atualizado_em",
		"dono = null, atualizado_em",
	},
	{
		"doubt: quarantine", "recordsql.go",
		"greatest(e.quarentena_ate, clock_timestamp() + $14::bigint * interval '1 microsecond')",
		"clock_timestamp() - $14::bigint * interval '1 microsecond'",
	},
	{
		"doubt: the quarantine of every attempt", "recordsql.go",
		"greatest(e.quarentena_ate, clock_timestamp() + $14::bigint * interval '1 microsecond')",
		"clock_timestamp() + $14::bigint * interval '1 microsecond'",
	},
	{
		"doubt: the quarantine from now on", "recordsql.go",
		"greatest(e.quarentena_ate, clock_timestamp() + $14::bigint * interval '1 microsecond')",
		"case when $14::bigint > 0 then e.quarentena_ate end",
	},
	{
		"doubt: asks the provider only where the policy says so", "recordsql.go",
		"case when e.ao_falhar = 'consultar' and excluded", "case when excluded",
	},
	{
		"late: a conclusion that was taken is no late one", "recordsql.go",
		"(n.tipo = 'conclusao' and e.estado = 'concluido' and e.dono = n.dono) is not true", "true",
	},
	{
		"late: another's conclusion is", "recordsql.go", "and e.estado = 'concluido' and e.dono = n.dono) is not true",
		"and e.estado = 'concluido') is not true",
	},
	{
		"late: what was taken is in the log", "recordsql.go",
		"        and not exists (select from efeito_ocorrencia o where o.chave = n.chave and o.dono = n.dono and o.tipo = n.tipo) as tardia", "        as tardia",
	},
	{
		"late: under the same token", "recordsql.go", "o.chave = n.chave and o.dono = n.dono and o.tipo",
		"o.chave = n.chave and o.tipo",
	},
	{
		"late: as the same kind of occurrence", "recordsql.go", "and o.dono = n.dono and o.tipo = n.tipo)",
		"and o.dono = n.dono)",
	},
}
