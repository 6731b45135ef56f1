package main

const (
	orderSQL      = "../batch/send/ordersql.go"
	orderFind     = "../batch/send/order.go"
	orderPlan     = "../batch/send/plan.go"
	orderDispatch = "../batch/send/dispatch.go"
	orderResume   = "../batch/send/resume.go"
)

// orderFiles are tested in batch/engine.
var orderFiles = []string{orderSQL, orderFind, orderPlan, orderDispatch, orderResume}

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
	{"in order: within a chunk", orderPlan, "if before != nil && t.outcome == undecided {", "if false {"},
	{"in order: a chain", gateChain, "case f.wasSent():", "case true:"},
	{"in order: nothing after a discarded effect", gateChain, "case f.status.Result == ledger.Discarded:", "case f.status.Result == ledger.Discarded:\n\t\tcase false:"},
	{"in order: only success lets the next one pass", orderDispatch, " && t.isFinal():", ":"},
	{"in order: a slow provider makes way", orderDispatch, "if d.makeWay(ctx) {", "if false {"},
	{"in order: what did not wait counts once", orderResume, "= !originals[thread],", "= false,"},
}
