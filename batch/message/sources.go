package message

import "reprise.dev/reprise/schema/bilingual"

// Findings about the sources of the archive.
const (
	sourceStopped  Code = "fonte-parada"
	sourceMissed   Code = "fonte-pulou"
	acceptMissed   Code = "fonte-encerrar"
	sourceFails    Code = "fonte-falha"
	sourceUnpulled Code = "fonte-sem-leitor"
	sourceBehind   Code = "fonte-atrasada"
	sourceWaits    Code = "fonte-espera"
	sourceRejects  Code = "fonte-rejeicoes"
)

var sources = catalogue{
	sourceStopped: says("source {fonte} has stopped: messages may be lost",
		"a fonte {fonte} parou: mensagens podem ter se perdido"),
	sourceMissed:   says("source {fonte} may have missed rows", "a fonte {fonte} pode ter deixado de ler linhas"),
	acceptMissed:   says("to close this: {comando} --note TEXT", "para encerrar isto: {comando} --note TEXTO"),
	sourceFails:    says("source {fonte} cannot be pulled", "a fonte {fonte} não pode ser lida"),
	sourceUnpulled: says("no runner pulls source {fonte}", "nenhum executor lê a fonte {fonte}"),
	sourceWaits:    says("source {fonte} cannot catch up", "a fonte {fonte} não consegue ficar em dia"),
	sourceBehind: counts(
		bilingual.Text{"source {fonte} has about {n} message left to pull", "falta ler cerca de {n} mensagem da fonte {fonte}"},
		bilingual.Text{"source {fonte} has about {n} messages left to pull", "falta ler cerca de {n} mensagens da fonte {fonte}"},
	),
	sourceRejects: counts(
		bilingual.Text{"{n} message of source {fonte} was rejected", "{n} mensagem da fonte {fonte} foi rejeitada"},
		bilingual.Text{"{n} messages of source {fonte} were rejected", "{n} mensagens da fonte {fonte} foram rejeitadas"},
	),
}

// SourceStopped says that a source waits until a person accepts a loss.
func SourceStopped(name string) Message { return say(sourceStopped, Args{"fonte": name}) }

// SourceMissed says that a source has gone on, although rows may have escaped it.
func SourceMissed(name string) Message { return say(sourceMissed, Args{"fonte": name}) }

// AcceptMissedWith names the command that closes that finding.
func AcceptMissedWith(command string) Message { return say(acceptMissed, Args{"comando": command}) }

// SourceFails says that the last pull of a source failed.
func SourceFails(name string) Message { return say(sourceFails, Args{"fonte": name}) }

// SourceUnpulled says that no process has pulled a source lately.
func SourceUnpulled(name string) Message { return say(sourceUnpulled, Args{"fonte": name}) }

// SourceWaits says that something in a source keeps its reader back.
func SourceWaits(name string) Message { return say(sourceWaits, Args{"fonte": name}) }

// SourceBehind estimates the messages that are left to pull.
func SourceBehind(name string, n int64) Message {
	return say(sourceBehind, Args{"fonte": name, "n": n})
}

// SourceRejects counts the messages that could not be archived.
func SourceRejects(name string, n int64) Message {
	return say(sourceRejects, Args{"fonte": name, "n": n})
}
