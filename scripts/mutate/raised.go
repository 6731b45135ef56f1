package main

const (
	raisedRows   = "../batch/rows/teamrows/compare.go"
	raisedWrites = "../batch/rows/write/raised.go"
)

// raisedFiles are tested through the commands.
var raisedFiles = []string{raisedRows, raisedWrites}

// A wrong row stays wrong when events without a state raise its version.
var raising = []mutant{
	{"raised: a later state ends it", raisedRows, "newer[key].Standing = Superseded", "_ = key"},
	{"raised: an earlier day's state counts", raisedRows, "newest[row.OrderID].Carry(earlier[row.OrderID])", "_ = row"},
	{"raised: an apply mends it", raisedWrites, "batch.states[i] = raised[final.Order]", "_ = i"},
	{
		"raised: every such row is compared", raisedRows,
		"\t\t\trow.Standing = Raised", "\t\t\trow.Standing = Superseded",
	},
	{
		"raised: another type may have set it", rebuildExaminer,
		"doubts[key] = Doubt{LaterTypes: later}", "_, _ = key, later",
	},
	{
		"raised: decided values count", judgeExpects,
		"firstUndecided := event.Version + 1", "firstUndecided := version + 1",
	},
	{"raised: an apply waits for the archive", raisedRows, "case !later.IsArchived:", "case false:"},
	{
		"raised: a failed event mends nothing", judgeCompares,
		"case isUnknown && shown.HadOtherValues", "case false && isUnknown && shown.HadOtherValues",
	},
	{"raised: a replaced deploy keeps its simulation", judgeRecords, "simulation.terminado_em is null)`", "false)`"},
}
