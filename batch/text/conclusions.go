package text

import "reprise.dev/reprise/batch/replay"

var conclusionWords = map[replay.ConclusionKind]Text{
	replay.ConclusionClean: {"clean", "em ordem"}, replay.ConclusionSettled: {"settled", "resolvido"},
	replay.ConclusionRepaired: {"repaired", "reparada"}, replay.ConclusionAccepted: {"accepted", "aceita"},
	replay.ConclusionReplaced: {"replaced", "substituída"}, replay.ConclusionPutOff: {"put off", "adiada"},
	replay.ConclusionLagging: {"lagging", "com atraso"}, replay.ConclusionUnjudged: {"not judged", "sem veredito"},
	replay.ConclusionReverted: {"reverted", "revertido"}, replay.ConclusionReverting: {"reverting", "revertendo"},
	replay.ConclusionOpen: {"needs you", "requer ação"},
}

// Conclusion says what has come of a night, a deploy or an apply, as in "32 faults". It is empty if there is no
// conclusion.
func (p *Printer) Conclusion(conclusion replay.Conclusion) string {
	if conclusion.Faults > 0 {
		return p.S(Text{"%s {fault|faults}", "%s {falha|falhas}"}, p.Int(conclusion.Faults))
	}
	return p.S(conclusionWords[conclusion.Kind])
}
