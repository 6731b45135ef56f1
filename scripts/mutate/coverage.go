package main

const (
	rotationHistory = "../batch/judge/internal/rotation/history.go"
	rotationTurns   = "../batch/judge/internal/rotation/turn.go"
	rotationQueues  = "../batch/store/slots/checks.go"
	silenceTraces   = "../batch/judge/internal/silence/silence.go"
	undoneWork      = "../batch/status/undone.go"
	unversionedRows = "../batch/handler/accepted/unversioned.go"
	rowsAhead       = "../batch/judge/check/otherkeys.go"
	verdictRemarks  = "../batch/query/remarks.go"
)

// coverageFiles are tested through the commands.
var coverageFiles = []string{
	rotationHistory, rotationTurns, rotationQueues, silenceTraces, verdictRemarks,
	undoneWork, unversionedRows, rowsAhead,
}

// "All is well" covers every row and the consumer, and one cause is one finding.
var covering = []mutant{
	{"unproven: an edit is no undone work", undoneWork, ", (antes_esperado->'Version')::bigint)", ")"},
	{"unproven: an event may be overtaken", unversionedRows, "least(now()", "greatest(now()"},
	{"unproven: no version is guessed", unversionedRows, "if version == 0 {", "if version < 0 {"},
	{
		"unproven: a restored version mends no value", rowsAhead,
		"keys := slices.AppendSeq(slices.Collect(maps.Keys(c.aheadRows)),", "keys := slices.AppendSeq([]string{},",
	},
	{
		"covers: a row that was right is a finding", rotationHistory,
		"case known.WasChecked, known.WasInLap &&", "case false &&",
	},
	{
		"covers: its repair sends nothing", rotationQueues,
		"rules = base.SuppressKinds(rules, s.Kinds())", "_ = base.SuppressKinds",
	},
	{
		"covers: a lift takes back what was said", rotationHistory,
		"decision.suspensa_em > finding.criado_em", "false",
	},
	{
		"covers: a night has a budget", rotationTurns,
		"t.SpentEvents += events", "",
	},
	{
		"covers: doubted code takes no turn", rotationTurns,
		" and not version.duvidosa", "",
	},
	{
		"covers: a replay's effect is no trace", silenceTraces,
		"where id = entry.execucao_id", "where false",
	},
	{
		"covers: an apply's row is no trace", silenceTraces,
		"diff.depois_versao = event.versao", "false",
	},
	{
		"covers: a cleared deploy is not blamed", judgeCauses,
		"case isCleared, ", "case ",
	},
	{
		"covers: another sort has another cause", verdictRemarks,
		"&& !hasOtherCause", "&& (!hasOtherCause || true)",
	},
}
