package main

const (
	transactsNew    = "transactnew.go"
	transacts       = "transactonce.go"
	statementRuns   = "../batch/provider/statement/run.go"
	statementValues = "../batch/provider/statement/statement.go"
	queryRuns       = "../batch/handler/queryresults.go"
	queryRows       = "../batch/handler/queryrows.go"
	seedAmends      = functionFolder + "seed/semeadura_emenda.sql"
	queryShape      = "../batch/handler/queryshape.go"
)

// teamSQLFiles are tested in their own packages.
var teamSQLFiles = []string{
	statementRuns, statementValues, queryRuns, queryRows, queryShape, statementRouting, statementSetting,
}

var teamSQL = []mutant{
	{"transact: not after a restore", transacts, "l.place.check(&batch)", ""},
	{"large group: the gate holds nothing", transactsNew, "coalesce(current_setting('reprise.portao', true), '') <> ''", "true"},
	{"large group: its keys are new", transactsNew, "where chave = key offset 0", "where false"},
	{"large group: a taken key rolls it back", transactsNew, "instant order by key", "instant order by key on conflict do nothing"},
	{"transact: not after another provider", transacts, "q.r.Attempt > 1 && !q.r.Resend;", "false;"},
	{"transact: after a person's resend", transacts, "q.r.Attempt > 1 && !q.r.Resend;", "q.r.Attempt > 1;"},
	{"transact: a failed write is taken back", transacts, "rollback to savepoint", "release savepoint"},
	{"transact: a failure is of one effect", transacts, "len(writing) > 1:\n\t\treturn errMixed", "len(writing) > 1:\n\t\treturn failure"},
	{"transact: a lost commit keeps its outcome", transacts, "q.outcome = *earlier", "q.outcome = withoutAttempt(q.status)"},
	{"statement: must touch a row", statementRuns, "return r.Rows == 0", "return false"},
	{"statement: deferred constraints are its own", statementRuns, "`set constraints all immediate`", "`select`"},
	{"statement: has a time limit", statementRuns, "set_config('statement_timeout', $1, true)", "$1::text"},
	{"statement: a lock is no refusal", statementRuns, "case giveway.Met(err):", "case false:"},
	{"statement: null only where expected", statementValues, "gjson.Null && !p.mayNull", "gjson.Null && false"},
	{"statement: no absent member", statementValues, "case !value.Exists():", "case false:"},
	{"statement: not with an unknown told", statementValues, `content.Str == "unknown"`, "false"},
	{"amend: only what a seed has recorded", seedAmends, "and starts_with(e.execucao_id, 'semeadura/') and e.tentativa_em is null", ""},
	{"amend: not behind a correction", seedAmends, "c.tipo_efeito = any(p_corretoras)", "false"},
	{"query: only reads", queryRuns, "'transaction_read_only', 'on'", "'transaction_read_only', 'off'"},
	{"query: no unknown event", queryRuns, "if len(ids) == 0 {", "if true {"},
	{"query: no key twice", queryRows, "a.Kind == b.Kind && a.Part == b.Part", "a.Kind == b.Kind && false"},
	{"query: sees the other events", queryShape, "alone = alone && pinned().MatchString(", "_ = pinned().MatchString("},
}
