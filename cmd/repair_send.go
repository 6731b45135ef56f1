package cmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/sleep"
	"reprise.dev/reprise/tui/text"
)

// A canary shows at most this many answers.
const canaryAnswers = 10

// repairPoll is how often a repair looks at what another process holds.
const repairPoll = time.Second / 2

// approve asks, and approves the plan with the canary as its limit.
func (r *repairing) approve(ctx context.Context) error {
	plan := r.report.Plan
	rows, effects := plan.Totals.New+plan.Totals.Changed, int64(0)
	for _, k := range plan.Sends {
		effects += k.Effects
	}
	sending := r.out.say(text.Text{"%s {effect|effects}", "%s {efeito|efeitos}"}, effects)
	if r.canary > 0 && r.canary < effects {
		sending = r.out.say(text.Text{"a canary of %s of the %s effects", "um canário de %s dos %s efeitos"},
			r.canary, effects)
	}
	question, args := text.Text{"Send %s?", "Enviar %s?"}, []any{sending}
	if rows > 0 {
		question = text.Text{"Write %s {row|rows}, and send %s?", "Gravar %s {linha|linhas}, e enviar %s?"}
		args = []any{rows, sending}
	}
	if err := r.confirm(ctx, exitRefused, question, args...); err != nil {
		return err
	}
	if err := r.cancelReplaced(ctx, plan.Simulation); err != nil {
		return err
	}
	apply, err := dashboardData{Store: r.opened, app: r.app}.ApproveAs(ctx,
		replay.Approval{Simulation: plan.Simulation.ID, Limits: &plan.Limits, LeftOut: plan.LeftOut})
	if err != nil {
		return err
	}
	return r.takeUp(ctx, apply)
}

// takeUp makes an apply the one that this run carries out.
func (r *repairing) takeUp(ctx context.Context, apply replay.Replay) (err error) {
	r.setApply(&apply)
	r.facts.IsAgreed = true
	apply, err = r.throttle.applyTo(ctx, r.opened, apply)
	return err
}

// goOn continues an apply that an earlier run began, or that a second person approved.
func (r *repairing) goOn(ctx context.Context) error {
	apply := *r.facts.Apply
	r.isResumed = true
	r.heading(text.Text{"Unfinished", "Inacabado"})
	progress, err := r.opened.Progress(ctx, apply.ID)
	if err != nil {
		return err
	}
	r.out.line(asIs, r.progressLine(progress))
	reserved, err := repair.ReservationsOf(ctx, r.pool, apply.ID)
	if err != nil {
		return err
	}
	if reserved.Open > 0 {
		r.out.line(text.Text{
			"%s {call has|calls have} no recorded result, as after a crash. The repair waits for the lease, at most " +
				"until %s. What cannot be repeated safely then goes to review.",
			"%s {chamada está|chamadas estão} sem resultado registrado, como após uma queda. O reparo espera a reserva " +
				"vencer, no máximo até %s. O que não pode ser repetido com segurança vai então para a revisão.",
		}, reserved.Open, reserved.Until)
	}
	if !r.mayAct() {
		return r.stop("unfinished", 0, "", text.Text{
			"%s is unfinished, and nothing was sent now. To go on, add --yes or use a terminal.",
			"%s está inacabado, e nada foi enviado agora. Para continuar, acrescente --yes ou use um terminal.",
		}, apply.ID)
	}
	if !repair.HasMetLimit(apply) || reserved.Open+reserved.Free > 0 { // Else nothing leaves before the next question.
		if err := r.confirm(ctx, exitRefused, text.Text{"Go on with %s?", "Continuar %s?"}, apply.ID); err != nil {
			return err
		}
	}
	plan, err := r.opened.Replay(ctx, apply.Simulation)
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
	if apply.State == replay.Paused {
		return r.stop("replay", 0, "reprise replay resume "+apply.ID, text.Text{
			"%s is paused. Resume it, then run this command again.", "%s está pausado. Retome-o, e depois repita este comando.",
		}, apply.ID)
	}
	next := "reprise replay run " + apply.ID
	if apply.State == replay.Partial && apply.Summary != nil && apply.Summary.AllEffects().Waiting > 0 {
		next = "reprise sweep; " + next // See [repairing.sendReleased].
	}
	return r.stopUntilRunner(next)
}

func (r *repairing) stopUntilRunner(command string) error {
	return r.stop("runner", 0, command, text.Text{
		"Role %s may not send. Have a runner work the apply, then run this command again.",
		"O papel %s não pode enviar. Faça um executor processar a aplicação, e depois repita este comando.",
	}, r.role.Name)
}

// send works the apply up to its limit.
func (r *repairing) send(ctx context.Context) (err error) {
	apply := r.facts.Apply
	if apply.State == replay.Partial {
		// Ordered effects may wait behind one that a reviewer has released, which only a sweep or a runner sends.
		if *apply, err = r.sendReleased(ctx, *apply); err != nil {
			return err
		}
	}
	r.facts.IsWorked = true
	if !repair.HasMetLimit(*apply) {
		*apply, err = r.work(ctx, *apply)
	}
	return err
}

// passCanary settles a canary, and gives the apply its next limit.
func (r *repairing) passCanary(ctx context.Context) error {
	apply := *r.facts.Apply
	if err := r.settleCanary(ctx, apply.ID); err != nil {
		return err
	}
	isRepeated, err := r.repeatLostCanary(ctx, apply)
	if err != nil || isRepeated {
		return err
	}
	return r.releaseRest(ctx, apply)
}

// showResult prints how the apply has ended, and proves the scope.
func (r *repairing) showResult(ctx context.Context) error {
	apply := *r.facts.Apply
	r.heading(text.Text{"Result", "Resultado"})
	if apply.State != replay.Done && apply.State != replay.Partial {
		return r.endedEarly(apply)
	}
	if err := r.printReplay(r.cmd, apply, replay.Activity(apply.State)); err != nil {
		return err
	}
	if err := r.nameFailures(r.cmd, apply); err != nil {
		return err
	}
	r.report.Outcome = "done"
	return r.prove(ctx, apply)
}

// settleCanary waits for the leases of a canary, and sweeps what an earlier run has left. An apply without a limit does
// that itself, but one at its limit ends before. Calls that have failed in this run are not tried again.
func (r *repairing) settleCanary(ctx context.Context, apply string) error {
	line := newStatusLine()
	reserved, err := repair.ReservationsOf(ctx, r.pool, apply)
	for err == nil && reserved.Leased > 0 && sleep.For(ctx, repairPoll) {
		line.show(r.out.say(text.Text{
			"%s {call is|calls are} reserved until %s", "%s {chamada está reservada|chamadas estão reservadas} até %s",
		}, reserved.Leased, reserved.Until))
		reserved, err = repair.ReservationsOf(ctx, r.pool, apply)
	}
	line.done()
	if err = cmp.Or(ctx.Err(), err); err != nil || !r.isResumed || reserved.Open+reserved.Free == 0 {
		return err
	}
	if !r.facts.MaySend {
		return r.stopUntilRunner("reprise sweep")
	}
	return r.sweepLedger(ctx)
}

// sendReleased sweeps if effects of an apply wait, and returns the apply as it is then.
func (r *repairing) sendReleased(ctx context.Context, apply replay.Replay) (replay.Replay, error) {
	if apply.Summary == nil || apply.Summary.AllEffects().Waiting == 0 {
		return apply, nil
	}
	if err := r.sweepLedger(ctx); err != nil {
		return apply, err
	}
	return r.opened.Replay(ctx, apply.ID)
}

func (r *repairing) sweepLedger(ctx context.Context) error {
	engine, err := r.engine(ctx)
	if err != nil {
		return err
	}
	swept, err := engine.Sweep(ctx)
	if err != nil {
		return err
	}
	r.out.fact(text.Text{"sweep", "varredura"}, asIs, swept.Message())
	r.out.sweepDetails(swept)
	return nil
}

// repeatLostCanary sends another canary if a process was killed after it had taken the whole limit, and before any of
// those effects reached the ledger.
func (r *repairing) repeatLostCanary(ctx context.Context, apply replay.Replay) (isRepeated bool, err error) {
	if !r.isResumed || r.canary == 0 || !repair.HasMetLimit(apply) {
		return false, nil
	}
	answers, err := repair.Answers(ctx, r.pool, apply.ID, 1)
	if err != nil || len(answers) > 0 {
		return false, err
	}
	limit := apply.Limits.Effects + r.canary
	if r.needsSecondPerson(apply) {
		return false, r.stopForSecondPerson(fmt.Sprintf("reprise replay resume %s --limit-effects %d", apply.ID, limit))
	}
	question := text.Text{
		"The canary was interrupted before it left. Send it now?", "O canário foi interrompido antes de sair. Enviá-lo agora?",
	}
	if err := r.confirm(ctx, exitRefused, question); err != nil {
		return false, err
	}
	r.isResumed = false // The new canary is this run's own.
	return true, r.changeLimit(ctx, limit)
}

// changeLimit resumes the apply with another limit; 0 is none.
func (r *repairing) changeLimit(ctx context.Context, limit int64) error {
	return r.noted(ctx, func() error {
		resumed, err := r.opened.Resume(ctx, r.facts.Apply.ID, &replay.Limits{Effects: limit})
		if err == nil {
			r.setApply(&resumed)
			r.facts.IsWorked = false
		}
		return err
	})
}

// releaseRest shows the answers to a canary, asks, and lifts the limit.
func (r *repairing) releaseRest(ctx context.Context, apply replay.Replay) error {
	isGood, err := r.showCanary(ctx, apply)
	if err != nil {
		return err
	}
	if r.canary > 0 {
		if hasDrifted, err := r.nameDrift(ctx, apply); err != nil || hasDrifted {
			return cmp.Or[error](err, silent(exitPartial))
		}
	}
	if !isGood && r.canary > 0 {
		if err := r.nameUnsettled(ctx, apply); err != nil {
			return err
		}
		r.nameWithdrawnRefusals(apply)
		return r.stop("canary", 0, "", text.Text{
			"The canary did not go well, so the rest was not sent. Settle it and run this command again, or add " +
				"--canary 0 to send the rest anyway.",
			"O canário não foi bem, por isso o resto não foi enviado. Resolva isso e repita este comando, ou " +
				"acrescente --canary 0 para enviar o resto mesmo assim.",
		})
	}
	if r.needsSecondPerson(apply) {
		return r.stopForSecondPerson("reprise replay resume " + apply.ID + " --limit-effects 0")
	}
	if err := r.confirm(ctx, exitPartial, text.Text{"Send the rest?", "Enviar o resto?"}); err != nil {
		return err
	}
	return r.changeLimit(ctx, 0)
}

// nameWithdrawnRefusals notes the refusals of a canary that a sweep has withdrawn, which no other count has.
func (r *repairing) nameWithdrawnRefusals(apply replay.Replay) {
	var refused repair.Keys
	for _, answer := range r.report.Answers {
		if answer.Outcome == string(repair.Refused) && !r.hasNeed(answer.Outcome) {
			refused.Count++
			refused.First = append(refused.First, answer.Key)
		}
	}
	r.needKeys("refused", refused, "reprise effects --outcome refused --replay "+apply.ID, text.Text{
		`%s {effect was|effects were} refused: %s. Name {it|them} to "reprise review resend" or "reprise review discard".`,
		`%s {efeito foi recusado|efeitos foram recusados}: %s. {Informe-o|Informe-os} a "reprise review resend" ou ` +
			`"reprise review discard".`,
	})
}

// showCanary prints the provider's answers. A canary is good if a call has succeeded, no other is unsettled, and no more
// events have failed than the plan showed.
func (r *repairing) showCanary(ctx context.Context, apply replay.Replay) (isGood bool, err error) {
	err = db.LongTx(ctx, r.pool, func(tx pgx.Tx) (err error) {
		r.report.Answers, err = repair.Answers(ctx, tx, apply.ID, canaryAnswers)
		return err
	})
	if err != nil {
		return false, err
	}
	simulation, err := r.opened.Replay(ctx, apply.Simulation)
	if err != nil {
		return false, err
	}
	r.heading(text.Text{"Canary %s", "Canário %s"}, apply.ID)
	for _, a := range r.report.Answers {
		said := r.out.say(canaryOutcomes[a.Outcome], a.Key)
		if a.Reason != "" {
			said += r.out.say(text.Text{" (%s)", " (%s)"}, a.Reason)
		}
		if len(a.Answer) > 0 {
			said += ": " + string(a.Answer)
		}
		r.out.line(text.Text{"    %s", "    %s"}, said)
	}
	for _, kind := range slices.Sorted(maps.Keys(simulation.Summary.Effects)) {
		hasAllAnswers := len(r.report.Answers) < canaryAnswers
		if hasAllAnswers && simulation.Summary.Effects[kind].Applied > 0 && !r.hasAnswerOf(kind) {
			r.out.line(text.Text{"    the canary has no %s", "    o canário não tem nenhum %s"}, kind)
		}
	}
	hasArrived := len(r.report.Answers) > 0 && r.report.Answers[0].Outcome == repair.Applied
	if !hasArrived || failedEvents(apply) > failedEvents(simulation) {
		r.out.undone(*apply.Summary)
		return false, r.nameFailures(r.cmd, apply)
	}
	return true, nil
}

func (r *repairing) hasAnswerOf(kind string) bool {
	return slices.ContainsFunc(r.report.Answers, func(a repair.Answer) bool {
		_, its, _ := ledger.SplitKey(a.Key)
		return its == kind
	})
}

var canaryOutcomes = map[string]text.Text{
	"applied":   {"%s was sent", "%s foi enviado"},
	"refused":   {"%s was refused", "%s foi recusado"},
	"uncertain": {"%s may have been sent", "%s pode ter sido enviado"},
	"discarded": {"%s was discarded", "%s foi descartado"},
	"reserved":  {"%s has not succeeded", "%s não teve sucesso"},
}

// failedEvents counts what a replay lists as failures.
func failedEvents(of replay.Replay) int64 {
	if of.Summary == nil {
		return 0
	}
	return of.Summary.Poison + of.Summary.AllEffects().Barred
}

// work runs a replay to its end, with progress. If a runner has taken it up first, it watches that one.
func (r *repairing) work(ctx context.Context, one replay.Replay) (replay.Replay, error) {
	if one.State == replay.Done {
		return one, nil
	}
	// An engine stops with its replay, so each replay gets a new one.
	runner, _, err := r.runner(ctx)
	if err != nil {
		return one, err
	}
	runner.Sources(r.config.OpenSources(r.pool, r.log))
	line := newStatusLine()
	defer line.done()
	watch := func(p replay.Progress) { line.show(r.progressLine(p)) }
	for {
		ended, refusal := runner.Replay(ctx, one.ID, watch)
		if refusal == nil {
			return ended, nil
		}
		if !errors.Is(refusal, replay.ErrHeld) {
			return one, refusal
		}
		if !sleep.For(ctx, repairPoll) {
			return one, ctx.Err()
		}
		p, err := r.opened.Progress(ctx, one.ID)
		switch {
		case err != nil:
			return one, err
		case p.Replay.Holder != "" || one.FinishedAt != nil: // It is another person's, or overlaps another apply.
			return one, refusal
		case p.Replay.FinishedAt != nil:
			return p.Replay, nil
		}
		watch(p)
	}
}

func (r *repairing) hasFourEyes() bool { return r.role.FourEyes || r.config.Review.FourEyes }

func (r *repairing) needsSecondPerson(of replay.Replay) bool {
	return r.hasFourEyes() && of.RequestedBy == r.role.Name
}

func (r *repairing) stopForSecondPerson(command string) error {
	return r.stop("second-person", 0, command, text.Text{
		"This needs two people. Another role than %s runs the following, then you run this command again.",
		"Isto exige duas pessoas. Outro papel que não %s executa o seguinte, e depois você repete este comando.",
	}, r.role.Name)
}
