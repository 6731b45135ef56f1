package text

import (
	"strings"

	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/schema/bilingual"
)

var repairStates = map[status.RepairState]bilingual.Text{
	status.RepairPlanned: {"planned", "planejado"}, status.RepairRunning: {"running", "executando"},
	status.RepairPaused: {"paused", "pausado"}, status.RepairNeedsPerson: {"needs you", "requer ação"},
	status.RepairUnfinished: {"unfinished", "inacabado"}, status.RepairComplete: {"complete", "completo"},
	status.RepairUndone: {"undone", "desfeito"}, status.RepairPartlyUndone: {"part undone", "meio desfeito"},
	status.RepairCancelled: {"cancelled", "cancelado"},
}

// RepairState says where a repair file stands.
func (p *Printer) RepairState(state status.RepairState) string { return p.S(repairStates[state]) }

// StepOutcomes says what has become of a repair's step, as in "280 done, 20 uncertain".
func (p *Printer) StepOutcomes(step status.RepairStep) string {
	var said []string
	for _, outcome := range []struct {
		effects int64
		phrase  bilingual.Text
	}{
		{step.Done, bilingual.Text{"%s done", "%s {feito|feitos}"}},
		{step.Undone, bilingual.Text{"%s undone", "%s {desfeito|desfeitos}"}},
		{step.Uncertain, bilingual.Text{"%s uncertain", "%s {incerto|incertos}"}},
		{step.Refused, bilingual.Text{"%s refused", "%s {recusado|recusados}"}},
		{step.GivenUp, bilingual.Text{"%s given up", "%s {descartado|descartados}"}},
		{step.Unended + step.Unsent(), bilingual.Text{"%s not sent yet", "%s ainda não {enviado|enviados}"}},
	} {
		if outcome.effects > 0 {
			said = append(said, p.S(outcome.phrase, p.Int(outcome.effects)))
		}
	}
	if len(said) == 0 {
		return p.S(bilingual.Text{"none planned so far", "nenhum planejado até agora"})
	}
	if step.MayGrow {
		said = append(said, p.S(bilingual.Text{"more once their rows have ended", "outros quando as linhas deles terminarem"}))
	}
	return strings.Join(said, ", ")
}

// ModeRepair stands where a replay has its mode.
var ModeRepair = bilingual.Text{"repair", "reparo"}
