package main

// The sources by which a night leaves alone what it cannot rebuild, and says what speaks against an approval.
const (
	rebuildExaminer  = "../batch/rows/doubtful/examiner.go"
	rebuildTypes     = "../batch/rows/doubtful/types.go"
	rebuildSample    = "../batch/rows/doubtful/sample.go"
	rebuildBeginning = "../batch/rows/doubtful/beginning.go"
	rebuildWriter    = "../batch/rows/write/doubtful.go"
	rebuildSending   = "../batch/judge/objection/sending.go"
	rebuildSources   = "../batch/events/source/changed.go"
	rebuildInStep    = "../batch/rows/repaired/instep.go"
	rebuildUntold    = "../batch/rows/repaired/untold.go"
)

// rebuildFiles are tested through the commands.
var rebuildFiles = []string{
	rebuildExaminer, rebuildTypes, rebuildSample, rebuildBeginning, rebuildWriter, rebuildSending, rebuildSources,
	rebuildInStep, rebuildUntold,
}

var rebuilds = []mutant{
	{"rebuild: an apply leaves the row", rebuildWriter, "return !isDoubted\n", "return true || !isDoubted\n"},
	{"rebuild: the effects are in doubt too", rebuildExaminer, "doubt.IsWeak || len(doubt.Types) == 0 {", "doubt.IsWeak || true {"},
	{"rebuild: a missing row is written", rebuildExaminer, "return !hasRow[key] })", "return !hasRow[key] && false })"},
	{"rebuild: a kept row is no witness", rebuildExaminer, "own.NewestVersion <= decidedVersion", "own.NewestVersion < 0*decidedVersion"},
	{"rebuild: a snapshot ends the doubt", rebuildExaminer, "delete(histories, snapshot.Key)", "_ = snapshot"},
	{"rebuild: rows that agree clear a type", rebuildTypes, "if !mostDiffer(accused) {", "if false {"},
	{"rebuild: a bad day clears a type", rebuildTypes, " && !dayHadOtherFault:", " && (true || dayHadOtherFault):"},
	{"rebuild: two types excuse each other", rebuildTypes, "countAgreeing(s.keysWith(other)) == 0", "false"},
	{"rebuild: mended rows accuse a type", rebuildSample, `if e.apply == "" {`, "if true {"},
	{"rebuild: nine in ten are enough", rebuildBeginning, "case beginsAfter(sampled.usual):", "case false:"},
	{"rebuild: later rows that agree clear a beginning", rebuildBeginning, "mostDiffer(ofLater) && ", "len(ofLater) > 0 && "},
	{"objection: a seed is no consumer", silenceCoverage, "not starts_with(execucao_id, 'semeadura/') and ", ""},
	{"objection: a canary's rows are no consumer's", silenceUnrecorded, "else not exists (", "else true or not exists ("},
	{"objection: a common content is no twin", rebuildSending, "having min(pedido_id) = max(pedido_id)", ""},
	{"objection: an event has gained the key", rebuildSources, " && !isSought[string(row.Order)]", ""},
	{"objection: older rows are read too", rebuildSources, "read >= newestRows; err", "read < 0; err"},
	{"beside: a step searches a small table", rebuildInStep, "if isSmall {", "if isSmall && false {"},
	{"beside: a step tries all its values", rebuildInStep, "store(byValue)", "store(byName)"},
	{"beside: a step whose rows are all known", rebuildUntold, "@handler <> all(completa_para) and", "true and"},
	{"beside: another session's savepoint", besideNotes, "if coalesce(disputadas, '{}') = '{}' then", "if true then"},
}
