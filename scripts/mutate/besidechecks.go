package main

const (
	besideForestalls = functionFolder + "repair/reparo_parecidos.sql"
	besideHolds      = functionFolder + "repair/reparo_retem.sql"
	besideAuthors    = functionFolder + "repair/reparo_autor.sql"
	besideNotes      = functionFolder + "repair/reparo_anota_transacao.sql"
	besideWrites     = "../batch/rows/write/repaired.go"
	besideCollects   = "../batch/rows/repaired/collect.go"
)

var besideFiles = []string{besideForestalls, besideHolds, besideAuthors, besideNotes, besideWrites, besideCollects}

// besideChecks take away the guards by which a repair file and a check know of each other.
var besideChecks = []mutant{
	{"beside: a later event is sent", besideForestalls, " and planejado_em >= e.ocorrido_em", ""},
	{"beside: the id of the key's row", besideForestalls, "unnest(valores || finais)", "unnest(valores)"},
	{"beside: an approval has seen a step", besideForestalls, "f.atualizado_em >= p_desde and ", ""},
	{"beside: another path after the approval", besideForestalls, "f.atualizado_em >= p_desde", "p_desde = '-infinity'"},
	{"beside: a resend leaves", besideHolds, "starts_with(r.motivo_antes, 'reparo/')", "false"},
	{"beside: a retry is held", besideHolds, "f.estado = 'reservado' and (f.livre", "false and (f.livre"},
	{"beside: a person takes a repair back", besideAuthors, "r.id = escrita.reescrita_por", "false"},
	{"beside: a later event replaces the row", besideAuthors, "p_dobra or p_comparada <= versao", "true"},
	{"beside: an earlier event does not", besideAuthors, "e.ocorrido_em < escrita.escrita_em", "false"},
	{"beside: a fold goes on from a kept value", besideAuthors, "x.vigente_em > escrita.escrita_em", "false"},
	{"beside: a fold builds on the row", besideAuthors, "p_dobra and p_antes_versao > versao", "false"},
	{"beside: a subtransaction writes", besideNotes, "primeira + distancia", "primeira"},
	{"beside: an apply leaves the row", besideWrites, `authors[key] != "" {`, `authors[key] == "none" {`},
	{"beside: an apply gives way to a step", besideWrites, "steps != batch.repairSteps", "steps < 0"},
	{"beside: a later step hides a row", besideCollects, "repair in (select repair from step where may_write_checked)", "false"},
	{"beside: a later repair hides a row", besideCollects, "where may_write_checked and is_unread", "where false"},
	{"beside: an override ends the claim on a fold", besideAuthors, "escrita.escrita_em < x.vigente_em", "false"},
}
