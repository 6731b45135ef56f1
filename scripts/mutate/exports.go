package main

const (
	exportMessages = "../batch/exports/seed/messages.go"
	exportJoin     = "../batch/exports/seed/join.go"
	exportFailures = "../batch/exports/seed/failures.go"
	exportReopens  = functionFolder + "seed/semeadura_reabre.sql"
)

// seedFiles are tested by the package of seeds.
var seedFiles = []string{seedAmends, exportMessages, exportJoin, exportFailures, exportReopens}

var exports = []mutant{
	{"export: a failure ends its message", exportMessages, "when failed_at is null or succeeded_at > failed_at then", "when failed_at is null or succeeded_at is not null then"},
	{"export: an opening is no message", exportMessages, "when has_reaction then 'opening'", "when has_reaction then 'sent'"},
	{"export: an open outcome is no match", exportJoin, "when first.outcome = 'open' then", "when false then"},
	{"export: a reference counts at any later time", exportJoin, "` + ownerless + `, reach_from, 'infinity')", "` + ownerless + `, reach_from, reach_to)"},
	{"export: a cited message is no match", exportJoin, "where causa is null and linha in (", "where false and linha in ("},
	{"export: an own message proves no other", exportJoin, "(own.chave <> owners.chave is true)::int", "0"},
	{"export: a failure is asked about once", exportFailures, "and has_failed and saida > suspect.known_failure", "and has_failed"},
	{"export: a message by hand stops a resend", exportFailures, "where suspect.awaits_resend", "where false"},
	{"export: failures only on record", exportReopens, "    perform ESQUEMA.semeadura_consta(p_registro);\n", ""},
	{"export: only the row that was compared", exportReopens, " and e.atualizado_em = falha.vista", ""},
	{"export: a corrected content stays", exportReopens, "pode_ter_saido = corrigido", "pode_ter_saido = false"},
}
