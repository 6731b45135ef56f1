package message

import (
	"strconv"
)

// What an approval does not cover, and signs of a rename.
const (
	heldNew        Code = "retido-novo"
	heldChanged    Code = "retido-mudou"
	heldRepeat     Code = "retido-repete"
	heldUnlisted   Code = "retido-sem-lista"
	heldUnrecorded Code = "retido-sem-registro"
	listGone       Code = "lista-perdida"
	effectsHeld    Code = "retidos"
	wouldRepeat    Code = "repetiria"
	orphans        Code = "orfaos"
	kindGone       Code = "tipo-sumiu"
	handlerGone    Code = "manipulador-sumiu"
	scheduleGone   Code = "agenda-sumiu"
	impure         Code = "impuro"
	bindsApply     Code = "vincula"
)

var holds = catalogue{
	heldNew: says(
		"effect {chave} is held: simulation {simulacao} did not show it; to send it, simulate and approve again",
		"o efeito {chave} está retido: a simulação {simulacao} não o mostrou; para enviá-lo, simule e aprove de "+
			"novo",
	),
	heldChanged: says(
		"effect {chave} is held: simulation {simulacao} showed another content; to send it, simulate and approve "+
			"again",
		"o efeito {chave} está retido: a simulação {simulacao} mostrou outro conteúdo; para enviá-lo, simule e "+
			"aprove de novo",
	),
	heldRepeat: says(
		"effect {chave} is held: it may repeat {antiga}; if its kind was renamed, set formerly; "+
			"to send it anyway, simulate and approve with --accept repeat",
		"o efeito {chave} está retido: pode repetir {antiga}; se o tipo mudou de nome, defina formerly; "+
			"para enviá-lo assim mesmo, simule e aprove com --accept repeat",
	),
	heldUnrecorded: says(
		"effect {chave} is held: it may have left before the ledger covered kind {tipo}; record what left with "+
			`"reprise ledger seed", or say that nothing did with "reprise ledger cover {tipo}", and resume`,
		"o efeito {chave} está retido: pode ter saído antes de o registro cobrir o tipo {tipo}; grave o que saiu com "+
			`"reprise ledger seed", ou diga que nada saiu com "reprise ledger cover {tipo}", e retome`,
	),
	heldUnlisted: says(
		"effect {chave} is held: the list of effects of simulation {simulacao} is gone; to send it, simulate and approve "+
			"again",
		"o efeito {chave} está retido: a lista de efeitos da simulação {simulacao} se perdeu; para enviá-lo, simule e "+
			"aprove de novo",
	),
	listGone: says(
		"{simulacao} has no list of its effects, as after a purge: its apply writes the state and holds every "+
			"effect; simulate again",
		"{simulacao} não tem a lista dos seus efeitos, como após um expurgo: a aplicação grava o estado e retém todos os "+
			"efeitos; simule de novo",
	),
	effectsHeld: says(
		"effects held for lack of an approval: {n}; their events are listed with the reasons",
		"efeitos retidos por falta de aprovação: {n}; os eventos deles estão na lista, com os motivos",
	),
	wouldRepeat: says(
		"effects that seem to have been sent under another kind, part or event id: {n}",
		"efeitos que parecem já ter saído com outro tipo, outra parte ou outro id de evento: {n}",
	),
	orphans: says(
		"events with a new effect have {n} of kind {tipo} in the ledger that no handler returns any more; if the "+
			`kind was renamed, set formerly = ["{tipo}"]`,
		"eventos com um efeito novo têm no registro {n} do tipo {tipo} que nenhum manipulador devolve mais; se o "+
			`tipo mudou de nome, defina formerly = ["{tipo}"]`,
	),
	kindGone: says(
		`effects of kind {tipo} were sent, and it is not configured; if it was renamed, set formerly = ["{tipo}"]`,
		"saíram efeitos do tipo {tipo}, que não está configurado; se ele mudou de nome, defina formerly = "+
			`["{tipo}"]`,
	),
	handlerGone: says(
		"handler {manipulador} has no live checkpoint, and {antigo}, which is not configured, has one at position"+
			` {posicao}; if it was renamed, set formerly = ["{antigo}"]; else say where "reprise live" starts, with `+
			"--from",
		"o manipulador {manipulador} não tem checkpoint ao vivo, e {antigo}, que não está configurado, tem um na "+
			`posição {posicao}; se ele mudou de nome, defina formerly = ["{antigo}"]; senão diga onde `+
			`"reprise live" começa, com --from`,
	),
	scheduleGone: says(
		`schedule "{tarefa}" has never run, and "{antiga}", which has, is not configured; if it was renamed, set `+
			`formerly = ["{antiga}"], or a slot may be repeated or skipped`,
		`o agendamento "{tarefa}" nunca rodou, e "{antiga}", que já rodou, não está configurado; se ele mudou de `+
			`nome, defina formerly = ["{antiga}"], ou um disparo pode ser repetido ou pulado`,
	),
	impure: says(
		"handler {manipulador} gave other effects when it evaluated event {evento} (position {posicao}) again: it"+
			" must not use the clock, random numbers or changing data; nothing was written or sent",
		"o manipulador {manipulador} deu outros efeitos ao avaliar de novo o evento {evento} (posição {posicao}):"+
			" ele não pode usar o relógio, números aleatórios nem dados que mudam; nada foi gravado nem enviado",
	),
	bindsApply: says(
		"its results were approved for {aplicacao}, and must not change; queue another simulation",
		"os resultados dela foram aprovados para {aplicacao}, e não podem mudar; ponha outra simulação na fila",
	),
}

// HeldNew: the simulation did not show the effect.
func HeldNew(key, simulation string) Message {
	return say(heldNew, Args{"chave": key, "simulacao": simulation})
}

// HeldChanged: the simulation showed another content.
func HeldChanged(key, simulation string) Message {
	return say(heldChanged, Args{"chave": key, "simulacao": simulation})
}

// HeldRepeat: the effect seems to have been sent under another key.
func HeldRepeat(key, former string) Message {
	return say(heldRepeat, Args{"chave": key, "antiga": former})
}

// HeldUnrecorded says that an effect may have left without the ledger.
func HeldUnrecorded(key, kind string) Message {
	return say(heldUnrecorded, Args{"chave": key, "tipo": kind})
}

// ListGone says that the apply of a simulation would hold all effects.
func ListGone(simulation string) Message { return say(listGone, Args{"simulacao": simulation}) }

// EffectsHeld: n effects lack an approval.
func EffectsHeld(n int64) Message {
	return say(effectsHeld, Args{"n": n})
}

// WouldRepeat: an apply of the simulation may repeat n effects.
func WouldRepeat(n int64) Message {
	return say(wouldRepeat, Args{"n": n})
}

// Orphans: the ledger has effects that no handler returns any more.
func Orphans(kind string, n int64) Message {
	return say(orphans, Args{"tipo": kind, "n": n})
}

// KindGone: effects were sent of a kind that is not configured.
func KindGone(kind string) Message {
	return say(kindGone, Args{"tipo": kind})
}

// HandlerGone: a live checkpoint may belong to a former name of the handler.
func HandlerGone(handler, former string, position int64) Message {
	return say(handlerGone, Args{"manipulador": handler, "antigo": former, "posicao": strconv.FormatInt(position, 10)})
}

// ScheduleGone: recorded slots may belong to a former name of the schedule.
func ScheduleGone(task, former string) Message {
	return say(scheduleGone, Args{"tarefa": task, "antiga": former})
}

// Impure: two evaluations of one event gave different effects.
func Impure(handler, event string, position int64) Message {
	return say(impure, Args{"manipulador": handler, "evento": event, "posicao": strconv.FormatInt(position, 10)})
}

// BindsApply: the simulation must stay as it was approved.
func BindsApply(apply string) Message {
	return say(bindsApply, Args{"aplicacao": apply})
}

// IsHeld reports whether the message is the reason for holding an effect.
func (m Message) IsHeld() bool {
	return m.code == heldNew || m.code == heldChanged || m.code == heldRepeat || m.code == heldUnlisted ||
		m.code == heldUnrecorded
}
