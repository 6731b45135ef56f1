package main

const (
	raisedRows     = "../batch/rows/teamrows/raised.go"
	raisedEvidence = "../batch/rows/teamrows/unrepaired.go"
	raisedWrites   = "../batch/rows/write/raised.go"
	raisedCompares = "../batch/judge/past/raised.go"
	raisedVerdicts = "../batch/judge/check/raised.go"
)

// raisedFiles are tested through the commands.
var raisedFiles = []string{raisedRows, raisedEvidence, raisedWrites, raisedCompares, raisedVerdicts}

// A wrong row stays wrong when events without a state raise its version.
var raising = []mutant{
	{"raised: other rows are named", raisedVerdicts, "stateless.rows > 0", "stateless.rows < 0"},
	{"raised: a later state ends it", raisedRows, "&& state.Version == row.StateVersion", "&& true"},
	{"raised: other columns stay", raisedRows, "return slices.Contains(row.KeptColumns, column) ||", "return true ||"},
	{"raised: a changed row is named", raisedRows, "withChanged: true", "withChanged: false"},
	{"raised: another type may have set it", raisedRows, " || row.HasOtherType", ""},
	{"raised: a revert brings it back", raisedEvidence, " or revertido_em is not null", ""},
	{"raised: a lift brings it back", raisedEvidence, "lifted.suspensa_em is not null", "false"},
	{
		"raised: decided values count", judgeExpects,
		"firstUndecided := event.Version + 1", "firstUndecided := version + 1",
	},
	{"raised: lag does not hide it", raisedCompares, " && !p.isLag(later[key])", ""},
	{"raised: an apply waits for the archive", raisedWrites, " && row.IsRepairable", ""},
	{"raised: a failed event mends nothing", raisedRows, "&& !event.Purged() {", "&& false {"},
	{"raised: an apply waits for a failed event", raisedRows, "&& !hasFailure[row.Key]", "&& hasFailure != nil"},
	{"raised: a lost type mends nothing", raisedRows, "bool_or(not was_taken)", "bool_or(true)"},
	{"raised: an apply waits for a lost type", raisedRows, "bool_or(was_taken)", "bool_or(false)"},
	{"raised: a deploy mends nothing", raisedRows, "&& len(row.KeptColumns) > 0", "&& false"},
	{
		"raised: an edit before the lock stays", raisedWrites,
		"append(busy, unwritable...)", "append(busy, unwritable[:0]...)",
	},
	{"raised: a replaced deploy keeps its simulation", judgeRecords, "simulation.terminado_em is null)`", "false)`"},
}
