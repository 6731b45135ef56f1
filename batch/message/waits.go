package message

import (
	"strconv"
	"time"

	"reprise.dev/reprise/schema/bilingual"
)

// Reasons why a replay waits, and why a provider takes no calls.
const (
	gap         Code = "lacuna"
	inFlight    Code = "em-curso"
	backoff     Code = "aguardam-tentativa"
	provider    Code = "provedor"
	noProvider  Code = "provedor-desconhecido"
	overlap     Code = "posicoes-ocupadas"
	retry       Code = "nova-tentativa"
	givenUp     Code = "trabalho-abandonado"
	failing     Code = "falhas-seguidas"
	refusing    Code = "recusas-seguidas"
	shutOut     Code = "remetente-barrado"
	putOff      Code = "efeito-adiado"
	lastSaid    Code = "ultimas-palavras"
	probing     Code = "falhou-sondando"
	closedHours Code = "fora-do-horario"
	rateUsedUp  Code = "ritmo-esgotado"
	lookUpDown  Code = "consulta-sem-resposta"
	askedToWait Code = "pediu-espera"
	otherMeant  Code = "configurado-de-outro-modo"
	leftToOther Code = "para-outra-maquina"
	noHostMeans Code = "outra-configuracao"
	otherValue  Code = "outro-valor"
	noValue     Code = "sem-valor"
)

var waits = catalogue{
	gap: counts(
		bilingual.Text{
			"{n} position is missing; waiting for open transactions that may fill it",
			"falta {n} posição; aguardando transações abertas que podem preenchê-la",
		},
		bilingual.Text{
			"{n} positions are missing; waiting for open transactions that may fill them",
			"faltam {n} posições; aguardando transações abertas que podem preenchê-las",
		},
	),
	inFlight: counts(
		bilingual.Text{
			"{n} effect is in flight elsewhere; it is settled at the latest when it reaches the sweep age",
			"{n} efeito está em curso em outro lugar; resolve-se no máximo ao atingir a idade da varredura",
		},
		bilingual.Text{
			"{n} effects are in flight elsewhere; they are settled at the latest when they reach the sweep age",
			"{n} efeitos estão em curso em outro lugar; resolvem-se no máximo ao atingirem a idade da varredura",
		},
	),
	backoff: counts(
		bilingual.Text{"{n} effect failed and waits for its next attempt", "{n} efeito falhou e aguarda a próxima tentativa"},
		bilingual.Text{
			"{n} effects failed and wait for their next attempt",
			"{n} efeitos falharam e aguardam a próxima tentativa",
		},
	),
	provider: says(`provider "{provedor}" {porque}`, `provedor "{provedor}" {porque}`),
	noProvider: says(
		`effects of kind {tipo} go to provider "{provedor}", which this host does not know: `+
			"add [providers.{provedor}] to its configuration",
		`efeitos do tipo {tipo} vão para o provedor "{provedor}", que esta máquina não conhece: `+
			"acrescente [providers.{provedor}] à configuração dela",
	),
	overlap: says(
		"positions are in use by {replay} until that apply is run to its end or cancelled",
		"as posições ficam com {replay} até essa aplicação ser executada até o fim ou cancelada",
	),
	retry: says("retried after an error: {erro}", "nova tentativa depois de um erro: {erro}"),
	givenUp: says(
		"the job queue gave up its job: {erro}; resume the replay to retry",
		"a fila de trabalho desistiu dele: {erro}; retome-o para tentar de novo",
	),
	failing: counts(
		bilingual.Text{"failed {n} time in a row", "falhou {n} vez seguida"},
		bilingual.Text{"failed {n} times in a row", "falhou {n} vezes seguidas"},
	),
	refusing: says("refused {n} effects in a row", "recusou {n} efeitos seguidos"),
	shutOut:  says("takes nothing from this sender", "não aceita nada deste remetente"),
	putOff: says(
		"keeps putting off effect {chave}, which waits until the provider takes it or a reviewer discards it",
		"continua adiando o efeito {chave}, que aguarda até o provedor aceitá-lo ou um revisor descartá-lo",
	),
	lastSaid: says("{porque}; last answer: {palavras}", "{porque}; última resposta: {palavras}"),
	noHostMeans: says(
		"no running host has the configuration that this replay was queued with ({diferencas|; }): start one that has it, or "+
			"cancel the replay and queue it again; sent effects are not repeated",
		"nenhuma máquina no ar tem a configuração com que este replay foi posto na fila ({diferencas|; }): inicie uma que a tenha, ou "+
			"cancele o replay e ponha-o na fila de novo; o que foi enviado não é enviado de novo",
	),
	otherMeant: says(
		"it was queued with another configuration than this host has ({diferencas|; }): work it on a host that has that one, "+
			"or cancel it and queue it again; sent effects are not repeated",
		"foi posto na fila com outra configuração que a desta máquina ({diferencas|; }): execute-o numa máquina que a tenha, ou cancele-o "+
			"e ponha-o na fila de novo; o que foi enviado não é enviado de novo",
	),
	leftToOther: says(
		"its replay has another configuration than this host; a host with that configuration sends it",
		"sua execução tem outra configuração que esta máquina; uma que a tenha cuida dele",
	),
	otherValue:  says("{chave} is {aqui} instead of {la}", "{chave} é {aqui} em vez de {la}"),
	noValue:     says("nothing", "nada"),
	probing:     says("failed, and a single call tests it again", "falhou, e está sendo tentado de novo"),
	closedHours: says("is outside its sending hours ({horario}, {fuso})", "está fora do horário de envio ({horario}, {fuso})"),
	askedToWait: says("answered {status} and asks to wait until {ate}",
		"respondeu {status} e pede que não haja chamadas até {ate}"),
	lookUpDown: says(
		"is down, so calls wait until its look-up is answered", "está fora do ar, e as chamadas esperam que a consulta seja respondida"),
	rateUsedUp: counts(
		bilingual.Text{"is at its limit of {n} call a second", "está no limite de {n} chamada por segundo"},
		bilingual.Text{"is at its limit of {n} calls a second", "está no limite de {n} chamadas por segundo"},
	),
}

// Gap: an open transaction may still fill n missing positions.
func Gap(n int64) Message { return say(gap, Args{"n": n}) }

// InFlight: other processes are attempting n effects.
func InFlight(n int64) Message { return say(inFlight, Args{"n": n}) }

// Backoff: the retries of n effects are not due yet.
func Backoff(n int64) Message { return say(backoff, Args{"n": n}) }

// Provider: why is a phrase about the provider, such as [Failing].
func Provider(name string, why Message) Message {
	return say(provider, Args{"provedor": name, "porque": why})
}

// NoProvider: this host has no configuration of the provider.
func NoProvider(kind, name string) Message {
	return say(noProvider, Args{"tipo": kind, "provedor": name})
}

// Overlap: an unfinished apply of the same handler holds positions of this one; no process need be working it.
func Overlap(replay string) Message { return say(overlap, Args{"replay": replay}) }

func Retry(err Message) Message { return say(retry, Args{"erro": err}) }

// NoHostMeans: all runners have another configuration than a replay. differences are [OtherValue] messages.
func NoHostMeans(differences []Message) Message {
	return say(noHostMeans, Args{"diferencas": differences})
}

// OtherMeaning: this host has another configuration than a replay. differences are [OtherValue] messages.
func OtherMeaning(differences []Message) Message {
	return say(otherMeant, Args{"diferencas": differences})
}

// LeftToOthers: an effect is left to hosts with another configuration.
func LeftToOthers() Message { return say(leftToOther, nil) }

// OtherValue: a configuration key differs between a replay and this host; "" is a missing value.
func OtherValue(key, frozen, here string) Message {
	return say(otherValue, Args{"chave": key, "la": valueOf(frozen), "aqui": valueOf(here)})
}

func valueOf(s string) Message {
	if s == "" {
		return say(noValue, nil)
	}
	return Text(s)
}

// GivenUp: River has given up a job of the replay.
func GivenUp(last Message) Message { return say(givenUp, Args{"erro": last}) }

func Failing(n int) Message { return say(failing, Args{"n": int64(n)}) }

// Refusing: so many refusals in a row suggest that the provider refuses everything.
func Refusing(n int) Message { return say(refusing, Args{"n": int64(n)}) }

// ShutOut: the sender's quota is used up, or its login or name is refused.
func ShutOut() Message { return say(shutOut, nil) }

// PutOff: the provider has not accepted an effect in several tries.
func PutOff(key string) Message { return say(putOff, Args{"chave": key}) }

// LastSaid adds a provider's last words, if there are any, to a phrase about it.
func LastSaid(why, words Message) Message {
	if words.IsZero() {
		return why
	}
	return say(lastSaid, Args{"porque": why, "palavras": words})
}

// Probing: after failures, a single call tests whether the provider answers again.
func Probing() Message { return say(probing, nil) }

func ClosedHours(hours string, zone *time.Location) Message {
	return say(closedHours, Args{"horario": hours, "fuso": zone.String()})
}

// RateUsedUp: the rate limit of n calls a second is reached.
func RateUsedUp(calls float64) Message { return say(rateUsedUp, Args{"n": calls}) }

// LookUpIsDown: a look-up after an unanswered call has met an outage.
func LookUpIsDown() Message { return say(lookUpDown, nil) }

// AskedToWait: the provider answered with a status and the time of the next allowed call.
func AskedToWait(status int, until time.Time) Message {
	return say(askedToWait, Args{"status": strconv.Itoa(status), "ate": until.UTC().Truncate(time.Second)})
}
