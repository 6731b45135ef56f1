package message

import (
	"strings"

	"reprise.dev/reprise/schema/bilingual"
)

// Findings before a request, and changes since a simulation.
const (
	noEvents     Code = "sem-eventos"
	noneTaken    Code = "nenhum-do-manipulador"
	unknownKind  Code = "tipo-sem-politica"
	suppressed   Code = "suprimidos-antes"
	approvedAs   Code = "aprovada-antes"
	stateMoved   Code = "estado-mudou"
	scopeMoved   Code = "escopo-mudou"
	policyMoved  Code = "politica-mudou"
	configMoved  Code = "configuracao-mudou"
	notAccepted  Code = "mudanca-nao-aceita"
	programMoved Code = "programa-mudou"
	notDeployed  Code = "configuracao-nao-instalada"
)

var asks = catalogue{
	noEvents: says(
		"no archived event is in this scope: check the window and its time zone",
		"nenhum evento arquivado está neste escopo: confira a janela e o fuso horário",
	),
	noneTaken: says(
		"no event in this scope is of a type that handler {manipulador} takes: {tipos}",
		"nenhum evento neste escopo é de um tipo que o manipulador {manipulador} aceita: {tipos}",
	),
	unknownKind: says(
		"effects of kind {tipo} have no policy in the configuration: they will be suppressed",
		"efeitos do tipo {tipo} não têm política na configuração: serão suprimidos",
	),
	suppressed: says(
		"{replay} suppressed effects of kind {tipo} on some of these positions; this run would send them",
		"{replay} suprimiu efeitos do tipo {tipo} em algumas destas posições; este replay os enviaria",
	),
}

var drifts = catalogue{
	approvedAs: says(
		"it was approved before, as {replay} ({estado})",
		"já foi aprovada antes, como {replay} ({estado})",
	),
	stateMoved: counts(
		bilingual.Text{
			"the state of {n} order changed since the simulation",
			"o estado de {n} pedido mudou desde a simulação",
		},
		bilingual.Text{
			"the state of {n} orders changed since the simulation",
			"o estado de {n} pedidos mudou desde a simulação",
		},
	),
	scopeMoved: counts(
		bilingual.Text{
			"the scope holds {n} event, the simulation saw {antes}",
			"o escopo tem {n} evento, a simulação viu {antes}",
		},
		bilingual.Text{
			"the scope holds {n} events, the simulation saw {antes}",
			"o escopo tem {n} eventos, a simulação viu {antes}",
		},
	),
	policyMoved: says(
		"the configured policy for effects of kind {tipo} changed; the apply keeps the simulation's",
		"a política configurada para efeitos do tipo {tipo} mudou; a aplicação mantém a da simulação",
	),
	configMoved: says(
		"{chave} was {antes} in the simulation, and is {agora} here",
		"{chave} era {antes} na simulação, e aqui é {agora}",
	),
	notAccepted: says(
		"the configuration changed since the simulation ({diferencas|; }): simulate again, or accept each key (--accept KEY) to apply what was "+
			"simulated on hosts that still have it",
		"a configuração mudou desde a simulação ({diferencas|; }): simule de novo, ou aceite cada chave (--accept CHAVE) para aplicar o que "+
			"foi simulado em máquinas que ainda o têm",
	),
	notDeployed: says(
		"it simulated a configuration that the runners do not have ({diferencas|; }): deploy it first",
		"ela simulou uma configuração que os executores não têm ({diferencas|; }): instale-a primeiro",
	),
	programMoved: says(
		"the simulation ran with program version {antes}, this is {agora}",
		"a simulação rodou com a versão {antes} do programa, esta é a {agora}",
	),
}

// NoEvents: the scope of a request is empty.
func NoEvents() Message { return say(noEvents, nil) }

// NoneTaken: a handler passes over all events of a scope. types are those that it takes.
func NoneTaken(handler string, types []string) Message {
	return say(noneTaken, Args{"manipulador": handler, "tipos": strings.Join(types, ", ")})
}

// UnknownKind: the configuration has no policy for a kind of effect.
func UnknownKind(kind string) Message { return say(unknownKind, Args{"tipo": kind}) }

// SuppressedBefore: an earlier apply suppressed what this one would send.
func SuppressedBefore(replay, kind string) Message {
	return say(suppressed, Args{"replay": replay, "tipo": kind})
}

// ApprovedAs: a simulation was approved before.
func ApprovedAs(replay string, state Word) Message {
	return say(approvedAs, Args{"replay": replay, "estado": state})
}

// StateMoved: the state of so many orders is not what the simulation saw.
func StateMoved(orders int64) Message { return say(stateMoved, Args{"n": orders}) }

// ScopeMoved: the scope holds another number of events than the simulation saw.
func ScopeMoved(events, simulated int64) Message {
	return say(scopeMoved, Args{"n": events, "antes": simulated})
}

// PolicyMoved: the configured policy of a kind is not the simulation's.
func PolicyMoved(kind string) Message { return say(policyMoved, Args{"tipo": kind}) }

// ConfigMoved: a key of the configuration has changed since the simulation.
func ConfigMoved(key, then, now string) Message {
	return say(configMoved, Args{"chave": key, "antes": valueOf(then), "agora": valueOf(now)})
}

// NotAccepted refuses an approval that does not accept all changed keys. differences are [OtherValue] messages.
func NotAccepted(differences []Message) Message {
	return say(notAccepted, Args{"diferencas": differences})
}

// NotDeployed refuses a simulation of a configuration that the runners do not have. differences are [OtherValue]
// messages.
func NotDeployed(differences []Message) Message {
	return say(notDeployed, Args{"diferencas": differences})
}

// ProgramMoved: another version of the program simulated.
func ProgramMoved(then, now string) Message {
	return say(programMoved, Args{"antes": then, "agora": now})
}
