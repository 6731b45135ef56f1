package main

// The sources that hold an effect although the ledger lacks it.
const (
	silenceCoverage   = "../batch/send/hold/coverage.go"
	silenceUnrecorded = "../batch/send/hold/unrecorded.go"
	silenceAccepted   = "../batch/send/hold/accepted.go"
	silenceOvertaken  = "../batch/send/hold/overtaken.go"
	silenceRefuser    = "../batch/send/refuser.go"
	silenceSequence   = "../batch/send/keyorder.go"
	silenceRenamed    = "../batch/send/renamed.go"
	silenceOutdated   = "../batch/send/outdated.go"
)

// silenceFiles are tested through the commands.
var silenceFiles = []string{
	silenceCoverage, silenceUnrecorded, silenceAccepted, silenceOvertaken, silenceRefuser, silenceSequence,
	silenceRenamed, silenceOutdated,
}

var silence = []mutant{
	{"coverage: a replay is no consumer", silenceCoverage, "from reprocessamento where modo = 'aplicar'", "from reprocessamento where false"},
	{"coverage: a period has ends", silenceUnrecorded, "and periodo @> suspect.ocorrido_em", ""},
	{"coverage: an answer is for its keys", silenceAccepted, "nome = @name and pedido_id = key", "nome = @name"},
	{"coverage: a renamed event had another id", silenceRenamed, "if isAlike &&", "if false && isAlike &&"},
	{"sequence: an overtaken effect waits", silenceOvertaken, "where newest.versao > asked.versao", "where false"},
	{"sequence: a later version waits", silenceSequence, "range byProvider {", "range map[string]tasksByKey{} {"},
	{"outdated: a resend is owed", silenceOutdated, "if !isOutdated ||", "if true || !isOutdated ||"},
}
