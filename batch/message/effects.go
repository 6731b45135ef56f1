package message

import (
	"strconv"
	"time"

	"reprise.dev/reprise/ledger"
)

// Results for an effect, and reasons for refusing a decision.
const (
	notSent        Code = "nada-saiu"
	answered       Code = "provedor-respondeu"
	abandonedCall  Code = "chamada-desfeita"
	reservationOld Code = "reserva-velha"
	changed        Code = "mudou"
	stateChanged   Code = "mudou-de-estado"
	decidedSince   Code = "decidido-por-outro"
	callMayBeAlive Code = "chamada-talvez-viva"
	callAlive      Code = "chamada-viva"
	notUncertain   Code = "nao-incerto"
	needsNote      Code = "sem-nota"
	noDecision     Code = "sem-decisao"
	followed       Code = "decisao-seguida"
	builtOn        Code = "decisao-reprocessada"
	interrupted    Code = "registro-interrompido"
	reasoned       Code = "motivo"
	reasonedDetail Code = "motivo-detalhe"
)

var effects = catalogue{
	notSent:  says("not sent: {porque}", "não enviado: {porque}"),
	answered: says("the provider answered {status}", "o provedor respondeu {status}"),
	abandonedCall: says(
		"the call was cancelled before anything was written",
		"a chamada foi abandonada antes de ser escrita",
	),
	reservationOld: says("reservation too old for a call", "a reserva é velha demais para uma chamada"),
	changed:        says("changed since it was shown", "mudou desde que foi mostrado"),
	stateChanged: says(
		"changed since it was shown: it is {estado} now",
		"mudou desde que foi mostrado: agora está {estado}",
	),
	decidedSince: says(
		"changed since it was shown: {quem} decided to {decisao} at {quando}",
		"mudou desde que foi mostrado: {quem} decidiu {decisao} em {quando}",
	),
	callMayBeAlive: says("a call could still be in flight", "uma chamada ainda pode estar viva"),
	callAlive: says(
		"a call could still be in flight for {tempo}",
		"uma chamada ainda pode estar viva por {tempo}",
	),
	notUncertain: says("not uncertain", "não está incerto"),
	interrupted: says(
		"the database was restored, copied or failed over, and may lack effects that were sent last: nothing is sent until "+
			"a person states which effects are in doubt (reprise recover)",
		"o banco foi restaurado, copiado ou trocado, e pode não saber o que foi enviado por último: nada é enviado até "+
			"que uma pessoa diga o que está em dúvida (reprise recover)",
	),
	needsNote:  says("a decision needs a note", "uma decisão precisa de uma nota"),
	noDecision: says("no such decision", "essa decisão não existe"),
	followed: says(
		"too late: the decision had consequences (an attempt, an answer or another decision)",
		"tarde demais: algo já se seguiu à decisão (uma tentativa, uma resposta ou outra decisão)",
	),
	builtOn: says(
		"too late: a replay or the live consumer has processed its event since, and may depend on the decision",
		"tarde demais: um replay ou o consumidor ao vivo processou o evento desde então, e pode ter se baseado na decisão",
	),
	reasoned:       says("{motivo}", "{motivo}"),
	reasonedDetail: says("{motivo}: {detalhe}", "{motivo}: {detalhe}"),
}

// Answered: the provider answered with a status.
func Answered(status int) Message { return say(answered, Args{"status": strconv.Itoa(status)}) }

// CallAbandoned: the call was cancelled before anything was written.
func CallAbandoned() Message { return say(abandonedCall, nil) }

// Reasoned combines a stored reason with its details.
func Reasoned(reason string, detail Message) Message {
	if detail.IsZero() {
		return say(reasoned, Args{"motivo": Word(reason)})
	}
	return say(reasonedDetail, Args{"motivo": Word(reason), "detalhe": detail})
}

func Interrupted() Message { return say(interrupted, nil) }

// ledgerErrors are the errors without further details.
var ledgerErrors = []struct {
	err  error
	code Code
}{
	{ledger.ErrTooOld, reservationOld},
	{ledger.ErrInterrupted, interrupted},
	{ledger.ErrStopped, stoppedAll},
	{ledger.ErrStale, changed},
	{ledger.ErrQuarantined, callMayBeAlive},
	{ledger.ErrNotUncertain, notUncertain},
	{ledger.ErrNoNote, needsNote},
	{ledger.ErrNoDecision, noDecision},
	{ledger.ErrFollowed, followed},
	{ledger.ErrBuiltOn, builtOn},
}

// ofLedger returns the message of an error from package ledger.
func ofLedger(err error) (Message, bool) {
	switch e := err.(type) { //nolint:errorlint // each error of a chain is looked at by itself
	case *ledger.NotSentError:
		return say(notSent, Args{"porque": Of(e.Err)}), true
	case *ledger.AmbiguousError:
		return Reasoned(e.Reason, Of(e.Err)), true
	case *ledger.RefusedError:
		return Reasoned(e.Reason, Message{}), true
	case *ledger.QuarantineError:
		return say(callAlive, Args{"tempo": e.Left.Round(time.Second)}), true
	case *ledger.StaleError:
		if e.Decision == nil {
			return say(stateChanged, Args{"estado": Word(e.State)}), true
		}
		return say(decidedSince, Args{
			"quem": e.Decision.Reviewer, "decisao": Word(e.Decision.Verdict), "quando": e.Decision.At,
		}), true
	}
	for _, known := range ledgerErrors {
		if err == known.err { //nolint:errorlint // as above
			return say(known.code, nil), true
		}
	}
	return Message{}, false
}
