package main

const (
	earlierVerdicts = "../batch/judge/deploy/earlier/verdicts.go"
	earlierLifted   = "../batch/judge/deploy/earlier/lifted.go"
)

// earlierFiles are tested through the commands.
var earlierFiles = []string{earlierVerdicts, earlierLifted}

// An acceptance is refused for each wrong value that is left from before the deploy, and for no other.
var earlierFaults = []mutant{
	{"earlier: an override excuses only its columns", earlierVerdicts, "kept.valores ? member.key", "true"},
	{"earlier: a mended column is no fault", earlierVerdicts, "present.value = cell.expected", "false"},
	{"earlier: another wrong value mends nothing", earlierVerdicts, " and present.value = cell.expected", ""},
	{"earlier: a replaced value is no fault", earlierVerdicts, "present.value <> cell.found", "false"},
	{"earlier: a later version alone mends nothing", earlierVerdicts, " and present.value <> cell.found", ""},
	{"earlier: a fold builds on a wrong value", earlierVerdicts, "if not .Folds", "if true"},
	{"earlier: a fold's mended row may go on", earlierVerdicts, ">= @faulty_rows::bigint", "< -@faulty_rows::bigint"},
	{"earlier: a corrected message is no fault", earlierVerdicts, "where modo = 'aplicar'", "where false"},
	{"earlier: an overridden message is no fault", earlierVerdicts, "kept.chave = event.pedido_id", "false"},
	{"earlier: a lifted value is a fault", earlierLifted, "->member.name = member.value", " is null"},
	{"earlier: a lifted value can be mended", earlierLifted, "(member.effect is not null or", "(true or"},
	{"earlier: a lifted message is a fault", earlierLifted, "(member.effect is not null or", "(false or"},
	{"earlier: a fold builds on a lifted value", earlierLifted, "if .Folds", "if false"},
	{"earlier: a lifted value can be kept anew", earlierLifted, "again.chave = kept.chave", "false"},
	{"earlier: a check takes a lifted value over", earlierLifted, "event.pedido_id = kept.chave", "false"},
	{"earlier: a lifted value can be repaired", earlierLifted, "where member.effect is null and", "where false and"},
	{"earlier: a lifted value can be corrected", earlierLifted, "corrected.chave = member.effect", "false"},
	{"earlier: a lifted value can be brought back", earlierLifted, " and revertido_em is null", ""},
	{"earlier: a lifted value needs its day", earlierLifted, "event.ocorrido_em <@ any(checked.days)", "checked.days <> '{}'"},
	{"earlier: a lifted value needs its version", earlierLifted, "event.versao >= kept.versao", "true"},
	{"earlier: a lifted value needs a whole check", earlierLifted, "not verdict.restante ? 'Unfinished'", "true"},
}
