package sheet

import (
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/send"
	"reprise.dev/reprise/schema/bilingual"
)

func (s Sheet) SweepDetails(r send.SweepReport) {
	if r.Withdrawn > 0 {
		s.Line(bilingual.Text{
			"  %s withdrawn: they never left, and nothing wants them any more",
			"  %s retirados: nunca saíram, e nada mais os pede",
		}, r.Withdrawn)
	}
	for reason, n := range r.Uncertain {
		s.Line(bilingual.Text{"  %s to review: %s", "  %s para revisão: %s"}, n, message.Word(reason))
	}
	for _, left := range r.Left {
		said := bilingual.Text{
			"  %s of kind %s left alone, the oldest since %s", "  %s do tipo %s ficaram como estão, o mais antigo desde %s",
		}
		if r.Unknown[left.Kind] > 0 {
			said = bilingual.Text{
				"  %s of kind %s left alone, the oldest since %s: this host has no policy for them",
				"  %s do tipo %s ficaram como estão, o mais antigo desde %s: esta máquina não tem política para eles",
			}
		}
		s.Line(said, left.Effects, left.Kind, left.Since)
	}
	for key, why := range r.Stuck {
		s.Line(bilingual.Text{
			"  stays as it is, the database refuses to move %s: %s", "  fica como está, o banco se recusa a mover %s: %s",
		}, key, why)
	}
	if !r.Waiting.IsZero() {
		s.Line(bilingual.Text{"  deferred because: %s", "  adiado porque: %s"}, r.Waiting)
	}
}
