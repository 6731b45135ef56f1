package message

import (
	"time"

	"reprise.dev/reprise/schema/bilingual"
)

// What a decided resend waits for.
const (
	resendsWait Code = "reenvios-esperam"
	dueAt       Code = "previsto-para"
)

var resends = catalogue{
	resendsWait: counts(
		bilingual.Text{"{n} decided resend waits for {o}", "{n} reenvio decidido espera {o}"},
		bilingual.Text{"{n} decided resends wait for {o}", "{n} reenvios decididos esperam {o}"},
	),
	dueAt: says("{o}, due at {previsto}", "{o}, prevista para {previsto}"),
}

// ResendsWait says what some effects wait for that a person has decided to send again.
func ResendsWait(n int64, awaited Message) Message {
	return say(resendsWait, Args{"n": n, "o": awaited})
}

// DueAt adds its time to a pass or a sweep.
func DueAt(what Message, at time.Time) Message {
	return say(dueAt, Args{"o": what, "previsto": at.Truncate(time.Second)})
}
