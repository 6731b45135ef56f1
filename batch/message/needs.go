package message

import (
	"fmt"
	"slices"
	"time"

	"reprise.dev/reprise/schema/bilingual"
)

// Findings that need a person, and notes.
const (
	noRunner     Code = "sem-executor"
	runnerDied   Code = "executor-caiu"
	liveDied     Code = "ao-vivo-caiu"
	otherVersion Code = "versoes-diferem"
	otherSetting Code = "configuracoes-diferem"
	clocksDiffer Code = "relogios-diferem"
	refused      Code = "recusados"
	asked        Code = "em-consulta"
	abandoned    Code = "reservas-antigas"
	livePoison   Code = "ao-vivo-nao-processou"
	endedBut     Code = "terminou-mas"
	runFailed    Code = "replay-falhou"
	waitsAt      Code = "aguarda-em"
	bySelf       Code = "continua-sozinho"
	moreEnded    Code = "outros-terminaram"
	paused       Code = "pausado"
	standsStill  Code = "sem-avanco"
	awaitsFile   Code = "reparo-sem-arquivo"
	notInArchive Code = "ausentes-do-arquivo"
	slotMissed   Code = "disparo-nao-rodou"
	slotsMissed  Code = "disparos-perdidos"
	daysUndone   Code = "dias-por-aplicar"
	closeDay     Code = "encerrar-dia"
	slotFailed   Code = "disparo-falhou"
	slotsFailed  Code = "disparos-falhos"
	reportsLeft  Code = "relatorios-nao-enviados"
	counted      Code = "contados"
	atLeast      Code = "pelo-menos"
)

var needs = catalogue{
	noRunner: says(
		"no runner is up: no replay or schedule runs until one is started",
		"nenhum executor no ar: replays e agendamentos estão parados",
	),
	runnerDied: says("the runner on {maquina} died", "o executor em {maquina} caiu"),
	liveDied:   says("the live consumer on {maquina} died", "o consumidor ao vivo em {maquina} caiu"),
	otherVersion: says(
		"running processes have different versions: {versoes}",
		"os processos no ar têm versões diferentes: {versoes}",
	),
	otherSetting: says(
		"the process {processo} has another configuration than the one that started first: {diferencas}",
		"o processo {processo} tem outra configuração que o que subiu primeiro: {diferencas}",
	),
	clocksDiffer: says(
		"the clocks of this machine and of the database differ by {tempo}",
		"os relógios desta máquina e do banco diferem em {tempo}",
	),
	refused: counts(
		bilingual.Text{
			"{n} effect was refused by its provider: it was not delivered",
			"{n} efeito foi recusado pelo provedor: não foi entregue",
		},
		bilingual.Text{
			"{n} effects were refused by their provider: they were not delivered",
			"{n} efeitos foram recusados pelo provedor: não foram entregues",
		},
	),
	asked: counts(
		bilingual.Text{
			"{n} effect is uncertain, and waits for a look-up at its provider",
			"{n} efeito está incerto, e o provedor está sendo consultado",
		},
		bilingual.Text{
			"{n} effects are uncertain, and wait for a look-up at their provider",
			"{n} efeitos estão incertos, e o provedor está sendo consultado",
		},
	),
	abandoned: counts(
		bilingual.Text{
			"{n} effect has been reserved for more than {tempo}, and no sweep settled it",
			"{n} efeito está reservado há mais de {tempo}, e nenhuma varredura o resolveu",
		},
		bilingual.Text{
			"{n} effects have been reserved for more than {tempo}, and no sweep settled them",
			"{n} efeitos estão reservados há mais de {tempo}, e nenhuma varredura os resolveu",
		},
	),
	livePoison: counts(
		bilingual.Text{"the live consumer could not process {n} event", "o consumidor ao vivo não pôde processar {n} evento"},
		bilingual.Text{"the live consumer could not process {n} events", "o consumidor ao vivo não pôde processar {n} eventos"},
	),
	endedBut:  says("{replay} ended, but {porque}", "{replay} terminou, mas {porque}"),
	runFailed: says("{replay} failed: {porque}", "{replay} falhou: {porque}"),
	waitsAt:   says("{replay} waits at {parte}%: {porque}", "{replay} espera em {parte}%: {porque}"),
	bySelf: says(
		"it resumes by itself when the provider answers again",
		"retoma sozinho quando o provedor voltar a responder",
	),
	moreEnded: counts(
		bilingual.Text{"{n} more replay failed or is partial", "mais {n} replay falhou ou ficou parcial"},
		bilingual.Text{"{n} more replays failed or are partial", "mais {n} replays falharam ou ficaram parciais"},
	),
	paused:      says("{replay} is paused until a person resumes it", "{replay} está pausado até que alguém o retome"),
	standsStill: says("{replay} does not move, for no known reason", "{replay} está travado, sem motivo conhecido"),
	awaitsFile: says("{replay} is unfinished, and no running process has its repair file",
		"{replay} não terminou, e nenhum processo em execução tem o arquivo do reparo"),
	notInArchive: counts(
		bilingual.Text{"{replay}: {n} position is not in the archive", "{replay}: {n} posição não está no arquivo"},
		bilingual.Text{"{replay}: {n} positions are not in the archive", "{replay}: {n} posições não estão no arquivo"},
	),
	slotMissed: says(
		`schedule "{tarefa}" did not run at {ultimo|15:04}`,
		`agendamento "{tarefa}" não rodou às {ultimo|15:04}`,
	),
	slotsMissed: says(
		`schedule "{tarefa}" did not run {n} times, last at {ultimo|15:04}`,
		`agendamento "{tarefa}" não rodou {n} vezes, a última às {ultimo|15:04}`,
	),
	daysUndone: counts(
		bilingual.Text{
			`schedule "{tarefa}" has not applied {n} day: {dia}`,
			`agendamento "{tarefa}" não aplicou {n} dia: {dia}`,
		},
		bilingual.Text{
			`schedule "{tarefa}" has not applied {n} days, the first of them {dia}`,
			`agendamento "{tarefa}" não aplicou {n} dias, o primeiro deles {dia}`,
		},
	),
	closeDay:   says("to give that day up: {comando} --note TEXT", "para desistir desse dia: {comando} --note TEXTO"),
	slotFailed: says(`schedule "{tarefa}" failed: {porque}`, `agendamento "{tarefa}" falhou: {porque}`),
	slotsFailed: says(
		`schedule "{tarefa}" failed {n} times; the last reason: {porque}`,
		`agendamento "{tarefa}" falhou {n} vezes; o último motivo: {porque}`,
	),
	reportsLeft: counts(
		bilingual.Text{"{n} report could not be sent: {porque}", "{n} relatório não pôde ser enviado: {porque}"},
		bilingual.Text{
			"{n} reports could not be sent, the last one because: {porque}",
			"{n} relatórios não puderam ser enviados, o último porque: {porque}",
		},
	),
	counted: says("{n} {que}", "{n} {que}"),
	atLeast: says("at least {que}", "pelo menos {que}"),
}

// NoRunner: no process works replays, sweeps or fires schedules.
func NoRunner() Message { return say(noRunner, nil) }

// RunnerDied: a runner stopped its heartbeats without shutting down.
func RunnerDied(machine string) Message { return say(runnerDied, Args{"maquina": machine}) }

// LiveDied: a live consumer stopped its heartbeats without shutting down.
func LiveDied(machine string) Message { return say(liveDied, Args{"maquina": machine}) }

func OtherVersions(versions []string) Message {
	return say(otherVersion, Args{"versoes": texts(versions)})
}

// OtherSettings: a process has another configuration than the oldest one. differences are [OtherValue] messages.
func OtherSettings(machine string, pid int, differences []Message) Message {
	return say(otherSetting, Args{"processo": fmt.Sprintf("%s:%d", machine, pid), "diferencas": differences})
}

func ClocksDiffer(by time.Duration) Message { return say(clocksDiffer, Args{"tempo": by}) }

// Refused: the provider definitely refused n effects.
func Refused(n int64) Message { return say(refused, Args{"n": n}) }

// Asked: a look-up may still settle n uncertain effects.
func Asked(n int64) Message { return say(asked, Args{"n": n}) }

// Abandoned: n reservations are much older than any sweep leaves them.
func Abandoned(n int64, age time.Duration) Message { return say(abandoned, Args{"n": n, "tempo": age}) }

func LivePoison(n int64) Message { return say(livePoison, Args{"n": n}) }

// EndedBut: a replay is partial for a reason that needs a person.
func EndedBut(replay string, why Message) Message {
	return say(endedBut, Args{"replay": replay, "porque": why})
}

func ReplayFailed(replay string, why Message) Message {
	return say(runFailed, Args{"replay": replay, "porque": why})
}

// WaitsAt: a replay waits at a percentage.
func WaitsAt(replay string, percent int64, why Message) Message {
	return say(waitsAt, Args{"replay": replay, "parte": percent, "porque": why})
}

// ResumesBySelf: a replay continues without a person when its provider answers.
func ResumesBySelf() Message { return say(bySelf, nil) }

func MoreEnded(n int64) Message { return say(moreEnded, Args{"n": n}) }

func Paused(replay string) Message { return say(paused, Args{"replay": replay}) }

// StandsStill: a replay runs without progress and without a reason for waiting.
func StandsStill(replay string) Message { return say(standsStill, Args{"replay": replay}) }

// AwaitsRepairFile says that an unfinished replay of a repair file has nobody to work it.
func AwaitsRepairFile(replay string) Message { return say(awaitsFile, Args{"replay": replay}) }

func NotInArchive(replay string, n int64) Message {
	return say(notInArchive, Args{"replay": replay, "n": n})
}

// SlotsMissed: a schedule did not run at n slots; last is the newest.
func SlotsMissed(task string, n int64, last time.Time) Message {
	if n == 1 {
		return say(slotMissed, Args{"tarefa": task, "ultimo": last})
	}
	return say(slotsMissed, Args{"tarefa": task, "n": n, "ultimo": last})
}

// DaysUndone counts the days whose applies a schedule has missed, and names the first.
func DaysUndone(task string, n int64, first string) Message {
	return say(daysUndone, Args{"tarefa": task, "n": n, "dia": first})
}

// CloseDayWith names the command that closes such a day without an apply.
func CloseDayWith(command string) Message { return say(closeDay, Args{"comando": command}) }

// SlotsFailed: why is the reason of the last failure.
func SlotsFailed(task string, n int64, why Message) Message {
	if n == 1 {
		return say(slotFailed, Args{"tarefa": task, "porque": why})
	}
	return say(slotsFailed, Args{"tarefa": task, "n": n, "porque": why})
}

// ReportsUnsent: why is the reason of the last failure.
func ReportsUnsent(n int64, why Message) Message {
	return say(reportsLeft, Args{"n": n, "porque": why})
}

// Counted is a number with a stored value, such as the reason of uncertain effects.
func Counted(n int64, what Word) Message { return say(counted, Args{"n": n, "que": what}) }

// AtLeast marks a count that stopped at its limit.
func AtLeast(what Message) Message { return say(atLeast, Args{"que": what}) }

// Settles reports whether the reason is settled in the ledger and no longer concerns the replay, as with uncertain
// effects.
func (m Message) Settles() bool {
	return m.code == uncertain || m.code == leftToReview || m.code == effectsOvertaken || m.code == owed
}

// Troubled reports whether a replay waits because of a failure. It may be temporary; a person should know if it lasts.
func (m Message) Troubled() bool {
	if why, ok := m.args["porque"].(Message); ok && (m.code == provider || m.code == lastSaid) {
		return why.Troubled()
	}
	return slices.Contains([]Code{retry, failing, probing, refusing, shutOut, putOff}, m.code) || m.holdsWrites()
}

// ForProvider reports whether a replay waits for its provider.
func (m Message) ForProvider() bool { return m.code == provider }

// WaitsForPerson reports whether the reason for waiting needs a person.
func (m Message) WaitsForPerson() bool {
	return slices.Contains([]Code{noProvider, noHostMeans, interrupted, lagHidden, lagUnavailable}, m.code)
}
