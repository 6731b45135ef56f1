package sheet

import (
	"cmp"
	"strings"

	"reprise.dev/reprise/batch/store/recovery"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
)

// Uncovered names the types of event for which a recovery has listed no effects.
func (s Sheet) Uncovered(r recovery.Recovery, c recovery.Coverage) {
	if len(c.Unlisted) > 0 {
		from := r.Since
		if r.Backup != nil && (from == nil || from.After(r.Backup.Add(-recovery.NightlyReach))) {
			from = new(r.Backup.Add(-recovery.NightlyReach))
		}
		s.Line(bilingual.Text{
			"More are in doubt: this host has no handler for %s. Each unsent effect of such an event since %s goes " +
				"to review when something first tries to send it. If a schedule that had not run before the backup " +
				"applies earlier events, add its days with --replayed.",
			"Há mais em dúvida: esta máquina não tem manipulador para %s. Cada efeito não enviado de um evento " +
				"desses desde %s vai para a revisão quando algo tenta enviá-lo pela primeira vez. Se um agendamento " +
				"que não tinha rodado antes do backup aplica eventos anteriores, acrescente os dias com --replayed.",
		}, strings.Join(c.Unlisted, ", "), from)
	}
	if c.AllTypes {
		s.Line(bilingual.Text{
			"The same holds for every other type, since a handler may have been added after the backup.",
			"O mesmo vale para todo outro tipo, pois um manipulador pode ter sido acrescentado depois do backup.",
		})
	}
	if len(c.Untaken) > 0 {
		s.Line(bilingual.Text{
			"No handler is known for %s. If the runners have one, its effects of the lost time go to review when " +
				"something first tries to send them.",
			"Não se conhece manipulador para %s. Se os executores têm um, os efeitos dele do tempo perdido vão " +
				"para a revisão quando algo tenta enviá-los pela primeira vez.",
		}, strings.Join(c.Untaken, ", "))
	}
}

// Coverage says what a recovery from the time of a backup has covered, and what it cannot know.
func (s Sheet) Coverage(r recovery.Recovery, c recovery.Coverage, scheduled []recovery.LostApply) {
	s.Indent = "  "
	from, lag := r.Backup, bilingual.Text{"lag", "atraso"}
	if r.Since != nil && r.Since.Before(*from) {
		from = r.Since
	}
	s.Fact(text.LabelEvents, bilingual.Text{"since %s", "desde %s"}, from)
	for _, handler := range c.Followed {
		s.Fact(lag, bilingual.Text{
			"%s: the events that its live consumer had not read", "%s: os eventos que o consumidor ao vivo não tinha lido",
		}, handler)
	}
	for _, handler := range c.Blind {
		s.Fact(lag, bilingual.Text{
			"%s: no checkpoint, so also the events from %s before its consumer's last effect",
			"%s: sem checkpoint, por isso também os eventos desde %s antes do último efeito do consumidor",
		}, handler, recovery.Disorder)
	}
	s.Fact(bilingual.Text{"queues", "filas"}, bilingual.Text{
		"the effects that waited, were given back or were in review",
		"os efeitos que esperavam, foram devolvidos ou estavam em revisão",
	})
	s.Fact(bilingual.Text{"plans", "planos"}, bilingual.Text{
		"the simulations that awaited an approval", "as simulações que esperavam aprovação",
	})
	s.Fact(bilingual.Text{"applies", "abertas"}, AsIs,
		cmp.Or(strings.Join(c.Applies, ", "), s.S(bilingual.Text{"none was open", "nenhuma aplicação estava aberta"})))
	for _, lost := range scheduled {
		s.Fact(bilingual.Text{"schedule", "agenda"}, bilingual.Text{"%s: %s", "%s: %s"}, lost.Schedule, s.Scope(lost.Scope))
	}
	for _, scope := range r.Scopes() {
		s.Fact(bilingual.Text{"replayed", "refeito"}, AsIs, s.Scope(scope))
	}
	s.Line(bilingual.Text{
		"Reprise cannot know of applies that a person queued after the backup. If one is missing above, run this " +
			"command again with --snapshot and --replayed before you replay its events. Reprise cannot list the " +
			"corrections of such an apply: look for them in the provider's records.",
		"O Reprise não tem como saber de aplicações que uma pessoa pôs na fila depois do backup. Se falta alguma " +
			"acima, repita este comando com --snapshot e --replayed antes de reprocessar os eventos dela. " +
			"O Reprise não pode listar as correções de uma aplicação dessas: procure-as nos registros do provedor.",
	})
	s.Line(bilingual.Text{
		"Nor can Reprise know of a repair file that was first run after the backup. Run such a file again only with " +
			"the provider's export as --sent, or it repeats all its requests.",
		"O Reprise também não tem como saber de um arquivo de reparo executado pela primeira vez depois do backup. " +
			"Só o execute de novo com a exportação do provedor em --sent, ou ele repete todas as chamadas.",
	})
}
