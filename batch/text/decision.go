package text

import (
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// verdictWords say what a decision on one effect does, and what it does if the effect's content is outdated.
var verdictWords = map[ledger.Verdict]struct{ what, outdated bilingual.Text }{
	ledger.Confirm: {ConfirmWhat, ConfirmOutdated},
	ledger.Resend:  {ResendWhat, ResendOutdated},
	ledger.Discard: {DiscardWhat, DiscardOutdated},
}

// Consequence says what a decision on one effect leads to, and warns if the effect's content is not correct any more.
// corrects: the effect is a correction.
func Consequence(v ledger.Verdict, instead *query.Outdated, corrects bool) (what, warning bilingual.Text) {
	w := verdictWords[v]
	switch {
	case instead == nil, v == ledger.Discard && instead.Content == nil:
		return w.what, bilingual.Text{}
	case v == ledger.Resend && instead.IsOwedAfterResend:
		return bilingual.Text{"It did not arrive, so it is missing.", "Ele não chegou, e por isso falta."}, bilingual.Text{
			"Its content is outdated, so nothing is sent now: the next approval sends today's content.",
			"O conteúdo está desatualizado, e nada sai agora: a próxima aprovação envia o conteúdo de hoje.",
		}
	case v == ledger.Discard && corrects:
		return w.what, DiscardCorrection
	case v == ledger.Resend && instead.Content == nil:
		return w.what, ResendInVain
	}
	return w.what, w.outdated
}

// Unwanted warns of resending an effect that was withdrawn for this reason because nothing wants it; else it is empty.
func Unwanted(reason message.Word) bilingual.Text {
	switch reason {
	case message.WithdrawnSuppressed, message.WithdrawnSuperseded, message.WithdrawnUnwanted, message.WithdrawnFollower:
		return ResendUnwanted
	case message.Withdrawn:
		return ResendNotOwed
	}
	return bilingual.Text{}
}
