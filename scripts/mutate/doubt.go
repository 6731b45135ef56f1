package main

const (
	doubtDecides = "../batch/internal/deploy/doubt.go"
	doubtLineage = "../batch/internal/past/doubt.go"
	doubtReverts = "../batch/internal/deploy/refer.go"
)

// doubtFiles are tested through the commands.
var doubtFiles = []string{doubtDecides, doubtLineage, doubtReverts}

// Evidence that is out of view clears no code.
var doubting = []mutant{
	{"doubt: undigested events back nothing", doubtDecides, "case v.hasUnexplained(", "case false && v.hasUnexplained("},
	{"doubt: lost evidence keeps it", doubtDecides, "case finding.hasLostEvidence, ", "case "},
	{"doubt: a member is left undecided", doubtDecides, " || slices.ContainsFunc(v.Found.Members, v.isUndecided)", ""},
	{"doubt: a changed member is cleared", doubtDecides, "!v.hasChangedSince(suspect, m)", "true"},
	{"doubt: an acknowledgement stands", doubtDecides, "!suspect.Closed", "true"},
	{"doubt: age clears no code", doubtDecides, "if found.Last.Before(v.From) {", "if false {"},
	{"doubt: a repair decides only its members", doubtDecides, "wasRepaired := v.WasApplied &&", "wasRepaired := v.WasApplied ||"},
	{"doubt: overruled code stays so", doubtDecides, "lost.add(1, true)", ""},
	{"doubt: a part was accepted", doubtDecides, " || other.Stance == change.AgreesAsAccepted", ""},
	{"doubt: only erased differences count", judgeDayResults, "max(0, before.countBlamed()-result.countBlamed())", "1"},
	{"doubt: a rollback is trusted", doubtLineage, "!wasLeftBehind && !isRollback", "!wasLeftBehind"},
	{"doubt: the same code is suspected", doubtLineage, "!wasLeftBehind || !isRollback", "!wasLeftBehind"},
	{"doubt: an acceptance does not end it early", changeKeeps, " || mayHaveLostEvidence", " || (mayHaveLostEvidence && false)"},
	{"doubt: a finding keeps earlier digests", judgeRecords, "day.fim > present.janela_de", "false"},
	{"doubt: a revert across a deploy", doubtReverts, "apply.criado_em < @seen", "apply.criado_em > @seen"},
}
