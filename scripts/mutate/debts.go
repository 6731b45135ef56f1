package main

const (
	debtRecords   = "../batch/record/debt/record.go"
	debtIsOpen    = functionFolder + "debt/efeito_devido_aberto.sql"
	debtsListed   = functionFolder + "debt/efeito_dividas.sql"
	permissions   = "../batch/send/permission.go"
	statementsRun = "../batch/send/binding/statements.go"
	repairCopy    = "../cmd/internal/repair/copy.go"
	repairOwed    = "../cmd/internal/repair/owed.go"
	repairShown   = "../cmd/internal/repair/shown.go"
)

// debtFiles are tested through the commands.
var debtFiles = []string{
	debtRecords, debtIsOpen, debtsListed, permissions, statementsRun, repairCopy, repairOwed, repairShown,
}

var debts = []mutant{
	{"debt: the lists are compared", debtRecords, "	if hasUnmet {", "	if false {"},
	{"debt: an override ends corrections alone", debtRecords, "when corrected_kind is not null and exists (", "when pedido_id in (select chave from excecao_valor) or exists ("},
	{"debt: an override ends a correction", debtRecords, "when corrected_kind is not null and exists (", "when false and exists ("},
	{"debt: another kind supersedes nothing", debtRecords, "corrected_kind = any(superseded_kinds)", "superseded_kinds is not null"},
	{"debt: a row behind the cursor is missed", repairCopy, "if eachCounts || len(wanted[i]) > 0 {", "if eachCounts && len(wanted[i]) > 0 {"},
	{"debt: a stop owes begun events alone", debtRecords, "(@has_ended::boolean or was_met or", "(@has_ended::boolean or true or"},
	{"debt: a stop owes begun events", debtRecords, "or was_met or is_left_out\n", "or is_left_out\n"},
	{"debt: a marked row closes none", debtRecords, "'superseded' and (tipo_efeito = any(@if_written::text[])", "'superseded' and (true"},
	{"debt: a deletion ends an event that is not begun", debtRecords, "when not is_begun and (outcome", "when false and (outcome"},
	{"debt: an erasure closes it", debtIsOpen, "e.metadados_origem ? 'apagado'", "false"},
	{"debt: a discard closes its chain", debtIsOpen, "exit when anterior is null", "exit"},
	{"debt: a withdrawn refusal is open", debtIsOpen, " and (f.desfecho = 'recusado' and f.motivo = 'retirado') is not true", ""},
	{"debt: a canary that may go on owes nothing", debtsListed, "or not r.em_curso)", "or true)"},
	{"debt: a resend has its configuration", permissions, "isSame := len(differences) == 0", "isSame := true"},
	{"debt: a host without the handler waits", permissions, "lacksHandler := !f.hasHandler(run.apply.Handler)", "lacksHandler := false"},
	{"debt: a resend has its own statement", statementsRun, "where chave = entry.chave and execucao_id = entry.execucao_id", "where false"},
	{"debt: a refused effect may be outdated", repairCopy, "case standings[key] == refusedOrGivenBack && isPlanned && isOutdated:", "case false:"},
	{"debt: the same query drops nothing", repairOwed, `apply.Meaning[key] == "" ||`, "true ||"},
	{"debt: a removed plan departs", repairShown, "return true, nil // A plan that was removed", "return false, nil //"},
}
