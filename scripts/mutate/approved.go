package main

const (
	approvedRows     = "../batch/state/approved.go"
	approvedWrites   = "../batch/engine/writing.go"
	approvedProof    = "../batch/engine/proof.go"
	approvedColumns  = "../batch/state/catalogue.go"
	approvedStops    = "../batch/send/stop.go"
	approvedRecovery = "../batch/store/recover.go"
)

// approvedFiles are tested through the commands.
var approvedFiles = []string{
	approvedRows, approvedWrites, approvedProof, approvedColumns, approvedStops, approvedRecovery,
}

// A repair does what was approved, and an emergency command does not rely on its own host's configuration.
var approving = []mutant{
	{"approved: an edited row stays", approvedWrites, `if run.Simulation != "" {`, "if false {"},
	{"approved: progress is no edit", approvedRows, "and (e.versao <= d.antes_versao) is not true", "and false"},
	{"approved: an old version is no progress", approvedRows, "and (e.versao <= d.antes_versao) is not true", ""},
	{"approved: the rows end as shown", approvedProof, `if r.Simulation == "" {`, "if true {"},
	{"approved: an override is not astray", approvedRows, "where kept.chave = astray.pedido_id", "where false"},
	{"approved: case counts", approvedColumns, "case c.Nondeterministic:", "case false:"},
	{"desk: a stop binds every name", approvedStops, "stops[other] = name", "_, _ = other, name"},
	{"desk: a recovery needs the handlers", approvedRecovery, "s.knowsConsumers(ctx);", "ctx.Err();"},
}
