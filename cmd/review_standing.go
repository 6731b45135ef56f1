package cmd

import (
	"context"
	"time"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/screen/review"
	"reprise.dev/reprise/tui/text"
)

// standing says that an effect was refused, waits, was given back or was withdrawn, and what a person can do.
func (s sheet) standing(e query.Standing) {
	withdrawn := text.Text{"withdrawn", "retirado"}
	switch why := e.Withdrawn.Explain(s.Language); {
	case e.Withdrawn != "" && e.State == ledger.Uncertain:
		s.fact(withdrawn, text.Text{"%s, but it may have left before", "%s, mas ele pode ter saído antes"}, why)
	case e.Withdrawn != "":
		s.fact(withdrawn, asIs, why)
		if !e.Refused {
			s.under(text.Text{
				"it never left, and there is nothing to decide; a replay that wants it sends it",
				"nunca saiu, e não há o que decidir; um replay que o peça o envia",
			})
		}
	case e.OwedSince != nil:
		s.fact(text.Text{"owed", "devido"}, text.Text{"by %s since %s: %s", "por %s desde %s: %s"},
			e.Execution, e.OwedSince, e.Reason.Explain(s.Language))
		s.under(text.Text{
			"reprise review decide resends it as it was approved, confirms that it was done by hand, or discards it",
			"reprise review decide o reenvia como foi aprovado, confirma que foi feito à mão, ou o descarta",
		})
	case e.Refused:
		s.fact(text.Text{"refused", "recusado"}, text.Text{
			"by its provider; after a fix, reprise review resend sends it, or reprise review discard gives it up",
			"pelo provedor; depois da correção, reprise review resend o envia, ou reprise review discard desiste dele",
		})
	case e.State == ledger.Done:
		s.fact(text.Text{"done", "concluído"}, text.Text{
			"at %s; it waits for nothing", "em %s; não espera mais nada",
		}, e.Version)
	case e.WaitsSince != nil:
		s.fact(text.Text{"waits", "espera"}, text.Text{"in the queue of %s since %s: %s", "na fila de %s desde %s: %s"},
			e.Execution, e.WaitsSince, e.Reason.Explain(s.Language))
	case e.GivenBack:
		s.fact(text.Text{"waits", "espera"}, text.Text{
			"given back by %s at %s, for another attempt", "devolvido por %s em %s, para outra tentativa",
		}, e.Execution, e.Version)
	}
	if e.Waits() {
		s.under(text.Text{
			"it is sent when its wait is over; reprise review discard --waiting gives it up",
			"é enviado quando nada mais o retiver; reprise review discard --waiting desiste dele",
		})
	}
	if e.Waits() || e.Refused || e.OwedSince != nil {
		s.version(e.Seen())
	}
}

func (s sheet) version(seen time.Time) {
	s.fact(text.Text{"row", "linha"}, text.Text{"version %s (for --seen)", "versão %s (para --seen)"},
		seen.UTC().Format(time.RFC3339Nano))
}

// resendCaveats lists why a resend does not simply leave.
func (s sheet) resendCaveats(e query.Standing) (caveats []string) {
	if e.ApplyEnded {
		caveats = append(caveats, s.say(text.Text{
			"Its apply %s was cancelled or reverted. A resend leaves all the same, as the reviewer's own call.",
			"A aplicação %s foi cancelada ou revertida. Um reenvio sai mesmo assim, por conta do revisor.",
		}, e.Execution))
	}
	if e.ApplyPaused {
		caveats = append(caveats, s.say(text.Text{
			"Its apply %s is paused. A resend waits until the apply is resumed.",
			"A aplicação %s está pausada. Um reenvio espera até que ela seja retomada.",
		}, e.Execution))
	}
	if caveat := review.Unwanted(e.Withdrawn); caveat != (text.Text{}) {
		caveats = append(caveats, s.S(caveat))
	}
	return caveats
}

// wasOwed is the reason of an owed effect that a decision has moved into the review queue.
const wasOwed = "devido"

func isOwed(e query.Standing) bool { return e.OwedSince != nil || e.Reason == wasOwed }

// refuseOwedCorrection explains why an owed correction or retraction cannot be resent. The database refuses it too.
func (a *app) refuseOwedCorrection(key string, e query.Standing) error {
	_, kind, _ := ledger.SplitKey(key)
	if e.OwedSince == nil || e.Refused || replay.Corrections(a.config.Rules())[kind] == "" {
		return nil
	}
	return bilingual.New(
		"only a new plan sends a correction: mend what the handler reads and repair again, or confirm or discard it",
		"só um novo plano envia uma correção: corrija o que o manipulador lê e repare de novo, ou confirme ou descarte",
	).Because(replay.ErrState)
}

// discardedPrerequisite returns the discarded effect that comes before another in its chain, or "" if there is none.
func (d dashboardData) discardedPrerequisite(ctx context.Context, key string) (string, error) {
	event, kind, _ := ledger.SplitKey(key)
	rules := d.app.config.Rules()
	for range len(rules) {
		kind = rules[kind].After
		if kind == "" {
			break
		}
		entries, err := d.Ledger.Entries(ctx, []string{event}, []string{kind})
		if err != nil {
			return "", err
		}
		for _, entry := range entries {
			isOfItsPart := entry.Part == "" || entry.Part == ledger.PartOf(key)
			if entry.Result == ledger.Discarded && isOfItsPart {
				return entry.Key, nil
			}
		}
	}
	return "", nil
}
