package message

import (
	"strings"
	"time"

	"reprise.dev/reprise/schema/bilingual"
)

// What a check found.
const (
	effectsMissing    Code = "efeitos-faltam"
	effectsDiffer     Code = "efeitos-diferem"
	statesWrong       Code = "estados-errados"
	statesAbsent      Code = "estados-ausentes"
	effectsUnwanted   Code = "efeitos-indevidos"
	statesUnexplained Code = "estados-sem-evento"
	statesAhead       Code = "estados-adiante"
	aheadSince        Code = "adiante-desde"
	omitsHandlers     Code = "omite-manipuladores"
	omitsKinds        Code = "omite-tipos"
	omitsDays         Code = "omite-dias"
	omitsChangedRows  Code = "omite-linhas-alteradas"
	weekday           Code = "dia-da-semana"
	notCompared       Code = "nao-comparado"
	emptyDay          Code = "dia-vazio"
	notChecked        Code = "nao-verificado"
	notReached        Code = "nao-alcancados"
	affected          Code = "afetados"
	offBy             Code = "soma-difere"
	offBothWays       Code = "soma-difere-nos-dois-sentidos"
	amount            Code = "dinheiro"
	tolerated         Code = "tolerado"
	moreFindings      Code = "outras-verificacoes"
)

var verdicts = catalogue{
	effectsMissing: counts(
		bilingual.Text{"{n} effect is missing", "falta {n} efeito"},
		bilingual.Text{"{n} effects are missing", "faltam {n} efeitos"},
	),
	effectsDiffer: counts(
		bilingual.Text{"{n} effect was sent with another value", "{n} efeito saiu com outro valor"},
		bilingual.Text{"{n} effects were sent with another value", "{n} efeitos saíram com outro valor"},
	),
	statesWrong: counts(
		bilingual.Text{"{n} order has a wrong state", "{n} pedido tem o estado errado"},
		bilingual.Text{"{n} orders have a wrong state", "{n} pedidos têm o estado errado"},
	),
	statesAbsent: counts(
		bilingual.Text{"{n} order has no state", "{n} pedido está sem estado"},
		bilingual.Text{"{n} orders have no state", "{n} pedidos estão sem estado"},
	),
	omitsChangedRows: counts(
		bilingual.Text{
			"{n} wrong order that an event without a state may have changed",
			"{n} pedido errado que um evento sem estado pode ter mudado",
		},
		bilingual.Text{
			"{n} wrong orders that events without a state may have changed",
			"{n} pedidos errados que eventos sem estado podem ter mudado",
		},
	),
	effectsUnwanted: counts(
		bilingual.Text{"{n} effect was sent that no event wants", "saiu {n} efeito que nenhum evento pede"},
		bilingual.Text{"{n} effects were sent that no event wants", "saíram {n} efeitos que nenhum evento pede"},
	),
	statesUnexplained: counts(
		bilingual.Text{"{n} order has a version that no archived event has", "{n} pedido tem uma versão que nenhum evento arquivado tem"},
		bilingual.Text{
			"{n} orders have a version that no archived event has", "{n} pedidos têm uma versão que nenhum evento arquivado tem",
		},
	),
	statesAhead: counts(
		bilingual.Text{
			"{n} order is ahead of the archive, and is not compared yet",
			"{n} pedido está à frente do arquivo, e ainda não foi comparado",
		},
		bilingual.Text{
			"{n} orders are ahead of the archive, and are not compared yet",
			"{n} pedidos estão à frente do arquivo, e ainda não foram comparados",
		},
	),
	aheadSince: counts(
		bilingual.Text{"{n} row has been ahead of its events since {desde}", "{n} linha está à frente dos seus eventos desde {desde}"},
		bilingual.Text{
			"{n} rows are ahead of their events, the first since {desde}",
			"{n} linhas estão à frente dos seus eventos, a primeira desde {desde}",
		},
	),
	omitsHandlers: says("handlers without a check ({nomes})", "manipuladores sem verificação ({nomes})"),
	omitsKinds:    says("suppressed kinds of effect ({nomes})", "tipos de efeito suprimidos ({nomes})"),
	omitsDays:     says("days without a slot ({dias})", "dias sem disparo ({dias})"),
	weekday:       says("{dia}", "{dia}"),
	notCompared:   says("not compared: {que}", "não comparado: {que}"),
	emptyDay: says(
		"the day has no events, and such a day usually has {n}",
		"o dia não tem eventos, e um dia assim costuma ter {n}",
	),
	notChecked: says(
		"the day was not checked, because the simulation did not finish",
		"o dia não foi verificado, porque a simulação não chegou ao fim",
	),
	notReached: counts(
		bilingual.Text{"the live consumer has not reached {n} event yet", "o consumidor ao vivo ainda não chegou a {n} evento"},
		bilingual.Text{
			"the live consumer has not reached {n} events yet", "o consumidor ao vivo ainda não chegou a {n} eventos",
		},
	),
	affected: says("events from {de} to {ate}", "eventos de {de} a {ate}"),
	offBy:    says("a repair changes the sum by {soma}", "o reparo muda a soma em {soma}"),
	offBothWays: says(
		"a repair changes the sum by {soma} (ups and downs together: {absoluta})",
		"o reparo muda a soma em {soma} (altas e baixas juntas: {absoluta})",
	),
	amount:    says("{nome} {unidade} {numero} {moeda}", "{nome} {unidade} {numero} {moeda}"),
	tolerated: says("{que}; that is tolerated", "{que}; isso é tolerado"),
	moreFindings: counts(
		bilingual.Text{"{n} earlier check has an open finding", "{n} verificação anterior tem um achado em aberto"},
		bilingual.Text{"{n} earlier checks have open findings", "{n} verificações anteriores têm achados em aberto"},
	),
}

func EffectsMissing(n int64) Message { return say(effectsMissing, Args{"n": n}) }

func EffectsDiffer(n int64) Message { return say(effectsDiffer, Args{"n": n}) }

func StatesWrong(n int64) Message { return say(statesWrong, Args{"n": n}) }

func StatesAbsent(n int64) Message { return say(statesAbsent, Args{"n": n}) }

// EffectsUnwanted: the ledger has effects of events that want none of them.
func EffectsUnwanted(n int64) Message { return say(effectsUnwanted, Args{"n": n}) }

// StatesUnexplained: rows have a version that no archived event of their key has.
func StatesUnexplained(n int64) Message { return say(statesUnexplained, Args{"n": n}) }

// StatesAhead is [StatesUnexplained] while the archive may still get these events.
func StatesAhead(n int64) Message { return say(statesAhead, Args{"n": n}) }

// AheadSince says when a night first saw a row with a version that no archived event has.
func AheadSince(n int64, since time.Time) Message {
	return say(aheadSince, Args{"n": n, "desde": since})
}

func OmitsHandlers(names []string) Message {
	return say(omitsHandlers, Args{"nomes": strings.Join(names, ", ")})
}

func OmitsKinds(names []string) Message {
	return say(omitsKinds, Args{"nomes": strings.Join(names, ", ")})
}

// OmitsChangedRows counts the wrong rows that cannot be compared any more.
func OmitsChangedRows(n int64) Message { return say(omitsChangedRows, Args{"n": n}) }

// OmitsDays names the days of the week whose events no slot checks.
func OmitsDays(days []time.Weekday) Message {
	names := make([]Message, len(days))
	for i, day := range days {
		names[i] = say(weekday, Args{"dia": Word(strings.ToLower(day.String()))})
	}
	return say(omitsDays, Args{"dias": names})
}

// NotCompared lists what a check leaves out.
func NotCompared(what []Message) Message { return say(notCompared, Args{"que": Join(what)}) }

// EmptyDay: a day has no events, and comparable days have the usual number.
func EmptyDay(usual int64) Message { return say(emptyDay, Args{"n": usual}) }

// NotChecked: the simulation of a check failed or was cancelled.
func NotChecked() Message { return say(notChecked, nil) }

// NotReached: n events of a check are lag.
func NotReached(n int64) Message { return say(notReached, Args{"n": n}) }

// Affected names the times of the first and the last event with a fault.
func Affected(first, last time.Time) Message { return say(affected, Args{"de": first, "ate": last}) }

// OffBy names the sum of differences in each currency.
func OffBy(sums []Message) Message { return say(offBy, Args{"soma": Join(sums)}) }

// OffBothWays is [OffBy] for differences of which some cancel out, with the sums of their sizes.
func OffBothWays(sums, sizes []Message) Message {
	return say(offBothWays, Args{"soma": Join(sums), "absoluta": Join(sizes)})
}

// Tolerated marks findings inside the tolerance of their schedule.
func Tolerated(what Message) Message { return say(tolerated, Args{"que": what}) }

func MoreFindings(n int64) Message { return say(moreFindings, Args{"n": n}) }

// CountsFailures reports whether the reason counts events that are listed as a replay's failures.
func (m Message) CountsFailures() bool { return m.code == poison || m.code == barred }
