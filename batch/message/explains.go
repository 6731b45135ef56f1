package message

import (
	"time"

	"reprise.dev/reprise/schema/bilingual"
)

// The explanation of an order, and reasons why two replays cannot be compared.
const (
	orderUnknown   Code = "pedido-desconhecido"
	stateStands    Code = "estado-vale"
	stateOfOther   Code = "estado-de-outro"
	stateRestored  Code = "estado-revertido"
	newerWaits     Code = "mais-nova-espera"
	newerFailed    Code = "mais-nova-falhou"
	noStateYet     Code = "sem-estado"
	wentOutLast    Code = "saiu-por-ultimo"
	wentOutOther   Code = "saiu-com-outro"
	correctedSince Code = "corrigido-desde"
	correctedOther Code = "corrigido-com-outro"
	nothingWentOut Code = "nada-saiu-do-pedido"
	notEnded       Code = "ainda-nao-terminou"
	otherHandlers  Code = "manipuladores-diferentes"
)

var explains = catalogue{
	orderUnknown: says(
		"{pedido} is unknown: the archive has no event of it, and no handler has a state",
		"nada se sabe de {pedido}: nenhum evento dele está no arquivo, e nenhum manipulador guarda um estado dele",
	),
	stateStands: says(
		"the state is version {versao}, written by {replay} ({quando})",
		"vale a versão {versao}, desde que {replay} a gravou ({quando})",
	),
	stateOfOther: says(
		"the state is version {versao}, written live or by another program ({quando})",
		"vale a versão {versao}, gravada ao vivo ou por outro programa ({quando})",
	),
	stateRestored: says(
		"version {versao} stands since {replay} was reverted ({quando})",
		"vale a versão {versao}, desde que {replay} foi revertido ({quando})",
	),
	newerWaits: says(
		"version {versao} is in the archive, and was not applied yet",
		"a versão {versao} está no arquivo, e ainda não foi aplicada",
	),
	newerFailed: says(
		"version {versao} is in the archive, and could not be processed: {motivo}",
		"a versão {versao} está no arquivo, e não pôde ser processada: {motivo}",
	),
	noStateYet: says("no handler has a state of it", "nenhum manipulador guarda um estado dele"),
	wentOutLast: says(
		"last sent: {tipo} of version {versao}, {quem}, {quando}",
		"saiu por último {tipo} da versão {versao}, {quem}, {quando}",
	),
	wentOutOther: says(
		"last sent: {tipo} of version {versao}, {quem}, {quando}, with another content than the current one",
		"saiu por último {tipo} da versão {versao}, {quem}, {quando}, com outro conteúdo do que teria agora",
	),
	correctedSince: counts(bilingual.Text{
		"{tipo} of version {versao} was sent ({quem}, {quando}), and {n} correction since, by {por} ({depois})",
		"{tipo} da versão {versao} saiu ({quem}, {quando}), e {n} correção depois, por {por} ({depois})",
	}, bilingual.Text{
		"{tipo} of version {versao} was sent ({quem}, {quando}), and {n} corrections since, the last by {por} ({depois})",
		"{tipo} da versão {versao} saiu ({quem}, {quando}), e {n} correções depois, a última por {por} ({depois})",
	}),
	correctedOther: says(
		"{antes}, with another content than the current one",
		"{antes}, com outro conteúdo do que teria agora",
	),
	nothingWentOut: says("nothing was sent", "nada saiu"),
	notEnded: says(
		"{replay} is {estado}: only ended replays can be compared",
		"{replay} está {estado}: replays são comparados depois de terminar",
	),
	otherHandlers: says(
		"one replay is of handler {a}, the other of {b}: they cannot be compared",
		"um replay é do manipulador {a}, o outro de {b}: nada há a comparar",
	),
}

func OrderUnknown(order string) Message { return say(orderUnknown, Args{"pedido": order}) }

// StateStands: version is that of the order's state, and replay the one that wrote it; "" if none did. at is nil if the
// table does not store the time.
func StateStands(version int64, replay string, at *time.Time) Message {
	args := Args{"versao": version, "quando": "—"}
	if at != nil {
		args["quando"] = *at
	}
	if replay == "" {
		return say(stateOfOther, args)
	}
	args["replay"] = replay
	return say(stateStands, args)
}

// StateRestored: version is that of the order's state, which the revert of a replay restored.
func StateRestored(version int64, replay string, at *time.Time) Message {
	m := StateStands(version, replay, at)
	return say(stateRestored, m.args)
}

// NewerWaits: the archive has a newer version than the state. reason says why it could not be processed, if it was
// tried.
func NewerWaits(version int64, reason Message) Message {
	if reason.IsZero() {
		return say(newerWaits, Args{"versao": version})
	}
	return say(newerFailed, Args{"versao": version, "motivo": reason})
}

func NoStateYet() Message { return say(noStateYet, nil) }

// WentOutLast describes the last effect that was sent. differs: a replay would send another content now.
func WentOutLast(kind string, version int64, execution string, at time.Time, differs bool) Message {
	args := Args{"tipo": kind, "versao": version, "quem": Word(execution), "quando": at}
	if differs {
		return say(wentOutOther, args)
	}
	return say(wentOutLast, args)
}

// Corrected describes an effect that was sent, and its n corrections. differs: a replay would send another content now.
func Corrected(kind string, version int64, execution string, at time.Time, n int64, by string, last time.Time,
	differs bool,
) Message {
	m := say(correctedSince, Args{
		"tipo": kind, "versao": version, "quem": Word(execution), "quando": at, "n": n, "por": Word(by), "depois": last,
	})
	if differs {
		return say(correctedOther, Args{"antes": m})
	}
	return m
}

func NothingWentOut() Message { return say(nothingWentOut, nil) }

func NotEnded(replay string, state Word) Message {
	return say(notEnded, Args{"replay": replay, "estado": state})
}

func OtherHandlers(a, b string) Message { return say(otherHandlers, Args{"a": a, "b": b}) }
