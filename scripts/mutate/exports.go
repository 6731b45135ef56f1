package main

const exportReopens = functionFolder + "seed/semeadura_reabre.sql"

// seedFiles are tested by the package of seeds.
var seedFiles = []string{seedAmends, matchMessages, matchNear, matchFailures, exportReopens}

var exports = []mutant{
	{"export: a failure ends its message", matchMessages, "if failure == 0 || succeeded > failure {", "if failure == 0 || succeeded != 0 {"},
	{"export: an opening is no message", matchMessages, "\t\treturn opening\n", "\t\treturn sent\n"},
	{"export: a reference counts at any later time", matchNear, "{lasting, ownerless, ever},", ""},
	{"export: a cited message is no match", matchNear, "if isContested {\n\t\t\te.Doubt", "if false {\n\t\t\te.Doubt"},
	{"export: a failure is asked about once", matchFailures, "max(inSpan.From, e.Entry.KnownUntil()+1)", "inSpan.From"},
	{"export: a message by hand stops a resend", matchFailures, "if !m.isOwn {", "if false {"},
	{"export: failures only on record", exportReopens, "    perform ESQUEMA.semeadura_consta(p_registro);\n", ""},
	{"export: only the row that was compared", exportReopens, " and e.atualizado_em = falha.vista", ""},
	{"export: a corrected content stays", exportReopens, "pode_ter_saido = corrigido", "pode_ter_saido = false"},
}
