package sheet

import (
	"cmp"
	"strings"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

func (s Sheet) WaitingEffects(list []query.Effect) error {
	rows := make([][]any, len(list))
	for i, e := range list {
		rows[i] = []any{e.Key, e.Order, Execution(e.Execution), e.Reason, e.At, e.Wait.For()}
	}
	return s.Table([]bilingual.Text{
		text.ColEffect, text.ColOrder, text.ColReplay, text.ColReason, {"SINCE", "DESDE"}, text.ColBehind,
	}, rows)
}

func (s Sheet) Decidable(e ledger.UncertainEffect) string {
	if e.QuarantineLeft > 0 {
		return s.Say(text.StatusIn, e.QuarantineLeft.Round(time.Second))
	}
	return s.S(bilingual.Text{"now", "agora"})
}

func (s *Sheet) Uncertain(e ledger.UncertainEffect) {
	s.Line(bilingual.Text{"%s is uncertain since %s: %s", "%s está incerto desde %s: %s"}, e.Key, e.Since,
		message.Word(e.Reason))
	s.Indent = "  "
	s.version(e.Version)
	s.Fact(bilingual.Text{"decidable", "decidível"}, AsIs, s.Decidable(e))
	s.Fact(bilingual.Text{"replay", "replay"}, bilingual.Text{
		"%s, %s {attempt|attempts}, on failure: %s", "%s, %s {tentativa|tentativas}, em caso de falha: %s",
	}, Execution(e.Execution), e.Attempts, e.OnFailure)
	s.Fact(bilingual.Text{"content", "conteúdo"}, AsIs, e.Content)
}

// Thread prints the correct content, if it differs from one that may have been sent, and the corrections of the effect.
func (s Sheet) Thread(t query.Thread, content []byte) {
	if now := t.Instead(content); now != nil && content != nil {
		s.Fact(text.LabelTrueNow, bilingual.Text{"%s, by %s", "%s, por %s"}, cmp.Or(string(now.Content), s.S(text.TrueNothing)),
			now.Replay)
	}
	if len(t.Entries) < 2 {
		return
	}
	for _, e := range t.Entries {
		s.Fact(text.LabelTold, bilingual.Text{"%s  %s, %s, by %s: %s", "%s  %s, %s, por %s: %s"}, e.Since, e.Key,
			message.Word(cmp.Or(string(e.Result), string(e.State))), Execution(e.Execution), e.Content)
	}
}

// Decisions prints what each decision would lead to.
func (s Sheet) Decisions(instead *query.Outdated, corrects bool) {
	for _, d := range []struct {
		name    string
		verdict ledger.Verdict
	}{{"confirm", ledger.Confirm}, {"resend", ledger.Resend}, {"discard", ledger.Discard}} {
		what, warning := text.Consequence(d.verdict, instead, corrects)
		s.Fact(bilingual.Text{d.name, d.name}, AsIs, strings.TrimSpace(s.S(what)+" "+s.S(warning)))
	}
}

func (s Sheet) Exchange(x ledger.Exchange) {
	if x.Context != nil {
		s.Fact(text.LabelSentWith, AsIs, string(x.Context))
	}
	if x.Answer != nil {
		s.Fact(text.LabelAnswer, AsIs, x.Answer)
	}
}

// Standing says that an effect was refused, waits, was given back or was withdrawn, and what a person can do.
func (s Sheet) Standing(e query.Standing) {
	withdrawn := bilingual.Text{"withdrawn", "retirado"}
	switch why := e.Withdrawn.Explain(s.Language); {
	case e.Withdrawn != "" && e.State == ledger.Uncertain:
		s.Fact(withdrawn, bilingual.Text{"%s, but it may have left before", "%s, mas ele pode ter saído antes"}, why)
	case e.Withdrawn != "":
		s.Fact(withdrawn, AsIs, why)
		if !e.Refused {
			s.Under(bilingual.Text{
				"it never left, and there is nothing to decide; a replay that wants it sends it",
				"nunca saiu, e não há o que decidir; um replay que o peça o envia",
			})
		}
	case e.OwedSince != nil:
		s.Fact(bilingual.Text{"owed", "devido"}, bilingual.Text{"by %s since %s: %s", "por %s desde %s: %s"},
			Execution(e.Execution), e.OwedSince, e.Reason.Explain(s.Language))
		s.Under(bilingual.Text{
			"reprise review decide resends it as it was approved, confirms that it was done by hand, or discards it",
			"reprise review decide o reenvia como foi aprovado, confirma que foi feito à mão, ou o descarta",
		})
	case e.Refused:
		s.Fact(bilingual.Text{"refused", "recusado"}, bilingual.Text{
			"for the reason in its history; reprise review resend sends it, or reprise review discard gives it up",
			"pelo motivo que está no histórico; reprise review resend o envia, ou reprise review discard desiste dele",
		})
	case e.State == ledger.Done:
		s.Fact(bilingual.Text{"ended", "encerrado"}, bilingual.Text{
			"at %s; it waits for nothing", "em %s; não espera mais nada",
		}, e.Version)
	case e.WaitsSince != nil:
		s.Fact(bilingual.Text{"waits", "espera"}, bilingual.Text{"in the queue of %s since %s: %s", "na fila de %s desde %s: %s"},
			Execution(e.Execution), e.WaitsSince, e.Reason.Explain(s.Language))
	case e.GivenBack:
		s.Fact(bilingual.Text{"waits", "espera"}, bilingual.Text{
			"given back by %s at %s, for another attempt", "devolvido por %s em %s, para outra tentativa",
		}, Execution(e.Execution), e.Version)
	}
	if e.Waits() {
		s.Under(bilingual.Text{
			"it is sent when its wait is over; reprise review discard --waiting gives it up",
			"é enviado quando nada mais o retiver; reprise review discard --waiting desiste dele",
		})
	}
	if e.Waits() || e.Refused || e.OwedSince != nil {
		s.version(e.Seen())
	}
}

func (s Sheet) version(seen time.Time) {
	s.Fact(bilingual.Text{"row", "linha"}, bilingual.Text{"version %s (for --seen)", "versão %s (para --seen)"},
		seen.UTC().Format(time.RFC3339Nano))
}

// ResendCaveats lists why a resend does not simply leave.
func (s Sheet) ResendCaveats(e query.Standing) (caveats []string) {
	if e.MayBeCoveredBy != "" {
		caveats = append(caveats, s.Say(bilingual.Text{
			"The plan of %s was stopped because it may send the same for another event of the group, and was approved. A resend may pay twice.",
			"O plano de %s foi parado porque pode enviar o mesmo por outro evento do grupo, e foi aprovado. Um reenvio pode pagar duas vezes.",
		}, e.MayBeCoveredBy))
	}
	if e.ApplyEnded {
		caveats = append(caveats, s.Say(bilingual.Text{
			"Its apply %s was cancelled or reverted. A resend leaves all the same, as the reviewer's own call.",
			"A aplicação %s foi cancelada ou revertida. Um reenvio sai mesmo assim, por conta do revisor.",
		}, Execution(e.Execution)))
	}
	if e.ApplyPaused {
		caveats = append(caveats, s.Say(bilingual.Text{
			"Its apply %s is paused. A resend waits until the apply is resumed.",
			"A aplicação %s está pausada. Um reenvio espera até que ela seja retomada.",
		}, Execution(e.Execution)))
	}
	if caveat := text.Unwanted(e.Withdrawn); caveat != (bilingual.Text{}) {
		caveats = append(caveats, s.S(caveat))
	}
	return caveats
}
