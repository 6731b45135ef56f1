package main

const (
	approvedRows     = "../batch/handler/state/approved.go"
	approvedWrites   = "../batch/engine/state.go"
	approvedProof    = "../batch/engine/proof.go"
	approvedColumns  = "../batch/handler/state/column.go"
	approvedStops    = "../batch/send/stop.go"
	approvedRecovery = "../batch/store/recovery/standin.go"
	approvedDoubts   = "../batch/store/recovery/doubts.go"
	approvedJobs     = "../batch/engine/runner/work.go"
	approvedAhead    = "../batch/rows/write/ahead.go"
	approvedFolds    = "../batch/rows/write/unreached.go"
	approvedFollowed = "../batch/rows/teamrows/followed.go"
	approvedDeleted  = "../batch/rows/teamrows/deleted.go"
	approvedDiff     = "../batch/rows/teamrows/diff.go"
	approvedCreated  = "../batch/rows/write/deleted.go"
	approvedReader   = "../batch/handler/projection/reader.go"
	approvedAges     = "../batch/send/age.go"
)

// approvedFiles are tested through the commands.
var approvedFiles = []string{
	approvedRows, approvedWrites, approvedProof, approvedColumns, approvedStops, approvedRecovery, approvedDoubts,
	approvedJobs, approvedAhead, approvedFolds, approvedFollowed, approvedReader, approvedAges,
	approvedDeleted, approvedDiff, approvedCreated,
}

// A repair does what was approved, and an emergency command does not rely on its own host's configuration.
var approving = []mutant{
	{"approved: an edited row stays", approvedWrites, `if run.Simulation != "" {`, "if false {"},
	{
		"approved: progress is no edit", approvedRows,
		"and (event.versao <= diff.antes_versao) is not true", "and false",
	},
	{
		"approved: an old version is no progress", approvedRows,
		"and (event.versao <= diff.antes_versao) is not true", "",
	},
	{"approved: old values are an edit", approvedRows, `else {{template "written already" .}} and`, "else false and"},
	{"approved: a revert is no edit", approvedRows, "and revertido_em is null and {{", "and {{"},
	{
		"approved: a later write is proved", approvedRows,
		"where diff.depois_versao = stored.{{.Version}}", "where false",
	},
	{"approved: a new key is proved", approvedRows, "count(distinct eventos) > 1", "count(*) < 0"},
	{"approved: a far key is looked up", approvedRows, "shown.pedido_id is null or ", ""},
	{"approved: the rows end as shown", approvedProof, `if r.Simulation == "" {`, "if true {"},
	{"approved: an override is not astray", approvedRows, "where kept.chave = {{.Event}}", "where false"},
	{"approved: case counts", approvedColumns, "case c.Nondeterministic:", "case false:"},
	{"desk: a stop binds every name", approvedStops, "stops[other] = name", "_, _ = other, name"},
	{"desk: a recovery needs some handler", approvedRecovery, "len(untaken) > 0 && !takesSome", "false"},
	{"desk: the ledger shows a consumer", approvedRecovery, "where entry.evento_id = event.id", "where false"},
	{"desk: unknown handlers are in doubt", approvedRecovery, "len(list) > 0 && !record.Sends(s.Rules)", "false"},
	{"recovery: approved corrections", approvedDoubts, "return s.markApproved(ctx, loss)", "return nil"},
	{"overtake: sources before the plan", approvedJobs, "r.catchUpToPlan(ctx);", "ctx.Err();"},
	{"overtake: sources before the write", approvedJobs, "r.catchUpToWrite(ctx, job.Args.Execution);", "ctx.Err();"},
	{"overtake: an unread source leaves rows", approvedAhead, "gaps.unread = unread[0].Name", ""},
	{
		"overtake: an outrun row is named", approvedAhead,
		"event != nil && outrun[event.Order]", "event != nil && outrun == nil",
	},
	{"overtake: another apply repairs a row", approvedAhead, " or depois_versao > folded.version", ""},
	{
		"overtake: another apply has the same code", approvedAhead,
		" and other.significado is not distinct from apply.significado", "",
	},
	{"overtake: a fold stops", approvedFolds, "thread.Until = min(thread.Until, event.Version-1)", ""},
	{"overtake: a fold leaves", approvedFolds, "overtaking[event.Order].IsZero()", "false"},
	{
		"overtake: only a consumer's rows", approvedFollowed,
		"where antes_versao is distinct from depois_versao and", "where false and",
	},
	{"overtake: other rows show a consumer", approvedFollowed, "= hasConsumer ||", "= hasConsumer && false ||"},
	{
		"overtake: the ledger shows a consumer", approvedFollowed,
		"and entry.execucao_id = @consumer", "and @consumer::text is null",
	},
	{"overtake: a touched row may hold more", approvedFollowed, "written.depois_estado = stored.image", "true"},
	{"overtake: a kind that is left out is owed", approvedFolds, "rule := simulated.Rules[", "rule := target.Rules["},
	{
		"overtake: an event that nobody was shown", approvedFolds,
		"or @simulation::text <> '' and", "or @simulation::text <> '' and false and",
	},
	{"deleted: a created row is doubted", approvedCreated, "if hasLaterEvent {", "if false {"},
	{"deleted: it is in no diff", approvedDiff, "err == nil && len(deleted) > 0", "false"},
	{"deleted: only by a deletion", approvedDeleted, "e.Leads() && e.Delete", "e.Leads()"},
	{"deleted: a fold passes the deletion", approvedFolds, "e.Delete && !facts[e.Position].HasRow", "false"},
	{"left out: a key is passed", approvedReader, " || r.LeftOut[event.OrderID]", ""},
	{"age: an old effect waits", approvedAges, "(maxAge > 0 || mayBeBacklog)", "mayBeBacklog"},
	{"age: an abandoned refusal is not retried", silenceRefuser, "policy.OnFailure = ledger.Keep", ""},
	{"age: a released effect goes", approvedAges, "entry.reenvio or entry.reaberto or entry.pode_ter_saido", "false"},
}
