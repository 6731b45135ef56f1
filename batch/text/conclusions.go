package text

import (
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/bilingual"
)

var conclusionWords = map[record.ConclusionKind]bilingual.Text{
	record.ConclusionClean: {"clean", "em ordem"}, record.ConclusionSettled: {"settled", "resolvido"},
	record.ConclusionRepaired: {"repaired", "reparada"}, record.ConclusionAccepted: {"accepted", "aceita"},
	record.ConclusionReplaced: {"replaced", "substituída"}, record.ConclusionPutOff: {"put off", "adiada"},
	record.ConclusionLagging: {"lagging", "com atraso"}, record.ConclusionUnjudged: {"not judged", "sem veredito"},
	record.ConclusionReverted: {"reverted", "revertido"}, record.ConclusionReverting: {"reverting", "revertendo"},
	record.ConclusionOpen: {"needs you", "requer ação"},
}

// Conclusion says what has come of a night, a deploy or an apply, as in "32 faults". It is empty if there is no
// conclusion.
func (p *Printer) Conclusion(conclusion record.Conclusion) string {
	if conclusion.Faults > 0 {
		return p.S(bilingual.Text{"%s {fault|faults}", "%s {falha|falhas}"}, p.Int(conclusion.Faults))
	}
	return p.S(conclusionWords[conclusion.Kind])
}
