package main

const (
	changeTables    = "../schema/migrations/00074_mudanca.sql"
	changeAccepts   = "../batch/handler/accepted/accepted.go"
	changeConcludes = "../batch/judge/deploy/finding.go"
	changeEvidence  = "../batch/judge/past/evidence.go"
	changeLikeness  = "../batch/judge/past/versions.go"
	changeApproves  = "../batch/store/approval/approve.go"
	changeStore     = "../batch/store/approval/change.go"
	changeKeeps     = "../batch/store/finding/accept.go"
)

var changeDecides = function("replay/mudanca_decide")

// changeFiles are tested through the commands.
var changeFiles = []string{
	changeTables, changeAccepts, changeConcludes, changeLikeness, changeApproves, changeStore,
	changeKeeps, changeDecides,
}

// New code is compared with the past, and what a person accepted stays as it is.
var changes = []mutant{
	{"change: no decision in a new row", changeTables, "new.decidida_em, new.nota) > 0)", "new.nota) > 9)"},
	{"change: a decision has a note", changeTables, `coalesce(nota, '') ~ '\S'`, "true"},
	{"change: an acceptance stays", changeDecides, "(acrescidos is null or not new.aceito @> old.aceito)", "false"},
	{"change: the role decides", changeDecides, "    new.decidida_por := session_user;\n", ""},
	{"change: accepted up to the archive's end", changeDecides, "new.aceito_ate := (select", "perform (select"},
	{
		"change: accepted unless told", changeAccepts,
		"not @rewrites::boolean and", "@rewrites::boolean is not null and",
	},
	{"change: accepted columns stay", changeAccepts, "if !hasValues", "if hasValues"},
	{
		"change: only its own doing", changeConcludes,
		"earlier.Add(r.Earlier)", "ofDeploy.Add(r.Earlier)",
	},
	{
		"change: no results are no evidence", changeEvidence,
		"likeness == Equal", "(likeness == Equal || likeness == NoResults)",
	},
	{"change: unproven is no agreement", doubtDecides, "\t\tfinding.Prove()\n", ""},
	{"change: no results are no agreement", changeLikeness, "\t\treturn NoResults\n", "\t\treturn Equal\n"},
	{"change: doubt needs accepting", changeApproves, "if preview.Doubted && ", "if false && preview.Doubted && "},
	{"change: no acceptance beside a repair", changeKeeps, "if len(repairing) > 0 {", "if len(repairing) > 9 {"},
	{"change: no approval from before an acceptance", changeStore, "len(since) == 0 {", "len(since) < 9 {"},
}
