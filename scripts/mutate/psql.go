package main

const (
	sessionSwitch  = "../batch/teamcode/teamsql/session.go"
	sessionWrites  = "../batch/teamcode/teamsql/write.go"
	sessionValues  = "../batch/teamcode/teamsql/values.go"
	strictWrites   = "../batch/rows/giveway/strict.go"
	statementLanes = "../batch/send/throttle.go"
	statementPacer = "../batch/rows/throttle/pacer.go"
	ownJobs        = "../batch/record/jobqueue/jobqueue.go"
	jobEngine      = "../batch/engine/runner/workers.go"
	erasedEffects  = "../batch/store/purge/unarchived.go"
	valuesFirst    = "../batch/handler/accepted/beforewriting.go"

	statementRouting = "../batch/provider/statement/routing.go"
	statementSetting = "../batch/provider/statement/transaction.go"
)

// psqlFiles are tested through the command line.
var psqlFiles = []string{
	sessionSwitch, sessionWrites, sessionValues, strictWrites, statementLanes, statementPacer, ownJobs, jobEngine,
	erasedEffects, valuesFirst,
}

var asInPsql = []mutant{
	{"psql: the role's isolation", sessionSwitch, `pgx.TxIsoLevel(role["default_transaction_isolation"])`, "pgx.ReadCommitted"},
	{"psql: images keep their form", sessionWrites, "slices.ContainsFunc(jsonFormats, s.differsIn)", "false"},
	{"psql: text stays text in JSON", sessionValues, "case wanted.isJSON():", "case false:"},
	{"psql: a trigger gets the isolation", strictWrites, "IsoLevel: b.isolation", ""},
	{"psql: a strict write waits first", strictWrites, "lock table estado_apagado in share row exclusive mode", "select"},
	{"psql: a routed row counts", statementRouting, "after-before)", "0*(after-before))"},
	{"psql: a notification has its own transaction", statementSetting, "OneAtATime: isAlone", "OneAtATime: isAlone && false"},
	{"psql: nothing stays in the session", statementSetting, "Store(isAlone)", "Store(false)"},
	{"psql: the throttle holds statements", statementLanes, "|| d.work.Live {", "|| true {"},
	{"psql: the throttle counts rows", statementPacer, "max(rows, 1)", "1"},
	{"psql: only its own queues", ownJobs, "and (queue in (", "and (true or queue in ("},
	{"psql: fetches only its own jobs", jobEngine, "FetchOnlyKnownKinds: true", "FetchOnlyKnownKinds: false"},
	{"psql: is never River's leader", jobEngine, "LeaderElectionDisabled: true", "LeaderElectionDisabled: false"},
	{"psql: an erasure names unarchived effects", erasedEffects, "filter (where criado_em < @cutoff)", "filter (where false)"},
	{"psql: an erasure waits for a source", erasedEffects, "hasSources && reach.Before(cutoff)", "false"},
	{"psql: accepted values before any row", valuesFirst, "if table == nil {", "if true {"},
}
