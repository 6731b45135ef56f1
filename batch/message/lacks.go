package message

import (
	"time"

	"reprise.dev/reprise/schema/bilingual"
)

// Reasons why a replay is partial.
const (
	poison     Code = "nao-processados"
	poisonOf   Code = "nao-processados-de"
	uncertain  Code = "incertos"
	pending    Code = "pendentes"
	barred     Code = "impedidos"
	openGap    Code = "lacuna-aberta"
	limit      Code = "limite"
	noPolicy   Code = "sem-politica"
	unfinished Code = "particoes-abertas"
	notRight   Code = "sem-correcao"
)

var lacks = catalogue{
	poison: counts(
		bilingual.Text{"{n} event could not be processed", "{n} evento não pôde ser processado"},
		bilingual.Text{"{n} events could not be processed", "{n} eventos não puderam ser processados"},
	),
	poisonOf: says(
		"{falhas} of {eventos} events could not be processed",
		"não foi possível processar {falhas} de {eventos} eventos",
	),
	uncertain: counts(
		bilingual.Text{"{n} effect is uncertain and waits for review", "{n} efeito está incerto e aguarda revisão"},
		bilingual.Text{"{n} effects are uncertain and wait for review", "{n} efeitos estão incertos e aguardam revisão"},
	),
	pending: counts(
		bilingual.Text{"{n} effect is pending", "{n} efeito está pendente"},
		bilingual.Text{"{n} effects are pending", "{n} efeitos estão pendentes"},
	),
	barred: counts(
		bilingual.Text{
			"{n} effect cannot be sent as it is: its event is listed with the reason",
			"{n} efeito não pode ser enviado como está: o evento dele está na lista, com o motivo",
		},
		bilingual.Text{
			"{n} effects cannot be sent as they are: their events are listed with the reasons",
			"{n} efeitos não podem ser enviados como estão: os eventos deles estão na lista, com os motivos",
		},
	),
	notRight: counts(
		bilingual.Text{
			"{n} effect may have been sent with another value: once it is settled, another replay corrects it",
			"{n} efeito pode ter saído com outro valor: depois de resolvido, outro reprocessamento o corrige",
		},
		bilingual.Text{
			"{n} effects may have been sent with another value: once they are settled, another replay corrects them",
			"{n} efeitos podem ter saído com outro valor: depois de resolvidos, outro reprocessamento os corrige",
		},
	),
	openGap: counts(
		bilingual.Text{
			"{n} position is missing and a transaction that may still fill it has been open for more than {espera}",
			"falta {n} posição, e uma transação que ainda pode preenchê-la está aberta há mais de {espera}",
		},
		bilingual.Text{
			"{n} positions are missing and a transaction that may still fill them has been open for more than {espera}",
			"faltam {n} posições, e uma transação que ainda pode preenchê-las está aberta há mais de {espera}",
		},
	),
	limit: counts(
		bilingual.Text{"the limit of {n} effect is reached", "o limite de {n} efeito foi atingido"},
		bilingual.Text{"the limit of {n} effects is reached", "o limite de {n} efeitos foi atingido"},
	),
	noPolicy: says(
		"no policy for effects of kind {tipos}: they were suppressed",
		"sem política para efeitos do tipo {tipos}: foram suprimidos",
	),
	unfinished: says("not every partition was worked to its end", "nem todas as partições chegaram ao fim"),
}

func Poison(n int64) Message { return say(poison, Args{"n": n}) }

// PoisonOf adds the number of all events to a [Poison] message; ok is false for any other.
func PoisonOf(m Message, events int64) (of Message, ok bool) {
	if m.code != poison {
		return m, false
	}
	return say(poisonOf, Args{"falhas": m.args["n"], "eventos": events}), true
}

func Uncertain(n int64) Message { return say(uncertain, Args{"n": n}) }

// Pending: n effects were given back, or are in flight elsewhere.
func Pending(n int64) Message { return say(pending, Args{"n": n}) }

// Barred: n effects cannot be sent, because the ledger does not accept them or no request can be made.
func Barred(n int64) Message { return say(barred, Args{"n": n}) }

// NotCorrected: n effects may have been sent with a wrong value, and cannot be corrected until they are settled.
func NotCorrected(n int64) Message { return say(notRight, Args{"n": n}) }

// OpenGap: the replay stopped waiting for missing positions that an open transaction may still fill.
func OpenGap(n int64, waited time.Duration) Message {
	return say(openGap, Args{"n": n, "espera": waited})
}

// Limit: the replay reached its limit of effects.
func Limit(n int64) Message { return say(limit, Args{"n": n}) }

func NoPolicy(kinds []string) Message { return say(noPolicy, Args{"tipos": texts(kinds)}) }

func Unfinished() Message { return say(unfinished, nil) }

// EndsRun reports whether the message is the reason for an early end. All other reasons are computed again.
func (m Message) EndsRun() bool { return m.code == limit || m.code == provider }

// IsLimit reports whether the message is [Limit].
func (m Message) IsLimit() bool { return m.code == limit }

func texts(list []string) []Message {
	out := make([]Message, len(list))
	for i, s := range list {
		out[i] = Text(s)
	}
	return out
}
