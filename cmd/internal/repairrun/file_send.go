package repairrun

import (
	"context"
	"encoding/json"
	"slices"
	"sync"

	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repairplan"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/tui/text"
)

// resumedApply says which apply of an earlier run this one has finished.
type resumedApply struct {
	list     repairplan.List
	isCanary bool
}

// finishActiveApply goes on with an apply that was interrupted, or that somebody has approved by hand. One that has
// ended needs nothing of that kind, because a new plan takes up whatever it has left.
func (f *fileRepair) finishActiveApply(ctx context.Context) (resumed resumedApply, err error) {
	for _, list := range repairplan.Lists {
		of, err := f.readHistories(ctx, list)
		if err != nil {
			return resumed, err
		}
		for _, apply := range of.unfinished() {
			if apply.State == replay.Partial || apply.State == replay.Failed {
				continue
			}
			if err := f.goOn(ctx, list, of, apply); err != nil {
				return resumed, err
			}
			resumed = resumedApply{list, len(apply.Scope.Orders) > 0}
			f.hasAgreedToRows = list == repairplan.Rows && !resumed.isCanary
		}
	}
	return resumed, nil
}

func (f *fileRepair) goOn(ctx context.Context, list repairplan.List, of histories, apply replay.Replay) error {
	f.heading(text.Text{"Unfinished", "Inacabado"})
	progress, err := f.Opened.Progress(ctx, apply.ID)
	if err != nil {
		return err
	}
	f.out.Line(sheet.AsIs, f.out.ProgressLine(progress))
	moved := f.Opened.Differences(apply)
	f.out.Differences(text.Text{}, moved)
	hasOtherFunctions := of.plans.HasOtherFunctions(apply.Simulation, f.functions) ||
		of.canaries.HasOtherFunctions(apply.Simulation, f.functions)
	cancellation := "reprise replay cancel " + apply.ID
	switch {
	case len(moved) > 0 || hasOtherFunctions:
		return f.stop("unfinished", 0, cancellation, text.Text{
			"%s is unfinished, and the file or a function has changed since. Change that back, or cancel it: the next " +
				"plan has whatever it still owes.",
			"%s está inacabado, e o arquivo ou uma função mudou desde então. Desfaça a mudança, ou cancele-o: o próximo " +
				"plano terá o que ele ainda deve.",
		}, apply.ID)
	case list.IsUndo() != f.Undo:
		return f.stop("unfinished", 0, cancellation, text.Text{
			"%s is unfinished. Finish it with the command that began it, or cancel it.",
			"%s está inacabado. Termine-o com o comando que o começou, ou cancele-o.",
		}, apply.ID)
	case apply.State == replay.Paused:
		return f.stop("replay", 0, "reprise replay resume "+apply.ID, text.Text{
			"%s is paused. Resume it, then run this command again.", "%s está pausado. Retome-o, e depois repita este comando.",
		}, apply.ID)
	case !f.mayAct():
		return f.stop("unfinished", 0, "", text.Text{
			"%s is unfinished, and nothing was sent now. To go on, add --yes or use a terminal.",
			"%s está inacabado, e nada foi enviado agora. Para continuar, acrescente --yes ou use um terminal.",
		}, apply.ID)
	}
	// The export may be newer than the approval.
	if err := f.matchExport(ctx, list); err != nil {
		return err
	}
	reserved, err := repair.ReservationsOf(ctx, f.Pool, apply.ID)
	if err != nil {
		return err
	}
	f.tellOfOpenCalls(reserved)
	if err := f.confirm(ctx, exit.Refused, text.Text{"Go on with %s?", "Continuar %s?"}, apply.ID); err != nil {
		return err
	}
	return f.carryOut(ctx, apply)
}

// carryOut works an apply to its end.
func (f *fileRepair) carryOut(ctx context.Context, apply replay.Replay) (err error) {
	f.report.Apply = &apply
	if err := f.planner.SetAtRest(ctx, false); err != nil {
		return err
	}
	apply, err = f.Throttle.ApplyTo(ctx, f.Opened, apply)
	if err != nil {
		return err
	}
	if !f.role.Sends {
		return f.stopUntilRunner(f.withFile("replay run " + apply.ID))
	}
	f.hasSent = true
	apply, err = f.work(ctx, apply)
	if err != nil {
		return err
	}
	if apply.State != replay.Done && apply.State != replay.Partial {
		return f.endedEarly(ctx, apply)
	}
	for _, reason := range apply.Summary.Missing {
		if reason.EndsRun() {
			f.out.Fact(labelWarning, sheet.AsIs, reason)
		}
	}
	if err := f.nameFailedRows(ctx, apply); err != nil {
		return err
	}
	return f.planner.Read(ctx)
}

// approve makes sure that the events are still those that this run has shown.
func (l *listRun) approve(ctx context.Context, simulation replay.Replay, leftOut replay.Exclusion) error {
	if err := l.planner.CheckUnchanged(ctx, l.list); err != nil {
		return err
	}
	isGone := func(kind string) bool { return simulation.Rules[kind].Mode != replay.ModeApply }
	leftOut.Kinds = slices.DeleteFunc(leftOut.Kinds, isGone)
	apply, err := service.Service{Store: l.Opened, App: l.App}.ApproveAs(ctx,
		replay.Approval{Simulation: simulation.ID, LeftOut: leftOut})
	if err != nil {
		return err
	}
	return l.carryOut(ctx, apply)
}

// ask asks a question about the list. The groups of rows that were agreed to in this run need none.
func (l *listRun) ask(ctx context.Context, declined exit.Silent, question text.Text, args ...any) error {
	if l.isAgreedWithRows() {
		return nil
	}
	return l.confirm(ctx, declined, question, args...)
}

func (l *listRun) wantsCanary() bool {
	return l.repairing.Canary > 0 && l.tally.Work > l.repairing.Canary
}

// hasGoodCanary reports whether a canary of the file as it is now has gone well.
func (l *listRun) hasGoodCanary() bool {
	open := l.openCanary()
	return open != nil && l.canary.IsGood && len(l.Opened.Differences(*open)) == 0 &&
		!l.canaries.HasOtherFunctions(open.Simulation, l.functions)
}

// send takes a shown plan through its canary to its end.
func (l *listRun) send(ctx context.Context) error {
	wantsCanary := l.repairing.Canary > 0
	switch {
	case wantsCanary && l.canary.NeedsPerson:
		l.showCanary(l.canary.Results)
		return l.stopAtBadCanary()
	case wantsCanary && l.hasGoodCanary():
		l.showCanary(l.canary.Results)
	case l.wantsCanary():
		if err := l.sendCanary(ctx); err != nil {
			return err
		}
	default:
		return l.sendAll(ctx)
	}
	if err := l.ask(ctx, exit.Partial, text.Text{"Go on with the rest?", "Continuar com o resto?"}); err != nil {
		return err
	}
	err := l.approve(ctx, l.simulation, l.histories.leftOut())
	l.hasAgreedToRows = l.hasAgreedToRows || l.list == repairplan.Rows
	return err
}

// sendAll sends a plan without a canary. One that is no larger than a canary is shown like one.
func (l *listRun) sendAll(ctx context.Context) error {
	if err := l.ask(ctx, exit.Refused, text.Text{"Carry this out for %s?", "Executar isto para %s?"}, l.counted(l.tally.Work)); err != nil {
		return err
	}
	approve := func() error { return l.approve(ctx, l.simulation, l.histories.leftOut()) }
	var err error
	if l.tally.Work > l.repairing.Canary {
		err = approve()
	} else {
		err = l.watchRows(ctx, l.tally.Candidates(), approve)
	}
	l.hasAgreedToRows = l.hasAgreedToRows || l.list == repairplan.Rows
	return err
}

func (l *listRun) sendCanary(ctx context.Context) error {
	err := l.ask(ctx, exit.Refused, text.Text{"Begin with a canary of %s of the %s?", "Começar com um canário de %s de %s?"},
		l.repairing.Canary, l.counted(l.tally.Work))
	if err != nil {
		return err
	}
	simulation, err := l.planCanary(ctx)
	if err != nil {
		return err
	}
	if l.needsSecondPerson(simulation) {
		return l.stopForOtherRole()
	}
	err = l.watchRows(ctx, simulation.Scope.Orders, func() error {
		return l.approve(ctx, simulation, replay.Exclusion{Kinds: l.histories.leftOut().Kinds})
	})
	if err == nil && !l.canary.IsGood {
		return l.stopAtBadCanary()
	}
	return err
}

// planCanary returns a simulation of the canary's rows. Its apply takes each through all its steps, which a limit of
// effects could not promise.
func (l *listRun) planCanary(ctx context.Context) (replay.Replay, error) {
	keys, err := l.tally.ChooseCanary(ctx, l.handler, int(l.repairing.Canary))
	if err != nil {
		return replay.Replay{}, err
	}
	if len(keys) == 0 {
		return replay.Replay{}, l.stopAtLeftCanary(ctx)
	}
	earlier := l.canaries.Simulation
	if l.isCurrent(earlier, l.canaries, l.planner.ChangedAt(l.list)) && slices.Equal(earlier.Scope.Orders, keys) {
		return *earlier, nil
	}
	scope := l.simulation.Scope
	scope.Orders = keys
	simulation, err := l.simulate(ctx, l.canaries, scope)
	if err != nil {
		return simulation, err
	}
	return simulation, l.noteShown(ctx, l.nameOfCanary(l.list), simulation)
}

// watchRows sends some rows, and shows what each step has done for them.
func (l *listRun) watchRows(ctx context.Context, keys []string, send func() error) (err error) {
	var changes sync.Map
	l.showChanges(func(key string, changed json.RawMessage) { changes.Store(key, changed) })
	defer l.showChanges(nil)
	if err := send(); err != nil {
		return err
	}
	l.canary, err = l.planner.JudgeCanary(ctx, l.list, keys)
	for i, result := range l.canary.Results {
		if changed, isKnown := changes.Load(result.Key); isKnown && result.Outcome == repairplan.Done {
			l.canary.Results[i].Changes = changed.(json.RawMessage)
		}
	}
	l.showCanary(l.canary.Results)
	return err
}

// showChanges takes effect with the next replay, because each opens the providers anew.
func (f *fileRepair) showChanges(show func(key string, changes json.RawMessage)) {
	for name, contract := range f.Config.Providers {
		contract.ShowChanges = show
		f.Config.Providers[name] = contract
	}
}

func (l *listRun) stopAtBadCanary() error {
	var refused, uncertain repair.Keys
	for _, result := range l.canary.Results {
		keys := map[repairplan.Outcome]*repair.Keys{repairplan.Refused: &refused, repairplan.Uncertain: &uncertain}
		if undecided := keys[result.Outcome]; undecided != nil {
			undecided.Count++
			undecided.First = append(undecided.First, result.Key)
		}
	}
	l.nameUndecided(refused, uncertain)
	return l.stop("canary", 0, "", text.Text{
		"The canary did not go well, so the rest was not sent. Settle it and run this command again, or add " +
			"--canary 0 to send the rest anyway.",
		"O canário não foi bem, por isso o resto não foi enviado. Resolva isso e repita este comando, ou " +
			"acrescente --canary 0 para enviar o resto mesmo assim.",
	})
}

// stopAtLeftCanary reads the query anew, so that the next run does not go by the same plan again.
func (l *listRun) stopAtLeftCanary(ctx context.Context) error {
	if _, err := l.planner.PlanRows(ctx); err != nil {
		return err
	}
	return l.stop("left-rows", 0, "", text.Text{
		"The first rows of this plan have all changed since it was made, so nothing was sent. Run this command again for a new plan.",
		"As primeiras linhas deste plano mudaram todas desde que ele foi feito, por isso nada foi enviado. Repita este " +
			"comando para obter um plano novo.",
	})
}
