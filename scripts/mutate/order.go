package main

const (
	orderSQL      = "../batch/send/ordersql.go"
	orderFind     = "../batch/send/order.go"
	orderLong     = "../batch/send/longkeys.go"
	orderPlan     = "../batch/send/plan.go"
	orderDispatch = "../batch/send/dispatch.go"
	orderResume   = "../batch/send/resume.go"
)

// orderFiles are tested in batch/engine.
var orderFiles = []string{orderSQL, orderFind, orderLong, orderPlan, orderDispatch, orderResume}

// No effect overtakes one that it depends on, and none waits for another.
var order = []mutant{
	{"in order: an unread event holds", orderSQL, "d.id <> @live) and case", "d.id <> @live) and false and case"},
	{"in order: also for a correction in the own chunk", orderSQL, "or @blind::boolean and", "or false and"},
	{"in order: also one in a live gap", orderSQL, " or e.posicao >= (", " or false and e.posicao >= ("},
	{"in order: a waiting effect holds", orderSQL, "posicao = e.posicao offset 0) w", "false offset 0) w"},
	{"in order: an open row holds", orderSQL, "` where not` +", "` where false and not` +"},
	{"in order: a refusal does not clear", orderSQL, "(f.desfecho is distinct from 'recusado' or", "(true or"},
	{"in order: a failure holds", orderSQL, "where execucao_id in (@live, @own)", "where false"},
	{"in order: behind events that want nothing", orderFind, "l.behind == nil && len(events) == most", "false"},
	{"long past: an unread event holds", orderLong, "as unread from debtor)", "as unread from debtor where false)"},
	{"long past: one in a live gap", orderLong, "ao_vivo_lacuna where", "ao_vivo_lacuna where false and"},
	{"long past: a waiting effect", orderLong, "efeito_espera where", "efeito_espera where false and"},
	{"long past: a failure", orderLong, "and encerrada_em is null", "and false"},
	{"long past: a reservation", orderLong, "estado = 'reservado'", "false"},
	{"long past: an uncertain effect", orderLong, "estado = 'incerto'", "false"},
	{"long past: a refusal", orderLong, "desfecho = 'recusado'", "false"},
	{"long past: among many unsettled effects", orderLong, "budget)\n\t\tand (select", "budget)\n\t\tis not null and (select"},
	{"long past: among many unread events", orderLong, "from unsettled) < (", "from unsettled) <= ("},
	{"in order: within a chunk", orderPlan, "if before != nil && t.outcome == undecided {", "if false {"},
	{"in order: a chain", gateChain, "case f.wasSent():", "case true:"},
	{"in order: nothing after a discarded effect", gateChain, "case f.status.Result == ledger.Discarded:", "case f.status.Result == ledger.Discarded:\n\t\tcase false:"},
	{"in order: only success lets the next one pass", orderDispatch, " && t.isFinal():", ":"},
	{"in order: a slow provider makes way", orderDispatch, "if d.makeWay(ctx) {", "if false {"},
	{"in order: what did not wait counts once", orderResume, "= !originals[thread],", "= false,"},
}
