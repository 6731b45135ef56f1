package runfile

import (
	"context"
	"slices"

	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/needs"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/cmd/internal/repair/show"
)

// readLeftOutSteps tells the printer which whole steps the approvals have left out, because those need other advice
// than left-out rows.
func (r *fileRun) readLeftOutSteps(ctx context.Context, lists []needs.ListFacts) error {
	r.show.LeftOutSteps = nil
	hasLeftOut := func(list needs.ListFacts) bool { return list.Tally.LeftOut.Count > 0 }
	if r.options.Undo || !slices.ContainsFunc(lists, hasLeftOut) {
		return nil
	}
	for _, list := range []rowstore.List{rowstore.Rows, rowstore.Groups} {
		past, err := r.readHistories(ctx, list)
		if err != nil {
			return err
		}
		for _, of := range []repair.History{past.plans, past.canaries} {
			for _, kind := range of.LeftOut.Kinds {
				isOfGroups := r.planner.Record.Steps[kind].Per != ""
				r.show.LeftOutSteps = append(r.show.LeftOutSteps, show.LeftOutStep{
					Kind: kind, Plan: of.Last.Simulation, IsOfGroups: isOfGroups,
					OwesEffects: isOfGroups == (list == rowstore.Groups),
				})
			}
		}
	}
	return nil
}
