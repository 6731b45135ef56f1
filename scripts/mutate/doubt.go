package main

const (
	doubtDecides = "../batch/judge/deploy/doubt.go"
	doubtLineage = "../batch/judge/past/doubt.go"
	doubtReverts = "../batch/judge/deploy/refer.go"
)

// doubtFiles are tested through the commands.
var doubtFiles = []string{doubtDecides, doubtLineage, doubtReverts}

// Evidence that is out of view clears no code.
var doubting = []mutant{
	{
		"evidence: undigested events back nothing", doubtDecides,
		"case v.hasUnexplained(", "case false && v.hasUnexplained(",
	},
	{"evidence: lost evidence keeps it", doubtDecides, "= finding.hasLostEvidence", "= false"},
	{
		"evidence: a member is left undecided", doubtDecides,
		" || slices.ContainsFunc(v.Found.Members, v.isUndecided)", "",
	},
	{"evidence: a changed member is cleared", doubtDecides, "&& !hasChanged", "&& (!hasChanged || true)"},
	{"evidence: an acknowledgement stands", doubtDecides, "!suspect.Closed", "true"},
	{"evidence: age clears no code", doubtDecides, "if found.Last.Before(v.From) {", "if false {"},
	{
		"evidence: a repair decides only its members", doubtDecides,
		"wasRepaired := v.WasApplied &&", "wasRepaired := v.WasApplied ||",
	},
	{"evidence: overruled code stays so", doubtDecides, "lost.add(1, true)", ""},
	{"evidence: a part was accepted", doubtDecides, " || other.Stance == change.AgreesAsAccepted", ""},
	{
		"evidence: only erased differences count", judgeDayResults,
		"max(0, before.countBlamed()-result.countBlamed())", "1",
	},
	{"evidence: a rollback is trusted", doubtLineage, "mayBeKept := !isRollback", "mayBeKept := true"},
	{"evidence: the same code is suspected", doubtLineage, "!wasLeftBehind || !isRollback", "!wasLeftBehind"},
	{
		"evidence: an acceptance does not end it early", changeKeeps,
		"facts.HasLostEvidence = ", "_ = ",
	},
	{"evidence: a fix leaves the bug behind", doubtLineage, "case !earlier.isDoubted:", "case earlier.Settled:"},
	{"evidence: verify shares the doubt", doubtLineage, "&& latest.isCompared", "&& false"},
	{"evidence: an earlier erasure takes none", judgeRecords, "object('Purged'", "object('Others'"},
	{"evidence: a finding keeps earlier digests", judgeRecords, "day.fim > present.janela_de", "false"},
	{"evidence: a revert across a deploy", doubtReverts, "apply.criado_em < @seen", "apply.criado_em > @seen"},
}
