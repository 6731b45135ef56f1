package message

import (
	"strconv"
	"time"

	"reprise.dev/reprise/schema/bilingual"
)

// Findings about work that has stopped, or was skipped, without an error.
const (
	olderRunner   Code = "executor-antigo"
	olderLive     Code = "ao-vivo-antigo"
	passOverdue   Code = "passada-atrasada"
	passDied      Code = "passada-caiu"
	passFailed    Code = "passada-falhou"
	notFired      Code = "ninguem-dispara"
	archiveEmpty  Code = "arquivo-sem-eventos"
	archiveStale  Code = "arquivo-parado"
	liveBehind    Code = "ao-vivo-atrasado"
	liveStuck     Code = "ao-vivo-travado"
	liveBeyond    Code = "ao-vivo-alem-do-fim"
	liveDown      Code = "ao-vivo-parado"
	liveForeign   Code = "ao-vivo-de-outro"
	liveSlow      Code = "ao-vivo-lento"
	importedFirst Code = "importado-antes"
	dismissNote   Code = "dispensa-sem-nota"
	noOpenFailure Code = "sem-falha-aberta"
	noLive        Code = "sem-ao-vivo"
	liveStillUp   Code = "ao-vivo-no-ar"
)

var silences = catalogue{
	olderRunner: says(
		"the runner on {maquina} (pid {pid}, version {versao}) is older than the database, and gets no work: stop it, and start the new program",
		"o executor em {maquina} (pid {pid}, versão {versao}) é mais antigo que o banco, e não recebe trabalho: pare-o, e inicie o programa novo",
	),
	olderLive: says(
		"the live consumer on {maquina} (pid {pid}, version {versao}) is older than the database, and lacks its newer rules: restart it with the new program",
		"o consumidor ao vivo em {maquina} (pid {pid}, versão {versao}) é mais antigo que o banco, e não conhece as regras novas: reinicie-o com o programa novo",
	),
	passOverdue: says(
		"a pass is overdue: the last one began at {inicio}; look at the crontab or timer, and its log",
		"uma passada está atrasada: a última começou em {inicio}; veja o crontab ou o timer, e o log dele",
	),
	passDied:   says("the pass that began at {inicio} died", "a passada que começou em {inicio} caiu"),
	passFailed: says("the last pass failed: {porque}", "a última passada falhou: {porque}"),
	notFired: says(
		`schedule "{tarefa}" was due at {previsto}, and no runner took it: is it in their configuration?`,
		`agendamento "{tarefa}" era para {previsto}, e nenhum executor o assumiu: ele está na configuração deles?`,
	),
	archiveEmpty: says("the archive has no event up to now", "o arquivo não tem nenhum evento até agora"),
	archiveStale: says(
		"the archive gets no events: its newest is of {ultimo}, and status.archive_age allows {limite}",
		"o arquivo não recebe eventos: o mais recente é de {ultimo}, e status.archive_age permite {limite}",
	),
	liveBehind: counts(
		bilingual.Text{"{n} event waits for the live consumer of {de}", "{n} evento espera o consumidor ao vivo de {de}"},
		bilingual.Text{"{n} events wait for the live consumer of {de}", "{n} eventos esperam o consumidor ao vivo de {de}"},
	),
	liveStuck: says("the live consumer of {de} cannot work", "o consumidor ao vivo de {de} não consegue trabalhar"),
	liveBeyond: says(
		"the live consumer of {de} skips all events up to position {posicao}, and the archive ends at {fim}",
		"o consumidor ao vivo de {de} pula todos os eventos até a posição {posicao}, e o arquivo termina em {fim}",
	),
	liveDown: says("it is not running", "ele não está no ar"),
	liveForeign: says(
		"the program that keeps its checkpoint has stopped or is behind, at position {posicao}",
		"o programa que mantém o checkpoint dele parou ou está atrasado, na posição {posicao}",
	),
	liveSlow: says("it is at work, and has not caught up", "ele está trabalhando, e ainda não ficou em dia"),
	importedFirst: says(
		"imported as history before the source gave it to the live consumer, which skips history",
		"importado como histórico antes de a origem entregá-lo ao consumidor ao vivo, que pula o histórico",
	),
	dismissNote: says(
		"say why these events need no repair: --note", "diga por que estes eventos não precisam de reparo: --note",
	),
	noOpenFailure: says(
		"the live consumer of {de} has no open failure at these positions",
		"o consumidor ao vivo de {de} não tem falha aberta nestas posições",
	),
	noLive: says("no live consumer of {de} has a checkpoint", "nenhum consumidor ao vivo de {de} tem checkpoint"),
	liveStillUp: says(
		"the live consumer of {de} worked in the last 30 seconds: stop it first, and wait that long",
		"o consumidor ao vivo de {de} trabalhou nos últimos 30 segundos: pare-o antes, e espere esse tempo",
	),
}

// PassOverdue: no pass has followed the one that began at an instant.
func PassOverdue(last time.Time) Message {
	return say(passOverdue, Args{"inicio": last.Truncate(time.Second)})
}

// PassDied: a pass stopped its heartbeats without ending.
func PassDied(began time.Time) Message {
	return say(passDied, Args{"inicio": began.Truncate(time.Second)})
}

func PassFailed(why Message) Message { return say(passFailed, Args{"porque": why}) }

// NotFired: runners were at work after a slot, and none claimed it.
func NotFired(task string, slot time.Time) Message {
	return say(notFired, Args{"tarefa": task, "previsto": slot})
}

func ArchiveEmpty() Message { return say(archiveEmpty, nil) }

// ArchiveStale: the newest event is older than the limit.
func ArchiveStale(newest time.Time, limit time.Duration) Message {
	return say(archiveStale, Args{"ultimo": newest.Truncate(time.Second), "limite": limit})
}

// LiveBehind: n events wait for a handler's live consumer; 0: it could not process one that came.
func LiveBehind(handler string, n int64) Message {
	if n == 0 {
		return say(liveStuck, Args{"de": handler})
	}
	return say(liveBehind, Args{"de": handler, "n": n})
}

// LiveBeyond: a live checkpoint lies beyond the archive's last position.
func LiveBeyond(handler string, position, last int64) Message {
	return say(liveBeyond, Args{
		"de": handler, "posicao": strconv.FormatInt(position, 10), "fim": strconv.FormatInt(last, 10),
	})
}

func LiveDown() Message { return say(liveDown, nil) }

// LiveForeign: only its checkpoint is known of a live consumer.
func LiveForeign(position int64) Message {
	return say(liveForeign, Args{"posicao": strconv.FormatInt(position, 10)})
}

func LiveSlow() Message { return say(liveSlow, nil) }

// ImportedFirst: an import of history archived an event that the live consumer should have processed.
func ImportedFirst() Message { return say(importedFirst, nil) }

func DismissNeedsNote() Message { return say(dismissNote, nil) }

func NoOpenFailure(handler string) Message { return say(noOpenFailure, Args{"de": handler}) }

func NoLive(handler string) Message { return say(noLive, Args{"de": handler}) }

func LiveStillUp(handler string) Message { return say(liveStillUp, Args{"de": handler}) }

// OlderProcess: a process with this role was left up during a migration.
func OlderProcess(role, machine string, pid int, version string) Message {
	args := Args{"maquina": machine, "pid": strconv.Itoa(pid), "versao": version}
	if role == "live" {
		return say(olderLive, args)
	}
	return say(olderRunner, args)
}
