package main

const (
	lostWrites       = "../cmd/internal/service/lostwrites.go"
	lostWritesMarked = "../tui/internal/screen/review/lostwrites.go"
	lostRuns         = "../cmd/internal/repair/session/restore.go"
	lostRunsOfFile   = "../cmd/internal/repair/doubts/restore.go"
)

// lostWorkFiles are tested through the commands.
var lostWorkFiles = []string{lostWrites, lostWritesMarked, lostRuns, lostRunsOfFile}

// lostWork has the conditions under which a person is told of work that a restore has lost.
var lostWork = []mutant{
	{"lost: only after a restore", lostWrites, " and motivo = 'restaurado'", ""},
	{"lost: only a statement", lostWrites, "= slices.Contains(", "= true || slices.Contains("},
	{"lost: a step of a repair file", lostWrites, `'{"IsStatement": true}'`, `'{"IsStatement": 0}'`},
	{"lost: the dashboard confirms none in bulk", lostWritesMarked, "counts.lostWrites.Load() > 0", "false"},
	{"lost: a run only under --nothing-sent", lostRuns, "if !s.NothingSent {", "if false {"},
	{"lost: a run only if something was lost", lostRuns, "decisao = 'recuperar' and ", ""},
	{"lost: a run only for a month", lostRuns, " and criado_em > now() - interval '30 days'", ""},
	{"lost: no doubt of a step in review", lostRunsOfFile, " && !slices.Contains(kindsInDoubt, count.Kind)", ""},
	{
		"lost: a doubt of a step that the backup lacks", lostRunsOfFile,
		"!slices.Contains(kindsInDoubt, count.Kind)", "len(kindsInDoubt) == 0",
	},
	{"lost: no doubt of a step with an export", lostRunsOfFile, " && !p.IsCoveredByExport(count)", ""},
	{"lost: no doubt of an undo", lostRunsOfFile, " || p.Printer.IsUndo", ""},
	{"lost: a repair names only uncertain statements", fileNeeds, "Uncertain] > 0", "Uncertain] >= 0"},
	{"lost: a dump loaded in place", function("restore/efeito_servidor"), "if aqui.recarregada", "if false"},
}
