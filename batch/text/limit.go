package text

import (
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/bilingual"
)

// Limit tells the approver of a simulation what the limits of its apply mean.
func (p *Printer) Limit(l record.Limits, simulation record.Replay) string {
	if l.Effects == 0 {
		return p.S(bilingual.Text{"no limit of effects", "sem limite de efeitos"})
	}
	said := p.N(LimitEffects, l.Effects) + p.S(bilingual.Text{", then it stops", ", depois para"})
	if !simulation.EffectsOnly() {
		said += p.S(bilingual.Text{"; all state is written first", "; todo o estado é gravado antes"})
	}
	return said
}
