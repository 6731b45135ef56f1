package doubts

import (
	"context"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/cmd/internal/repair/session"
)

// kindsInDoubtSQL has the steps that a recovery knew of. Their requests go to review, so they need no doubt.
const kindsInDoubtSQL = `
	select array(select unnest(efeitos) from efeito_duvida
		where motivo = 'restaurado' and exists (select from reparo where nome = $1 and criado_em < $2))`

// doubtForgottenRuns names the requests that may have left in a run which a restore has lost together with its plan.
func (p *Detector) doubtForgottenRuns(ctx context.Context) error {
	recoveredAt, err := p.Session.RecoveryAgainstNothingSent(ctx)
	if err != nil || recoveredAt == nil || p.Printer.IsUndo || p.Printer.IsRedo {
		return err
	}
	var kindsInDoubt []string
	err = p.Session.Pool.QueryRow(ctx, kindsInDoubtSQL, p.Printer.File.Name, recoveredAt).Scan(&kindsInDoubt)
	if err != nil {
		return err
	}
	var steps []string
	for _, count := range p.Tally.Steps {
		if count.HasRequestsToSend() && !p.IsCoveredByExport(count) && !slices.Contains(kindsInDoubt, count.Kind) {
			steps = append(steps, count.Step.Name)
		}
	}
	isShown := func(found slips.Finding) bool { return found.Name == slips.ForgottenRun }
	switch {
	case steps == nil:
	case slices.ContainsFunc(p.Session.Report.Doubts, isShown): // The plan of the rows has named the groups' steps too.
		p.findings = append(p.findings, slips.Finding{Name: slips.ForgottenRun})
	default:
		p.doubt(slips.ForgottenRun, session.ForgottenRuns, *recoveredAt, strings.Join(steps, ", "))
	}
	return nil
}
