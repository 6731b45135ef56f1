package main

const (
	orderSQL      = "../batch/send/blockersql.go"
	orderFind     = "../batch/send/blockers.go"
	orderLong     = "../batch/send/longkeys.go"
	orderPlan     = "../batch/send/plan.go"
	orderDispatch = "../batch/send/dispatch.go"
	orderResume   = "../batch/send/resume.go"
	orderLive     = "../batch/engine/liveread.go"
)

// orderFiles are tested in batch/engine.
var orderFiles = []string{orderSQL, orderFind, orderLong, orderPlan, orderDispatch, orderResume, orderLive}

// No effect overtakes one that it depends on, and none waits for another.
var order = []mutant{
	{
		"in order: an unread event holds", orderSQL,
		"\tcase when run.id = @live\n", "\tfalse and case when run.id = @live\n",
	},
	{"in order: also for a correction in the own chunk", orderSQL, "(@skips_corrections::boolean and", "(false and"},
	{"in order: a wait covers no newer gap", orderLive, "last = chunk[len(chunk)-1].Position", ""},
	{"in order: also one in a live gap", orderSQL, " or event.posicao >= (", " or false and event.posicao >= ("},
	{
		"in order: a waiting effect holds", orderSQL,
		"posicao = event.posicao offset 0) waiting", "false offset 0) waiting",
	},
	{"in order: an open row holds", orderSQL, "` where not` +", "` where false and not` +"},
	{"in order: a refusal does not clear", orderSQL, "(entry.desfecho is distinct from 'recusado' or", "(true or"},
	{"in order: a failure holds", orderSQL, "where execucao_id in (@live, @own)", "where false"},
	{"in order: behind events that want nothing", orderFind, "nearest == nil && len(events) == perSpan", "false"},
	{
		"long past: an unread event holds", orderLong,
		"as unread from active_run)", "as unread from active_run where false)",
	},
	{"long past: one in a live gap", orderLong, "ao_vivo_lacuna where", "ao_vivo_lacuna where false and"},
	{"long past: a waiting effect", orderLong, "efeito_espera where", "efeito_espera where false and"},
	{"long past: a failure", orderLong, "and encerrada_em is null", "and false"},
	{"long past: a reservation", orderLong, "estado = 'reservado'", "false"},
	{"long past: an uncertain effect", orderLong, "estado = 'incerto'", "false"},
	{"long past: a refusal", orderLong, "desfecho = 'recusado'", "false"},
	{"long past: among many unsettled effects", orderLong, "budget)\n\t\tand (select", "budget)\n\t\tis not null and (select"},
	{"long past: among many unread events", orderLong, "from unsettled) < (", "from unsettled) <= ("},
	{"in order: within a chunk", orderPlan, "if eventBlocker != nil && task.outcome == outcomeUnsent {", "if false {"},
	{"in order: a chain", gateChain, "case prerequisite.wasSent():", "case true:"},
	{
		"in order: nothing after a discarded effect", gateChain,
		"== ledger.Discarded:", "== ledger.Discarded:\n\t\tcase false:",
	},
	{"in order: only success lets the next one pass", orderDispatch, " && task.isSentForGood() {", " {"},
	{"in order: a slow provider makes way", orderDispatch, "hasYielded = d.yieldIfSlow(ctx)", ""},
	{"in order: what did not wait counts once", orderResume, "if !needsTask[original] {", "if false {"},
}
