package main

const (
	tableMarks     = "../batch/handler/state/mark.go"
	tableKeys      = "../batch/handler/state/rowkey.go"
	tableWrites    = "../batch/handler/state/table.go"
	tableAltered   = "../batch/handler/state/altered.go"
	tableCache     = "../batch/query/table.go"
	tableMarkedKey = "../batch/handler/projection/marked.go"
	statedVersions = "../batch/handler/process/version.go"
)

// tableFiles are tested through the commands.
var tableFiles = []string{tableMarks, tableKeys, tableWrites, tableAltered, tableCache, tableMarkedKey}

// A handler may own a part of the application's table, and its code may be elsewhere.
var tables = []mutant{
	{"table: a marked row is no state", tableKeys, `return same + " and " + t.mark.isUnmarked(row)`, "return same"},
	{"table: a marked row gets no effect", tableMarkedKey, "== state.MarkedVersion", "== -1"},
	{"table: a marked key is not created again", tableMarks, "m where %s is not true))", "m where %s and false))"},
	{"table: a row with required columns is updated", tableWrites, "len(t.Required()) > 0 || ", ""},
	{"table: a constraint sees the team's values", tableWrites, "return a.Checked", "return false"},
	{"table: a migration is noticed", tableAltered, "digest != t.definition.digest", `digest == ""`},
	{"table: an altered table is read again", tableCache, "if t.WasJustCompared() {", "if true {"},
	{"version: another one gives no answers", statedVersions, "case version != p.version:", "case false:"},
	{"version: code elsewhere must state one", statedVersions, `version == "" && p.isElsewhere()`, "false"},
}
