package main

// The sources by which a night leaves alone what it cannot rebuild, and says what speaks against an approval.
const (
	rebuildExaminer  = "../batch/rows/doubtful/examiner.go"
	rebuildGroups    = "../batch/rows/doubtful/groups.go"
	rebuildHistories = "../batch/rows/doubtful/history.go"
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
	rebuildExaminer, rebuildGroups, rebuildSample, rebuildBeginning, rebuildWriter, rebuildSending, rebuildSources,
	rebuildInStep, rebuildUntold, rebuildHistories,
}

var rebuilds = []mutant{
	{"rebuild: an apply leaves the row", rebuildWriter, "finals[key].Fate = projection.Poison", ""},
	{"rebuild: the effects are in doubt too", rebuildExaminer, "case matter:", "case matter && false:"},
	{
		"rebuild: a rejected message holds its row", rebuildExaminer,
		"doubts[key] = Doubt{RejectedBy: source}", "_, _ = key, source",
	},
	{"rebuild: a missing row is held", rebuildExaminer, "row == nil || !row.agrees", "row != nil && !row.agrees"},
	{"rebuild: a kept row is no witness", rebuildHistories, "upTo <= h.decidedVersion", "upTo < 0"},
	{"rebuild: a snapshot ends the doubt", rebuildHistories, "delete(histories, snapshot.Key)", "_ = snapshot"},
	{"rebuild: rows that agree clear a type", rebuildGroups, "case !mostAgree(accused):", "case true:"},
	{
		"rebuild: a lacking member makes a group", rebuildExaminer,
		"subject.Changes && history != nil", "false && history != nil",
	},
	{
		"rebuild: a type may delete rows", rebuildExaminer,
		"err = e.addDeletions(ctx, q, subjects, doubts)", "_ = e.addDeletions",
	},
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
