package main

const (
	conditions      = "../schema/migrations/00073_condicoes.sql"
	shortConditions = "../schema/migrations/00089_condicoes_curtas.sql"
)

var (
	retakes      = function("ledger/efeito_aplicado_retomada")
	lateAnswers  = function("ledger/efeito_aplicado_tardia")
	boundedNames = function("ledger/efeito_aplicado_limitado")
	settledRows  = function("ledger/efeito_aplicado_decidido")
)

// Triggers keep consumers without tokens, and all other programs, from breaking a guarantee.
var guards = []mutant{
	{"retake: what has not left", retakes, "if old.pode_ter_saido and (old.ao_falhar", "if (old.ao_falhar"},
	{
		"retake: not under a policy that forbids it", retakes,
		"(old.ao_falhar in ('manter', 'consultar') or old.deduplica_ate < clock_timestamp())",
		"(old.deduplica_ate < clock_timestamp())",
	},
	{
		"retake: not after the window", retakes,
		"(old.ao_falhar in ('manter', 'consultar') or old.deduplica_ate < clock_timestamp())",
		"(old.ao_falhar in ('manter', 'consultar'))",
	},
	{
		"retake: nothing before its time", retakes, "    if not old.livre and old.reservada_ate > clock_timestamp() then\n",
		"    if false then\n",
	},
	{"retake: what is given back at any time", retakes, "if not old.livre and old.reservada_ate", "if old.reservada_ate"},
	{"retake: is for as long as a consumer without tokens takes", retakes, "    new.reservada_ate := null;\n", ""},
	{
		"doubt of a consumer without tokens: a quarantine", function("ledger/efeito_aplicado_duvidado"), "clock_timestamp() + interval '5 minutes');",
		"clock_timestamp());",
	},
	{
		"doubt of a consumer without tokens: not before an earlier attempt's", function("ledger/efeito_aplicado_duvidado"),
		"greatest(old.quarentena_ate, clock_timestamp() + interval '5 minutes')", "clock_timestamp() + interval '5 minutes'",
	},
	{"retake: takes the owner's token away", retakes, "    new.dono := null;\n", ""},
	{"retake: counts attempts", retakes, "    new.tentativas := old.tentativas + 1;\n", ""},
	{"retake: tells when", retakes, "    new.tentativa_em := clock_timestamp();\n", ""},
	{"retake: assumes that it leaves", retakes, "    new.pode_ter_saido := true;\n", ""},
	{"retake: takes it out of what is given back", retakes, "    new.livre := false;\n", ""},
	{"retake: spends a permission", retakes, "    new.reenvio := false; -- a person's permission is for one send\n", ""},
	{"retake: only what is reserved", retakes, "if (old.estado = 'reservado' and new", "if (new"},
	{"retake: only what stays reserved", shortConditions, "when (new.estado = 'reservado')", "when (true)"},
	{"retake: only what is stale", retakes, "new.atualizado_em - old.atualizado_em > interval '5 minutes'", "true"},
	{"retake: only by who knows no tokens", retakes, "(new.dono,", "(old.dono,"},
	{"retake: only by who counts no attempts", retakes, " new.tentativas,", " old.tentativas,"},
	{"retake: only by who tells no time of attempt", retakes, " new.tentativa_em,", " old.tentativa_em,"},
	{"retake: only by who leaves alone what may have left", retakes, " new.pode_ter_saido,", " old.pode_ter_saido,"},
	{"retake: only by who gives nothing back", retakes, " new.livre)", " old.livre)"},
	{"former owner: what is done stays done", lateAnswers, "if not (old.estado = 'concluido' and", "if not (false and"},
	{
		"former owner: may say again that it is done", shortConditions,
		"when (new.estado <> 'concluido') execute function ESQUEMA.efeito_aplicado_tardia",
		"when (true) execute function ESQUEMA.efeito_aplicado_tardia",
	},
	{"former owner: doubts its own", lateAnswers, "old.dono is not null and new.estado", "new.estado"},
	{"former owner: only doubts", lateAnswers, "is not null and new.estado = 'incerto' and", "is not null and"},
	{"former owner: Reprise's doubts have a reason", lateAnswers, "'incerto' and new.motivo is null)", "'incerto')"},
	{"former owner: does not doubt Reprise's", lateAnswers, "or old.dono is not null and", "or false and"},
	{"former owner: does not doubt what a person settled", lateAnswers, "(new.motivo is null or (old", "((old"},
	{
		"former owner: nobody takes back what was answered", lateAnswers,
		" or (old.desfecho in ('confirmado', 'descartado')) is not true)", ")",
	},
	{
		"delete: not what has an owner", function("ledger/efeito_aplicado_apagada"), "    if old.dono is null and old.estado = 'reservado' then",
		"    if old.estado = 'reservado' then",
	},
	{
		"delete: gives back only what is reserved", function("ledger/efeito_aplicado_apagada"), "    if old.dono is null and old.estado = 'reservado' then",
		"    if old.dono is null then",
	},
	{
		"delete: gives it back", function("ledger/efeito_aplicado_apagada"), "        set livre = true, atualizado_em = least(",
		"        set atualizado_em = least(",
	},
	{
		"delete: lets the consumer retake it at once", function("ledger/efeito_aplicado_apagada"),
		"atualizado_em = least(atualizado_em, clock_timestamp() - interval '6 minutes')\n",
		"atualizado_em = clock_timestamp()\n",
	},
	{
		"delete: makes nothing younger", function("ledger/efeito_aplicado_apagada"), "least(atualizado_em, clock_timestamp() - interval '6 minutes')",
		"clock_timestamp() - interval '6 minutes'",
	},
	{"delete: only that row", function("ledger/efeito_aplicado_apagada"), "        where chave = old.chave;", "        ;"},
	{
		"delete: not what has an owner, even unattempted", triggers,
		"when (old.dono is not null or old.primeira_tentativa_em is not null)", "when (old.primeira_tentativa_em is not null)",
	},
	{
		"delete: not what Reprise attempted", triggers,
		"when (old.dono is not null or old.primeira_tentativa_em is not null)", "when (old.dono is not null)",
	},
	{
		"delete: what is the consumer's own", triggers,
		"when (old.dono is not null or old.primeira_tentativa_em is not null)", "when (true)",
	},
	{
		"append-only: decisions: update", triggers, "before update or delete or truncate on efeito_revisao\n",
		"before delete or truncate on efeito_revisao\n",
	},
	{
		"append-only: decisions: delete", triggers, "before update or delete or truncate on efeito_revisao\n",
		"before update or truncate on efeito_revisao\n",
	},
	{
		"append-only: decisions: truncate", triggers, "before update or delete or truncate on efeito_revisao\n",
		"before update or delete on efeito_revisao\n",
	},
	{
		"append-only: log: update", purging, "end)\n    execute function ESQUEMA.somente_acrescimo();",
		"end)\n    execute function suppress_redundant_updates_trigger();",
	},
	{
		"append-only: log: delete", purging, "before delete or truncate on",
		"before truncate on",
	},
	{
		"append-only: log: truncate", purging, "before delete or truncate on",
		"before delete on",
	},

	// For every role.
	{
		"owner's rights: for the ledger alone", function("ledger/efeito_aplicado_tardia"),
		"if coalesce(pg_partition_root", "if false and coalesce(pg_partition_root",
	},
	{
		"owner's rights: for its partitions too", function("ledger/efeito_aplicado_tardia"), "coalesce(pg_partition_root(tg_relid), tg_relid)",
		"tg_relid",
	},
	{
		"owner's rights: not for everybody", function("ledger/efeito_aplicado_tardia"),
		"revoke execute on function ESQUEMA.efeito_aplicado_tardia() from public;\n", "",
	},
	{
		"owner's rights: in the ledger's schema", function("ledger/efeito_aplicado_tardia"), "    insert into ESQUEMA.efeito_ocorrencia",
		"    insert into efeito_ocorrencia",
	},
	{
		"delete: in the ledger's schema", function("ledger/efeito_aplicado_apagada"), "        update ESQUEMA.efeito_aplicado\n",
		"        update efeito_aplicado\n",
	},
	{"search_path: retake", retakes, "efeito_aplicado_retomada() returns trigger language plpgsql\n    set search_path = pg_catalog, pg_temp as", "efeito_aplicado_retomada() returns trigger language plpgsql as"},
	{
		"search_path: wakes the consumer", function("archive/evento_arquivado_avisa"),
		"set search_path = pg_catalog, pg_temp", "",
	},
	{
		"search_path: append-only", function("ledger/somente_acrescimo"),
		"set search_path = pg_catalog, pg_temp", "",
	},
	{
		"the ledger: is not emptied", hardening,
		"create trigger efeito_aplicado_esvaziado before truncate on efeito_aplicado\n    for each statement execute function efeito_aplicado_guardado();\n", "",
	},
	{"the ledger: keeps keys", hardening, "when (new.chave is distinct from old.chave or", "when (false or"},
	{"the ledger: keeps events", hardening, "or new.evento_id is distinct from old.evento_id\n", "\n"},
	{"the ledger: keeps kinds", hardening, "\n          or new.tipo_efeito is distinct from old.tipo_efeito)", ")"},
	{"the ledger: keys are bounded", boundedNames, "octet_length(new.chave) > 1025 or ", ""},
	{"the ledger: kinds are bounded", boundedNames, " or octet_length(new.tipo_efeito) > 512", ""},
	{"the ledger: runs are bounded", boundedNames, "or octet_length(new.execucao_id) > 512 ", ""},
	{"the ledger: names up to their bounds are taken", boundedNames, "if tg_op = 'INSERT' and", "if false and"},
	{
		"the ledger: runs are bounded later", hardening, "    when (octet_length(new.execucao_id) > 512 or octet",
		"    when (octet",
	},
	{
		"the ledger: reasons are bounded later", hardening,
		"    when (octet_length(new.execucao_id) > 512 or octet_length(new.motivo) > 512)",
		"    when (octet_length(new.execucao_id) > 512)",
	},
	{"the ledger: reasons are bounded", boundedNames, " or octet_length(new.motivo) > 512", ""},
}
