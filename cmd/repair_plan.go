package cmd

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/tui/text"
)

// A plan shows this many rows, and requests of each kind.
const planExamples = 3

// dropOutdated cancels an apply whose plan no longer holds. isReplaced: a plan that somebody may have seen is void.
func (r *repairing) dropOutdated(ctx context.Context, past *repair.History) (isReplaced bool, err error) {
	earlier := cmp.Or(past.Apply, past.Simulation)
	if earlier == nil {
		return false, nil
	}
	hasUnplanned, err := r.hasUnplannedEvents(ctx, past.Apply)
	if err != nil {
		return false, err
	}
	switch moved := r.opened.Differences(*earlier); {
	case len(moved) > 0:
		r.out.line(text.Text{"The configuration has changed since %s:", "A configuração mudou desde %s:"}, earlier.ID)
		r.out.differences(text.Text{}, moved)
	case earlier.State == replay.Partial && earlier.Summary != nil && earlier.Summary.AllEffects().Held > 0:
		r.out.line(text.Text{
			"The handler now gives other effects than the plan of %s showed.",
			"O manipulador agora dá outros efeitos que os do plano de %s.",
		}, earlier.ID)
	case hasUnplanned:
		r.out.line(text.Text{
			"The scope has gained events since the plan of %s.", "O escopo ganhou eventos desde o plano de %s.",
		}, earlier.ID)
	default:
		return false, nil
	}
	if past.Apply == nil {
		return earlier.State == replay.Done, nil
	}
	if err := r.cancel(ctx, earlier.ID); err != nil {
		return false, err
	}
	past.Apply = nil
	r.out.line(text.Text{"%s is cancelled; what it did stays", "%s foi cancelado; o que ele fez permanece"}, earlier.ID)
	return true, nil
}

// hasUnplannedEvents reports whether an unfinished apply would take in events that its approval does not bind.
func (r *repairing) hasUnplannedEvents(ctx context.Context, apply *replay.Replay) (bool, error) {
	if apply == nil {
		return false, nil
	}
	plan, err := r.opened.Replay(ctx, apply.Simulation)
	return err == nil && plan.Summary != nil && r.events > plan.Summary.Events, err
}

func (r *repairing) cancel(ctx context.Context, id string) error {
	return r.noted(ctx, func() error { _, err := r.opened.Cancel(ctx, id); return err })
}

// simulate returns an ended simulation: the earlier one if that serves, or else a new one.
func (r *repairing) simulate(ctx context.Context, past repair.History) (replay.Replay, error) {
	if earlier := past.Simulation; earlier != nil {
		serves, err := r.serves(ctx, *earlier)
		switch {
		case err != nil:
			return *earlier, err
		case serves:
			return r.work(ctx, *earlier)
		case earlier.State != replay.Done: // It would stay in the queue, or among the problems of the status.
			if err := r.cancel(ctx, earlier.ID); err != nil {
				return *earlier, err
			}
		}
	}
	r.request.ID = past.NextID
	var queued replay.Replay
	err := r.noted(ctx, func() (err error) { queued, err = r.opened.Queue(ctx, r.request); return err })
	if err != nil {
		return queued, err
	}
	return r.work(ctx, queued)
}

// serves reports whether a run goes on with an earlier simulation. Whoever looks at a plan gets a new one, because a
// handler may read tables that have changed. --yes and a second person go by the plan that was shown.
func (r *repairing) serves(ctx context.Context, earlier replay.Replay) (bool, error) {
	switch earlier.State {
	case replay.Queued, replay.Running, replay.Paused:
	case replay.Done:
		isSecondPerson := r.attended() && r.hasFourEyes() && earlier.RequestedBy != r.role.Name
		goesByShownPlan := r.yes || isSecondPerson
		// An empty plan was never approved, so it would serve for ever.
		if !goesByShownPlan || isEmptyPlan(earlier) || earlier.Summary.Events != r.events {
			return false, nil
		}
	default:
		return false, nil
	}
	if len(r.opened.Differences(earlier)) > 0 {
		return false, nil
	}
	var moved bool
	err := db.LongTx(ctx, r.pool, func(tx pgx.Tx) (err error) {
		moved, err = repair.HasLedgerMoved(ctx, tx, earlier)
		return err
	})
	return !moved, err
}

func isEmptyPlan(simulation replay.Replay) bool {
	return simulation.Summary.AllEffects().Applied == 0 && simulation.Summary.Changed == 0
}

// departsFromShown reports whether --yes had to simulate again, and has got other results than a person has seen.
func (r *repairing) departsFromShown(ctx context.Context, shown *replay.Replay, simulation replay.Replay) (
	departs bool, err error,
) {
	if !r.yes || shown == nil || shown.ID == simulation.ID {
		return false, nil
	}
	err = db.LongTx(ctx, r.pool, func(tx pgx.Tx) (err error) {
		departs, err = repair.Departs(ctx, tx, *shown, simulation)
		return err
	})
	return departs, err
}

// showPlan prints what an approval of the simulation would do, with examples.
func (r *repairing) showPlan(ctx context.Context, simulation replay.Replay) (plan replay.ApprovalPreview, err error) {
	r.heading(text.Text{"Plan %s", "Plano %s"}, simulation.ID)
	if simulation.State != replay.Done && simulation.State != replay.Partial {
		return plan, r.endedEarly(simulation)
	}
	approval := replay.Approval{Simulation: simulation.ID, Limits: &replay.Limits{Effects: r.canary}}
	if plan, err = r.approvalPreview(ctx, r.opened, approval); err != nil {
		return plan, err
	}
	r.report.Plan = &plan
	r.out.fact(text.Text{"database", "banco"}, asIs, r.database.name())
	r.out.planned(plan, text.Text{"canary", "canário"})
	for _, warning := range plan.Warnings {
		// For a kind that the ledger has never seen, a repair has a rule instead of a warning.
		if warning.Code() != message.KindUnseen("", 0).Code() {
			r.out.fact(text.Text{"warning", "aviso"}, asIs, warning)
		}
	}
	if plan.Totals.New+plan.Totals.Changed > 0 {
		rows, err := r.opened.Diff(ctx, replay.DiffQuery{
			Execution: simulation.ID, ChangedOnly: plan.Totals.Changed > 0, Limit: planExamples,
		})
		if err != nil {
			return plan, err
		}
		r.out.line(text.Text{"Rows, of all in %s:", "Linhas, de todas em %s:"}, "reprise replay diff "+simulation.ID)
		if err := r.out.diff(plan.Totals.Shape, rows); err != nil {
			return plan, err
		}
	}
	if err := r.showRequests(ctx, plan); err != nil {
		return plan, err
	}
	return plan, r.nameFailures(r.cmd, simulation)
}

// showRequests prints the first requests of each kind, as they would leave.
func (r *repairing) showRequests(ctx context.Context, plan replay.ApprovalPreview) error {
	if len(plan.Sends) > 0 {
		r.out.line(text.Text{"Requests, of all in %s:", "Chamadas, de todas em %s:"},
			"reprise effects --outcome applied --replay "+plan.Simulation.ID)
	}
	for _, k := range plan.Sends {
		effects, err := r.opened.Effects(ctx, query.Effects{
			Outcome: "applied", Execution: plan.Simulation.ID, Kind: k.Kind, Limit: planExamples,
		})
		if err != nil {
			return err
		}
		for _, e := range effects {
			event, _, _ := ledger.SplitKey(e.Key)
			if e.Content, err = repair.Body(ctx, r.effects, plan.Rules, e.Key, e.Content); err != nil {
				return err
			}
			result, err := json.Marshal(map[string]any{"effects": []any{
				map[string]any{"kind": k.Kind, "part": ledger.PartOf(e.Key), "content": e.Content},
			}})
			if err != nil {
				return err
			}
			request := tried{Effect: e.Key, Request: e.Content} // A provider without a program gets the content.
			if built := r.requestsOf(ctx, event, result); len(built) > 0 {
				request = built[0]
			}
			r.report.Requests = append(r.report.Requests, request)
			if request.Needs == "" {
				request.print(r.out)
				continue
			}
			r.out.line(text.Text{
				"    %s has the content %s; its request also takes %s, when it is sent",
				"    %s tem o conteúdo %s; a chamada também recebe %s, na hora do envio",
			}, e.Key, string(e.Content), request.Needs)
		}
	}
	return nil
}

// wantsNothing reports whether a handler without state has returned no effect that is ever sent.
func (r *repairing) wantsNothing(simulation replay.Replay) bool {
	effects := simulation.Summary.AllEffects()
	effects.Suppressed = 0
	h, err := r.handler(simulation.Handler)
	return err == nil && h.State() == nil && effects == replay.EffectCounters{}
}

// refuseEmptyPlan keeps a query that finds nothing from passing for a repair that is complete.
func (r *repairing) refuseEmptyPlan(simulation replay.Replay) error {
	if n := simulation.Summary.AllEffects().Suppressed; n > 0 {
		r.need("no-effects", n, "", text.Text{
			`The handler's %s {effect is|effects are} suppressed, so nothing is repaired. Give the kind mode = "apply".`,
			`%s {efeito do manipulador está suprimido|efeitos do manipulador estão suprimidos}, e nada é reparado. ` +
				`Dê ao tipo mode = "apply".`,
		}, n)
	} else {
		r.need("no-effects", 0, "", text.Text{
			"The handler returns no effect for these events, so nothing is repaired. Check its query, and the scope.",
			"O manipulador não devolve nenhum efeito para estes eventos, e nada é reparado. Confira a consulta e o escopo.",
		})
	}
	return silent(exitUsage)
}

// checkPlan stops a plan that must not be carried out, or not by this run.
func (r *repairing) checkPlan(plan replay.ApprovalPreview, isReplaced bool) error {
	simulation := plan.Simulation
	unseen := r.unseenKinds(plan)
	for _, k := range unseen {
		r.need("unseen-kind", k.Effects, "", text.Text{
			"For %s, the ledger cannot tell which of these %s left before. Give a log of that kind " +
				"with --sent FILE, or say --nothing-sent.",
			"De %s, o ledger não sabe quais destes %s já saíram. Informe um log desse tipo com " +
				"--sent ARQUIVO, ou diga --nothing-sent.",
		}, k.Kind, k.Effects)
	}
	isDoubted := slices.ContainsFunc(plan.Drift, message.CodeInDoubt(simulation.Handler).Equal)
	isAsked := r.attended() && !r.yes
	switch {
	case len(unseen) > 0:
		return silent(exitUsage)
	case simulation.State != replay.Done && !isAsked:
		return r.stop("simulation", simulation.Summary.Poison, "reprise replay show "+simulation.ID, text.Text{
			"The simulation is incomplete, so nothing was sent. Mend the cause, or repair the rest on a terminal.",
			"A simulação está incompleta, por isso nada foi enviado. Corrija a causa, ou repare o resto num terminal.",
		})
	case isDoubted && r.yes:
		return r.stop("doubted-code", 0, "reprise change show "+simulation.Handler, text.Text{
			"The handler's new code may be a new bug, so nothing was sent. Check it, and repair without --yes.",
			"O código novo do manipulador pode ser um novo erro, por isso nada foi enviado. Confira, e repare sem --yes.",
		})
	case isReplaced && r.yes:
		return r.stop("new-plan", 0, "", text.Text{
			"This plan replaces the one that was shown, so nothing was sent. If it is right, run the same command again.",
			"Este plano substitui o que foi mostrado, por isso nada foi enviado. Se estiver certo, repita o comando.",
		})
	case r.needsSecondPerson(simulation):
		return r.stopForSecondPerson(fmt.Sprintf("reprise replay approve %s --limit-effects %d", simulation.ID, r.canary))
	}
	return nil
}

// checkReversal warns of a plan that takes back what a repair has done. With the same configuration that follows by
// itself when somebody mends the rows in which a query has found the bug, so no repeated --yes agrees to it. After a
// change of the configuration, --yes agrees to it once the plan has been shown.
func (r *repairing) checkReversal(ctx context.Context, plan replay.ApprovalPreview, past repair.History) error {
	var reversed []replay.Replay
	err := db.LongTx(ctx, r.pool, func(tx pgx.Tx) (err error) {
		reversed, err = repair.Reversed(ctx, tx, plan.Simulation)
		return err
	})
	if err != nil || len(reversed) == 0 {
		return err
	}
	r.out.fact(text.Text{"warning", "aviso"}, text.Text{
		"this plan changes or takes back what %s did. If the handler reads rows that were mended since, take those " +
			"from the event's payload",
		"este plano altera ou desfaz o que %s fez. Se o manipulador lê linhas que foram corrigidas depois, tire-as " +
			"do payload do evento",
	}, reversed[0].ID)
	hasSameSettings := func(apply replay.Replay) bool { return len(r.opened.Differences(apply)) == 0 }
	switch {
	case !r.yes:
		return nil
	case slices.ContainsFunc(reversed, hasSameSettings):
		approve := fmt.Sprintf("reprise replay approve %s --limit-effects %d", plan.Simulation.ID, r.canary)
		return r.stop("reversal", 0, approve, text.Text{
			"Changed data makes this plan take back an earlier repair, so nothing was sent. If the plan is right, " +
				"repair on a terminal without --yes, or approve it and run this command again.",
			"Dados alterados fazem este plano desfazer um reparo anterior, por isso nada foi enviado. Se o plano " +
				"estiver certo, repare num terminal sem --yes, ou aprove-o e repita este comando.",
		})
	case plan.Simulation.ID == past.NextID:
		return r.stop("new-plan", 0, "", text.Text{
			"This plan changes what an earlier repair did, so nothing was sent. If it is right, run the same command again.",
			"Este plano altera o que um reparo anterior fez, por isso nada foi enviado. Se estiver certo, repita o comando.",
		})
	}
	return nil
}

// unseenKinds returns the kinds of which the ledger knows nothing, and about which the command line says nothing.
func (r *repairing) unseenKinds(plan replay.ApprovalPreview) (unseen []replay.KindToSend) {
	for _, k := range plan.Sends {
		isSeeded := r.report.Seed != nil && slices.Contains(r.report.Seed.Kinds, replay.StoredKind(plan.Rules, k.Kind))
		isSaid := r.nothingSent || isSeeded || len(r.sent) > 0 && r.isStatement(plan.Rules[k.Kind].Provider)
		// A log is matched only to the effects that were wanted at the time, so an earlier seed says nothing of these.
		hasLog := r.config.Effects[replay.StoredKind(plan.Rules, k.Kind)].Log != nil
		if !isSaid && (hasLog || slices.ContainsFunc(plan.Warnings, message.KindUnseen(k.Kind, k.Effects).Equal)) {
			unseen = append(unseen, k)
		}
	}
	return unseen
}

// isStatement reports whether a provider is a statement in the database, of which no export could tell.
func (r *repairing) isStatement(provider string) bool {
	return r.config.Providers[provider].Statement != ""
}
