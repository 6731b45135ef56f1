package main

const (
	fileRecheck  = "../cmd/internal/repairplan/recheck.go"
	fileGroups   = "../cmd/internal/repairplan/groups.go"
	fileSurvey   = "../cmd/internal/repairplan/survey.go"
	fileUndo     = "../cmd/internal/repairplan/undo.go"
	fileExport   = "../cmd/internal/repairrun/seed.go"
	fileRewrites = functionFolder + "repair/reparo_regrava.sql"
)

// repairFileSources are tested through the commands.
var repairFileSources = []string{fileRecheck, fileGroups, fileSurvey, fileUndo, fileExport, fileRewrites}

var repairFiles = []mutant{
	{"file: a changed row is left", fileRecheck, "today[asked.id] == nil || !canonical.Equal(today[asked.id], asked.planned)", "today[asked.id] == nil || canonical.Equal(nil, asked.planned)"},
	{"file: an undecided row holds its group", fileGroups, "if s.isLeft(row) || !row.hasEnded(states) {", "if s.isLeft(row) {"},
	{"file: a late row is named", fileGroups, "if !isMember[row.Position] {", "if false {"},
	{"file: a row that is undone in part is named", fileSurvey, "if row.isTakenBack() && !row.isWhollyUndone() && !row.IsErased {", "if false {"},
	{"file: an undo waits for open steps", fileUndo, "(isWanted || mayBeWanted) && !e.hasEnded(states)", "mayBeWanted && false"},
	{"file: a begun row keeps its values", fileRewrites, "where efeito.iniciou)", "where false)"},
	{"file: a doubt about its export stops it", fileExport, "mayGoOn := !scope.IsOfRepairFile()", "mayGoOn := true"},
}
