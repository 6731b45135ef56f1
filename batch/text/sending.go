package text

import (
	"strings"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/bilingual"
)

// Sent says how many effects an apply has sent, and of how many. It is empty if the completion counts events.
func (p *Printer) Sent(d record.Completion) string {
	switch s := d.Sending; {
	case s.Limit > 0:
		return p.S(bilingual.Text{"%s sent of at most %s", "enviados: %s de no máximo %s"},
			p.Int(s.Sent), p.Int(s.Limit))
	case s.Approved > 0:
		return p.S(bilingual.Text{"%s sent of %s approved", "enviados: %s de %s {aprovado|aprovados}"},
			p.Int(s.Sent), p.Int(s.Approved))
	}
	return ""
}

// BesideSent lists what [Printer.Sent] leaves out, so that a reader sees why a full bar has fewer sent than approved.
func (p *Printer) BesideSent(d record.Completion) string {
	s := d.Sending
	var said []string
	add := func(effects int64, phrase bilingual.Text) {
		if effects > 0 {
			said = append(said, p.S(phrase, p.Int(effects)))
		}
	}
	if !d.CountsEffects() {
		add(s.Sent, bilingual.Text{"%s sent so far", "%s {enviado|enviados} até agora"})
	}
	add(s.Uncertain, bilingual.Text{"%s uncertain", "%s {incerto|incertos}"})
	add(s.Refused, bilingual.Text{"%s refused", "%s {recusado|recusados}"})
	add(s.Held, bilingual.Text{"%s held", "%s {retido|retidos}"})
	add(s.Waiting, bilingual.Text{"%s waiting", "%s em espera"})
	add(s.Unneeded, bilingual.Text{"%s no longer needed", "%s já {desnecessário|desnecessários}"})
	if s.Limit > 0 {
		add(s.Approved, bilingual.Text{"%s approved in all", "%s {aprovado|aprovados} ao todo"})
	}
	return strings.Join(said, ", ")
}

// Sending is [Printer.Sent] and [Printer.BesideSent] in one phrase.
func (p *Printer) Sending(d record.Completion) string {
	return strings.Trim(p.Sent(d)+", "+p.BesideSent(d), ", ")
}
