package runevents

import (
	"cmp"
	"context"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/needs"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

// approve asks, and approves the plan with the canary as its limit.
func (r *repairing) approve(ctx context.Context) error {
	plan := r.Report.Plan
	rows, effects := plan.Totals.New+plan.Totals.Changed, int64(0)
	for _, k := range plan.Sends {
		effects += k.Effects
	}
	if r.Role.AwaitsRecovery && effects > 0 {
		return r.StopAtRestore(ctx)
	}
	if r.Role.NeedsAgreements && !r.HasFourEyes() {
		r.Warn(bilingual.Text{
			`"four-eyes on repair" holds only for repair files; for archived events, switch "four-eyes on apply" on too`,
			`"four-eyes on repair" só vale para arquivos de reparo; para eventos arquivados, ligue também "four-eyes on apply"`,
		})
	}
	sending := r.Out.Say(bilingual.Text{"%s {effect|effects}", "%s {efeito|efeitos}"}, effects)
	if r.Canary > 0 && r.Canary < effects {
		sending = r.Out.Say(bilingual.Text{"a canary of %s of the %s effects", "um canário de %s dos %s efeitos"},
			r.Canary, effects)
	}
	question, args := bilingual.Text{"Send %s?", "Enviar %s?"}, []any{sending}
	if rows > 0 {
		question = bilingual.Text{"Write %s {row|rows}, and send %s?", "Gravar %s {linha|linhas}, e enviar %s?"}
		args = []any{rows, sending}
	}
	if err := r.Confirm(ctx, exit.Refused, question, args...); err != nil {
		return err
	}
	if err := r.cancelReplaced(ctx, plan.Simulation); err != nil {
		return err
	}
	apply, err := service.Service{Store: r.Opened, App: r.App}.ApproveAs(ctx,
		record.Approval{
			Simulation: plan.Simulation.ID, Limits: &plan.Limits, LeftOut: plan.LeftOut, Shown: plan.Questions,
			Accepted: r.Accepted, CoveredKinds: r.coveredKinds(plan.Rules),
		})
	if err != nil {
		return err
	}
	return r.takeUp(ctx, apply)
}

// takeUp makes an apply the one that this run carries out.
func (r *repairing) takeUp(ctx context.Context, apply record.Replay) (err error) {
	r.setApply(&apply)
	r.facts.IsAgreed = true
	apply, err = r.Throttle.ApplyTo(ctx, r.Opened, apply)
	return err
}

// goOn continues an apply that an earlier run began, or that a second person approved.
func (r *repairing) goOn(ctx context.Context) error {
	apply := *r.facts.Apply
	r.isResumed = true
	r.Heading(bilingual.Text{"Unfinished", "Inacabado"})
	progress, err := r.Opened.Progress(ctx, apply.ID)
	if err != nil {
		return err
	}
	r.Out.Line(sheet.AsIs, r.Out.ProgressLine(progress))
	reserved, err := repair.ReservationsOf(ctx, r.Pool, apply.ID)
	if err != nil {
		return err
	}
	r.TellOfOpenCalls(apply, reserved)
	if !r.MayAct() {
		return r.Stop(needs.Unfinished, 0, "", bilingual.Text{
			"%s is unfinished, and nothing was sent now. To go on, add --yes or use a terminal.",
			"%s está inacabado, e nada foi enviado agora. Para continuar, acrescente --yes ou use um terminal.",
		}, apply.ID)
	}
	if r.Role.AwaitsRecovery {
		return r.StopAtRestore(ctx)
	}
	if !repair.HasMetLimit(apply) || reserved.Open+reserved.Free > 0 { // Else nothing leaves before the next question.
		if err := r.Confirm(ctx, exit.Refused, bilingual.Text{"Go on with %s?", "Continuar %s?"}, apply.ID); err != nil {
			return err
		}
	}
	plan, err := r.Opened.Replay(ctx, apply.Simulation)
	if err == nil {
		err = r.cancelReplaced(ctx, plan)
	}
	if err != nil {
		return err
	}
	return r.takeUp(ctx, apply)
}

// stopForRunner names the command with which a runner takes the apply to its next stop.
func (r *repairing) stopForRunner(context.Context) error {
	apply := r.facts.Apply
	if apply.State == record.Paused {
		return r.Stop(needs.Replay, 0, "reprise replay resume "+apply.ID, bilingual.Text{
			"%s is paused. Resume it, then run this command again.", "%s está pausado. Retome-o, e depois repita este comando.",
		}, apply.ID)
	}
	next := "reprise replay run " + apply.ID
	if apply.State == record.Partial && apply.Summary != nil && apply.Summary.AllEffects().Waiting > 0 {
		next = "reprise sweep; " + next // See [repairing.sendReleased].
	}
	return r.StopUntilRunner(next)
}

// send works the apply up to its limit.
func (r *repairing) send(ctx context.Context) (err error) {
	apply := r.facts.Apply
	if apply.State == record.Partial {
		// Ordered effects may wait behind one that a reviewer has released, which only a sweep or a runner sends.
		if *apply, err = r.sendReleased(ctx, *apply); err != nil {
			return err
		}
	}
	r.facts.IsWorked = true
	if !repair.HasMetLimit(*apply) {
		*apply, err = r.Work(ctx, *apply)
	}
	return err
}

// showResult prints how the apply has ended, and proves the scope.
func (r *repairing) showResult(ctx context.Context) error {
	apply := *r.facts.Apply
	r.Heading(bilingual.Text{"Result %s", "Resultado %s"}, apply.ID)
	if apply.State != record.Done && apply.State != record.Partial {
		return r.EndedEarly(ctx, apply)
	}
	if err := r.printApply(ctx, apply); err != nil {
		return err
	}
	if err := cmp.Or(r.showTenants(ctx, apply), service.NameFailures(ctx, r.App, apply)); err != nil {
		return err
	}
	r.Report.Outcome = "done"
	return r.prove(ctx, apply)
}

// printApply does not repeat the plan's handler and scope for an apply that is done.
func (r *repairing) printApply(ctx context.Context, apply record.Replay) error {
	if apply.State != record.Done || apply.Summary == nil || r.Verbose || r.JSON {
		return service.PrintReplay(ctx, r.App, apply, record.Activity(apply.State))
	}
	if r.Out.Done(apply) {
		return nil
	}
	return service.PrintSummary(ctx, r.App, r.Out, apply)
}

// sendReleased sweeps if effects of an apply wait, and returns the apply as it is then.
func (r *repairing) sendReleased(ctx context.Context, apply record.Replay) (record.Replay, error) {
	if apply.Summary == nil || apply.Summary.AllEffects().Waiting == 0 {
		return apply, nil
	}
	if err := r.sweepLedger(ctx); err != nil {
		return apply, err
	}
	return r.Opened.Replay(ctx, apply.ID)
}

func (r *repairing) sweepLedger(ctx context.Context) error {
	engine, err := r.Engine(ctx)
	if err != nil {
		return err
	}
	swept, err := engine.Sweep(ctx)
	if err != nil {
		return err
	}
	r.Out.Fact(bilingual.Text{"sweep", "varredura"}, sheet.AsIs, swept.Message())
	r.Out.SweepDetails(swept)
	return nil
}

func (r *repairing) stopForSecondPerson(command string) error {
	return r.Stop(needs.SecondPerson, 0, command, bilingual.Text{
		"This needs two people. Another role than %s runs the following, then you run this command again.",
		"Isto exige duas pessoas. Outro papel que não %s executa o seguinte, e depois você repete este comando.",
	}, r.Role.Name)
}
