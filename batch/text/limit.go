package text

import "reprise.dev/reprise/batch/record"

// Limit tells the approver of a simulation what the limits of its apply mean.
func (p *Printer) Limit(l record.Limits, simulation record.Replay) string {
	if l.Effects == 0 {
		return p.S(Text{"no limit of effects", "sem limite de efeitos"})
	}
	said := p.N(LimitEffects, l.Effects) + p.S(Text{", then it stops", ", depois para"})
	if !simulation.EffectsOnly() {
		said += p.S(Text{"; all state is written first", "; todo o estado é gravado antes"})
	}
	return said
}
