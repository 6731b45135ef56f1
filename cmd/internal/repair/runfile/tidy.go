package runfile

import (
	"context"
	"slices"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/counts"
	"reprise.dev/reprise/cmd/internal/repair/needs"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// This file ends what earlier runs have left and nothing wants any more, so that the proof only has to read.

// withdrawUnwanted runs a sweep for the steps that no apply takes: those that follow a discarded step, and a resend for
// a row that is gone. A sweep also sends whatever a reviewer has released, so an undo or a redo runs none.
func (r *fileRun) withdrawUnwanted(ctx context.Context) error {
	session := r.session
	released, err := r.planner.Released(ctx)
	maySweep := session.MayAct() && session.Role.Sends && r.options.jobs() == 0 && !released.HasUndo
	if err != nil || !maySweep || r.lackingSecrets() != nil {
		return err
	}
	hasUnwanted := released.HasStep
	for _, list := range r.lists() {
		of, err := r.readHistories(ctx, list)
		if err != nil {
			return err
		}
		waits := func(apply record.Replay) bool {
			return apply.Summary != nil && apply.Summary.AllEffects().Waiting > 0
		}
		hasUnwanted = hasUnwanted || slices.ContainsFunc(of.unfinished(), waits)
	}
	if !hasUnwanted {
		return nil
	}
	engine, err := session.Engine(ctx)
	if err == nil {
		_, err = engine.Sweep(ctx)
	}
	return err
}

// cancelKilledPlans cancels the simulations that have stopped half-way. If their list has no work left, no later plan
// replaces them, and they would stay in the status for good.
func (r *fileRun) cancelKilledPlans(ctx context.Context) error {
	for _, list := range rowstore.Lists {
		if _, isEmpty := r.planner.ScopeOf(list); isEmpty || !r.session.MayAct() {
			continue
		}
		of, err := r.readHistories(ctx, list)
		if err != nil {
			return err
		}
		for _, history := range []repair.History{of.plans, of.canaries} {
			if history.Simulation == nil || history.Simulation.FinishedAt != nil {
				continue
			}
			if err := r.cancelAbandonedSimulation(ctx, history); err != nil {
				return err
			}
		}
	}
	return nil
}

// closeUndoneApplies cancels the applies of a repair whose last open steps were given up for the sake of its undo.
func (r *fileRun) closeUndoneApplies(ctx context.Context) error {
	if !r.options.Undo {
		return nil
	}
	of, err := r.readHistories(ctx, rowstore.Rows)
	if err != nil || len(of.unfinished()) == 0 {
		return err
	}
	tally, err := counts.Count(ctx, r.planner, rowstore.Rows, counts.Counting{LeftOut: of.leftOut()})
	if err != nil || tally.IsOpen() {
		return err
	}
	return r.cancelOvertaken(ctx, rowstore.Rows)
}

// cancelOvertaken cancels the applies of a list that have ended as partial or failed. It reads the history again after
// each cancel, because an apply that the cancelled one had made up for counts as unfinished once more.
func (r *fileRun) cancelOvertaken(ctx context.Context, list rowstore.List) error {
	hasEnded := func(apply record.Replay) bool { return apply.State == record.Partial || apply.State == record.Failed }
	for r.session.MayAct() {
		of, err := r.readHistories(ctx, list)
		if err != nil {
			return err
		}
		overtaken := slices.Concat(of.unfinished(), of.canaries.Held, of.plans.Held)
		at := slices.IndexFunc(overtaken, hasEnded)
		if at < 0 {
			// The failed simulation of a canary is cancelled too. If the rest was sent without a canary, no later plan
			// replaces it.
			return r.cancelAbandonedSimulation(ctx, of.canaries)
		}
		if err := r.session.Cancel(ctx, overtaken[at].ID); err != nil {
			return err
		}
	}
	return nil
}

// cancelEndedLists cancels the applies of the lists that have nothing open. Later applies have done their work, and
// they would stay among the problems of the status.
func (r *fileRun) cancelEndedLists(ctx context.Context, lists []needs.ListFacts) error {
	for i, list := range r.lists() {
		if _, isEmpty := r.planner.ScopeOf(list); isEmpty || lists[i].Tally.IsOpen() {
			continue
		}
		if err := r.cancelOvertaken(ctx, list); err != nil {
			return err
		}
	}
	return r.closeUndoneApplies(ctx)
}
