package text

import (
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/bilingual"
)

var conclusionWords = map[record.ConclusionKind]bilingual.Text{
	record.ConclusionClean: {"clean", "em ordem"}, record.ConclusionSettled: {"settled", "resolvido"},
	record.ConclusionRepaired: {"repaired", "reparada"}, record.ConclusionAccepted: {"accepted", "aceita"},
	record.ConclusionReplaced: {"outdated", "superada"}, record.ConclusionPutOff: {"put off", "adiada"},
	record.ConclusionLagging: {"lagging", "com atraso"}, record.ConclusionUnjudged: {"not judged", "sem veredito"},
	record.ConclusionReverted: {"reverted", "revertido"}, record.ConclusionReverting: {"reverting", "revertendo"},
	record.ConclusionGone: {"gone", "sumiram"}, record.ConclusionUndecided: {"in review", "em revisão"},
	record.ConclusionOpen: {"needs you", "requer ação"},
}

// Conclusion says what has come of a night, a deploy or an apply, as in "32 faults" or "32 faults, repaired". It is
// empty if there is no conclusion.
func (p *Printer) Conclusion(conclusion record.Conclusion) string {
	faults := bilingual.Text{"%s {fault|faults}", "%s {falha|falhas}"}
	end := p.S(conclusionWords[conclusion.Kind])
	switch {
	case conclusion.Faults > 0:
		return p.S(faults, p.Int(conclusion.Faults))
	case conclusion.Found > 0:
		return p.S(faults, p.Int(conclusion.Found)) + ", " + end
	case conclusion.Undecided > 0:
		return p.S(bilingual.Text{"%s unsure", "%s em dúvida"}, p.Int(conclusion.Undecided)) + ", " + end
	}
	return end
}

var stageWords = map[record.IncidentStage]bilingual.Text{
	record.StageFound: {"found", "achado"}, record.StageDecided: {"decided", "decidido"},
	record.StageApproved: {"approved", "aprovado"}, record.StageSent: {"sent", "enviado"},
	record.StageReverted: {"reverted", "revertido"}, record.StageProved: {"proved", "provado"},
}

// IncidentStage names a stage of an incident.
func (p *Printer) IncidentStage(stage record.IncidentStage) string { return p.S(stageWords[stage]) }
