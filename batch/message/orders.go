package message

import (
	"slices"
	"strconv"
)

// Effects that wait for others, or for their provider.
const (
	behindEarlier  Code = "atras-de-anterior"
	behindStuck    Code = "atras-de-parado"
	eventAt        Code = "evento-na-posicao"
	waitsForData   Code = "espera-dados"
	providerBusy   Code = "ocupado"
	effectsWait    Code = "esperam"
	noPrerequisite Code = "sem-pre-requisito"
	wouldWait      Code = "esperariam"
	earlierMissing Code = "anterior-falta"
	laterSent      Code = "posterior-saiu"

	effectsOvertaken Code = "ultrapassados"
)

// Overtaken is the reason of an effect that Reprise itself has refused, because a later one of its key has left.
const Overtaken Word = "ultrapassado"

// The stored reasons why an effect waits.
const (
	AwaitsProvider Word = "aguarda-provedor"
	AwaitsAnswer   Word = "em-andamento"
	AwaitsRetry    Word = "aguarda-tentativa"
	AwaitsDelivery Word = "nao-enviado"
	AwaitsData     Word = "aguarda-dados"
	AwaitsTenant   Word = "aguarda-inquilino"
	AwaitsEarlier  Word = "aguarda-anterior"
	AwaitsPerson   Word = "aguarda-decisao"
)

var orders = catalogue{
	behindEarlier: says("{chave} waits behind {anterior}", "{chave} espera atrás de {anterior}"),
	behindStuck: says(
		`{chave} waits behind {anterior}, which needs a person; see "reprise effects --outcome waiting"`,
		`{chave} espera atrás de {anterior}, que exige ação; veja "reprise effects --outcome waiting"`,
	),
	eventAt: says("the event at position {posicao}", "um evento na posição {posicao}"),
	waitsForData: says(
		"{chave} waits for its recipient's row or for a receipt",
		"{chave} espera a linha do destinatário ou um recibo",
	),
	providerBusy: says("has a backlog", "tem efeitos acumulados"),
	effectsWait: says(
		`effects that wait: {n}; "reprise effects --outcome waiting" says for what`,
		`efeitos em espera: {n}; "reprise effects --outcome waiting" diz o que esperam`,
	),
	noPrerequisite: says(
		"effect {chave} is held: it comes after one of kind {tipo} of its event, which was not sent",
		"o efeito {chave} está retido: vem depois de um do tipo {tipo} do seu evento, que não foi enviado",
	),
	wouldWait: says(
		"effects that would wait behind an uncertain or refused one: {n}",
		"efeitos que esperariam atrás de um incerto ou recusado: {n}",
	),
	earlierMissing: says(
		"effects whose key has an earlier one outside the scope that was never sent: {n}",
		"efeitos cuja chave tem um anterior, fora do escopo, que nunca foi enviado: {n}",
	),
	effectsOvertaken: says(
		"effects left to a reviewer, because a later one of their kind and key had left: {n}",
		"efeitos deixados para um revisor, porque um posterior do mesmo tipo e chave já tinha saído: {n}",
	),
	laterSent: says(
		"effects out of sequence, because a later one of their key has already left: {n}",
		"efeitos fora de ordem, porque um posterior da mesma chave já saiu: {n}",
	),
}

// Behind: an effect waits for an earlier one, or for the event at a position if earlier is "".
func Behind(key, earlier string, position int64, needsPerson bool) Message {
	code := behindEarlier
	if needsPerson {
		code = behindStuck
	}
	return say(code, Args{"chave": key, "anterior": Awaited(earlier, position)})
}

// IsBehind reports whether the message is [Behind].
func (m Message) IsBehind() bool { return m.code == behindEarlier || m.code == behindStuck }

// Awaited names an effect, or the event at a position if key is "".
func Awaited(key string, position int64) Message {
	if key == "" {
		return say(eventAt, Args{"posicao": strconv.FormatInt(position, 10)})
	}
	return Text(key)
}

// Backlog: a provider takes calls, but slowly.
func Backlog() Message { return say(providerBusy, nil) }

// EffectsWait: n effects of an ended replay wait.
func EffectsWait(n int64) Message { return say(effectsWait, Args{"n": n}) }

// NoPrerequisite: the effect that another one comes after is not sent.
func NoPrerequisite(key, kind string) Message {
	return say(noPrerequisite, Args{"chave": key, "tipo": kind})
}

// OrderWarnings describes what a simulation found about the order of effects.
func OrderWarnings(blocked, missing, overtaken int64) (list []Message) {
	codes := []Code{wouldWait, earlierMissing, laterSent}
	for i, n := range []int64{blocked, missing, overtaken} {
		if n > 0 {
			list = append(list, say(codes[i], Args{"n": n}))
		}
	}
	return list
}

// EffectsOvertaken counts the effects that were not sent because later ones had left.
func EffectsOvertaken(n int64) Message { return say(effectsOvertaken, Args{"n": n}) }

// WaitsForData: the request of an effect needs a value that is missing so far.
func WaitsForData(key string) Message { return say(waitsForData, Args{"chave": key}) }

// LacksData reports whether no request can be made for lack of a recipient's row, a receipt or an answer.
func (m Message) LacksData() bool {
	why, _ := m.args["porque"].(Message)
	return m.code == noRequest && slices.Contains([]Code{noRecipient, takesNull, lacksReceipt, lacksAnswer}, why.code)
}
