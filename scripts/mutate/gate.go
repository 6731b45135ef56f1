package main

const (
	gateLeft     = "../batch/send/abandoned.go"
	gateWithdraw = "../batch/send/withdrawal.go"
	gateChain    = "../batch/send/chain.go"
	gateRead     = "../batch/send/ledgerstatus.go"
	gateCorrect  = "../batch/send/corrections.go"
	gateRules    = "../batch/send/guards.go"
	gateChunk    = "../batch/send/chunk.go"
	gateSweep    = "../batch/send/sweepwork.go"
	gateDoubts   = "../batch/store/recovery/doubts.go"
	gating       = "../schema/migrations/00072_portao.sql"
)

var (
	portal    = function("ledger/efeito_aplicado_portao")
	covers    = function("restore/efeito_duvida_cobre")
	withdraws = function("withdraw/efeito_retira")
	standing  = function("waiting/reprocessamento_situacao")
)

// gateFiles are tested in batch/engine first.
var gateFiles = []string{
	gating, gateLeft, gateRules, gateChunk, gateSweep,
	gateChain, gateWithdraw, gateRead, gateCorrect, gateDoubts, portal, covers, withdraws, standing,
	function("stop/efeito_detido"), function("withdraw/reprocessamento_retira"), function("withdraw/efeito_seguido"),
	function("restore/reprocessamento_duvidoso"), function("purge/expurgo_poupa"),
}

// Every call passes the same rules, and what must not leave is withdrawn.
var gate = []mutant{
	{"gate: a stop of all", portal, "p.tipo_efeito = '' or ", ""},
	{"gate: a stop of a kind", portal, " or new.tipo_efeito = any(p.nomes)", ""},
	{"gate: a stop passes what is settled", portal, "f.estado <> 'reservado' or ", ""},
	{"gate: a stop passes a lost reply", portal, " or f.dono = new.dono", ""},
	{"gate: a stopped apply", portal, "if parada or detido then", "if parada then"},
	{"gate: the original statements too", gating, " or new.dono is null)\n", ")\n"},
	{"gate: open for one statement", gating, "is distinct from new.execucao_id || statement_timestamp()::text)", "is null)"},
	{"gate: open only without any stop", portal, "if not (paradas or duvida", "if not (duvida"},
	{"gate: a pause holds the sweep", function("stop/efeito_detido"), "situacao = 'pausado' or ", ""},
	{"gate: no resend from before the end", function("stop/efeito_detido"), " and v.criado_em > fim", ""},
	{"gate: the sweep withdraws for an ended apply", gateLeft, `case reservation.ApplyState != "":`, "case false:"},
	{"gate: the end of an apply withdraws", function("withdraw/reprocessamento_retira"), "(new) <> 'retirado' then", "(new) is not null then"},
	{"gate: a revert ends an apply", standing, " or r.revertido_em >= r.terminado_em then", " then"},
	{"gate: a repair has the whole scope", standing, "(n.posicao_de is null\n", "(true\n"},
	{"gate: a repair sends every kind", standing, "where k.regra ->> 'Mode' = 'aplicar' and", "where false and"},
	{"gate: a purge spares the list of an approval", function("purge/expurgo_poupa"), ", r.simulacao_id]", "]"},
	{"gate: deletes only what never left", withdraws, "when not f.pode_ter_saido then", "when true then"},
	{"gate: withdraws no call in flight", withdraws, " or not (f.livre or v.vencida)", ""},
	{"gate: a refusal is remembered", withdraws, "when f.reaberto then", "when false then"},
	{"gate: a cancellation closes no refusal", withdraws, " and m <> 'retirado-cancelado'", ""},
	{"gate: a consumer may retry", withdraws, "when f.reenvio or v.vencida or", "when true or"},
	{
		"gate: what may have left holds its key", gateWithdraw,
		"task.outcome = outcomeUncertain\n\t\t\tstillBlocks = true", "stillBlocks = false",
	},
	{"gate: a refusal is owed again", gateRead, "s.reopenWithdrawnRefusals(ctx, work); err", "error(nil); err"},
	{"gate: a dropped follower is on record", function("withdraw/efeito_seguido"), "where not exists", "where exists"},
	{"gate: an outdated correction holds nothing", gateCorrect, "if isUnsent && ", "if isUnsent && false && "},
	{"gate: no retraction with a content", gateCorrect, "if task.correction.hasWrongKind {", "if false {"},
	{"gate: a withdrawn refusal leads nothing", gateChain, "entry.Result == ledger.Refused && ", "false && "},
	{
		"gate: an uncertain correction may need another", gateCorrect,
		"t.correction.Behind || t.correction.hasWrongKind ||", "",
	},
	{"gate: a restored correction may need another", gateCorrect, " && t.correction.Truth != nil", " && false"},
	{"gate: no follower waits for what nobody sends", gateChain, "prerequisite.hasNoSender():", "false:"},
	{"gate: every part leads", gateChain, "if outcome != outcomeUnsent &&", "if false && outcome != outcomeUnsent &&"},
	{"gate: a fold is asked anew after a deploy", gateChunk, "if run.wasRedeployed {", "if false {"},
	{"gate: an apply sends what was released", gateRead, "work.tasks[i].adoptResend()", "_ = i"},
	{"gate: a dropped follower needs no approval", gateRules, "(*Sender).dropBrokenChains,", ""},
	{
		"gate: an apply's correction holds", orderFind,
		"inspection.Corrections = record.Corrections(run.Rules)", "inspection.Corrections = nil",
	},
	{"gate: in doubt by position", covers, " and (d.posicoes @> p_posicao) is not false", ""},
	{"gate: in doubt after a late cancellation", function("restore/reprocessamento_duvidoso"), "when 'retirado' then", "when 'retirado' then false and"},
	{"gate: in doubt, what an apply owes", gateDoubts, "if !record.Sends(apply.Rules) {", "if true {"},
	{"gate: in doubt, a blind consumer's lag", gateDoubts, "if !checkpoint {", "if false {"},

	{"in doubt: of that event", portal, "where e.id = new.evento_id and t", "where t"},
	{"in doubt: from an instant on", covers, "p_ocorrido >= d.desde and ", ""},
	{"in doubt: up to an instant", covers, " and p_ocorrido < d.ate", ""},
	{"in doubt: by the type of the event", portal, " and t.tipo in (e.tipo, '')", ""},
	{"in doubt: any type", portal, "(e.tipo, '')", "(e.tipo)"},
	{"in doubt: any kind", portal, "(new.tipo_efeito, '')", "(new.tipo_efeito)"},
	{"in doubt: by the kind of the effect", portal, "(t.efeito in (new.tipo_efeito, '') or", "(true or"},
	{"in doubt: not what the ledger knows", portal, "    on conflict (chave) do nothing; --", "    ; --"},
	{"in doubt: is not reserved", portal, "    if found then\n", "    if false then\n"},
	{"in doubt: corrections too", portal, "or d.motivo = 'restaurado' and exists", "or false and exists"},
	{"in doubt: corrections only after a restore", portal, "or d.motivo = 'restaurado' and exists", "or exists"},
	{"in doubt: a function for the ledger", portal, "is distinct from 'ESQUEMA.efeito_aplicado'::regclass then", "is null then"},
	{"open: efeito_aplicado_portao", portal, "revoke execute on function ESQUEMA.efeito_aplicado_portao() from public;\n", ""},
}
