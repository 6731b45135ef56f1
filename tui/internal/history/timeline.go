package history

import (
	"strings"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/theme"
)

// Timeline draws the steps of an incident in w columns, each with when, who and what, and then the stages ahead.
func Timeline(t *theme.Theme, p *text.Printer, incident record.Incident, w int) (lines layout.Block) {
	const widestWho = 26
	p = p.For(incident.Handler)
	var stageWidth, whoWidth int
	for _, step := range incident.Steps {
		stageWidth = max(stageWidth, text.Width(p.IncidentStage(step.Stage)))
		whoWidth = max(whoWidth, min(text.Width(text.Clean(step.Who)), widestWho, w/4))
	}
	for _, step := range incident.Steps {
		style := t.Text
		if step.Stage == record.StageFound || step.Stage == record.StageReverted {
			style = t.Warn
		} else if step.Stage == record.StageProved {
			style = t.Good
		}
		when := message.BareDay.Format(step.At, p.Language, p.Zone) + " " + p.TimeOfDay(step.At)
		margin := style.Render(text.Pad(p.IncidentStage(step.Stage), stageWidth)) + " " + t.Muted.Render(when) + " " +
			t.Info.Render(text.Pad(text.Ends(text.Clean(step.Who), whoWidth), whoWidth)) + " "
		for _, line := range text.WrapWords(p.Message(step.What), max(w-text.Width(margin), 1)) {
			lines = append(lines, text.Truncate(margin+t.Text.Render(line), w))
			margin = strings.Repeat(" ", text.Width(margin))
		}
	}
	var ahead []string
	if waiting := incident.Uncertain + incident.Refused; waiting > 0 {
		ahead = append(ahead, p.IncidentStage(record.StageDecided)+
			p.S(bilingual.Text{" (%s {effect|effects})", " (%s {efeito|efeitos})"}, p.Int(waiting)))
	}
	for _, stage := range incident.StagesAhead() {
		ahead = append(ahead, p.IncidentStage(stage))
	}
	if len(ahead) > 0 {
		said := p.S(bilingual.Text{"still to be: %s", "falta ser: %s"}, strings.Join(ahead, " "+t.Right+" "))
		lines = append(lines, t.Muted.Render(text.Truncate(said, w)))
	}
	return lines
}
