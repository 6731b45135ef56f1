package main

const (
	raisedRows     = "../batch/internal/teamrows/raised.go"
	raisedWrites   = "../batch/write/raised.go"
	raisedCompares = "../batch/internal/past/raised.go"
	raisedVerdicts = "../batch/internal/check/raised.go"
)

// raisedFiles are tested through the commands.
var raisedFiles = []string{raisedRows, raisedWrites, raisedCompares, raisedVerdicts}

// A wrong row stays wrong when events without a state raise its version.
var raising = []mutant{
	{"raised: a verdict counts the row", raisedVerdicts, "keys.all = append(keys.all, key)", ""},
	{"raised: an altered row is checked again", raisedVerdicts, "if !row.IsAsShown {", "if false {"},
	{"raised: other rows are named", raisedVerdicts, "stateless.rows > 0", "stateless.rows < 0"},
	{"raised: a later state ends it", raisedRows, " && state.Version == row.StateVersion", ""},
	{"raised: a later simulation passes it on", raisedRows, "::bigint < diff.antes_versao", "::bigint < 0"},
	{"raised: a deploy's finding counts", raisedRows, "@handler and estado = 'aberta'", "@handler and false"},
	{"raised: decided values count", judgeExpects, "firstUndecided := e.Version + 1", "firstUndecided := version + 1"},
	{"raised: lag does not hide it", raisedCompares, " && !p.isLag(later[key])", ""},
	{"raised: an apply writes only what was shown", raisedWrites, " && row.IsAsShown", ""},
	{"raised: an apply waits for the archive", raisedWrites, " && row.IsArchived", ""},
	{"raised: a replaced deploy keeps its simulation", judgeRecords, "simulation.terminado_em is null)`", "false)`"},
}
