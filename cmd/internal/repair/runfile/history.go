package runfile

import (
	"cmp"
	"context"
	"slices"
	"time"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// histories are the replays of one list. A canary has replays of its own, over some rows of the plan.
type histories struct {
	plans, canaries repair.History
	// agreements are those that cover the newest plan. They are empty unless a [listPass] has read them for its own
	// list.
	agreements []agreement
	// namedKeys are the rows that this run's --redo names with --order.
	namedKeys []string
	// kindsLeftWithRows are the steps of groups that an approval of their rows has left out.
	kindsLeftWithRows []string
	// approvalsOfRows are the newest applies of those rows.
	approvalsOfRows []*record.Replay
}

func (r *fileRun) readHistories(ctx context.Context, list rowstore.List) (h histories, err error) {
	pool := r.session.Pool
	h.plans, err = repair.Read(ctx, pool, r.planner.NameOf(list))
	if err != nil {
		return h, err
	}
	h.canaries, err = repair.Read(ctx, pool, r.nameOfCanary(list))
	if err != nil {
		return h, err
	}
	if r.options.Redo && list == rowstore.Rows {
		for _, id := range r.choice.IDs {
			h.namedKeys = append(h.namedKeys, rowstore.KeyOfRow(r.file.Name, id))
		}
	}
	if list == rowstore.Groups {
		ofRows, err := r.readHistories(ctx, rowstore.Rows)
		if err != nil {
			return h, err
		}
		h.approvalsOfRows = []*record.Replay{ofRows.plans.Last, ofRows.canaries.Last}
		for _, kind := range ofRows.leftOut().Kinds {
			if r.planner.Record.Steps[kind].Per != "" {
				h.kindsLeftWithRows = append(h.kindsLeftWithRows, kind)
			}
		}
	}
	for _, of := range []*repair.History{&h.plans, &h.canaries} {
		if of.Simulation == nil || of.Simulation.State != record.Done {
			continue
		}
		// A purge may have removed the simulation's list of effects, to which an approval is bound. Such a simulation
		// counts as none.
		hasList, err := query.Binds(ctx, pool, *of.Simulation)
		if err != nil {
			return h, err
		}
		if !hasList {
			of.Simulation = nil
		}
	}
	return h, nil
}

func (r *fileRun) nameOfCanary(list rowstore.List) string {
	return r.planner.NameOf(list) + ".canary"
}

func (h histories) unfinished() []record.Replay {
	return slices.Concat(h.canaries.Unfinished, h.plans.Unfinished)
}

// leftOut returns what the approvals have left out. Whoever names such a row in a redo asks for it after all.
func (h histories) leftOut() record.Exclusion {
	isNamed := func(key string) bool { return slices.Contains(h.namedKeys, key) }
	return record.Exclusion{
		Orders: slices.DeleteFunc(slices.Concat(h.plans.LeftOut.Orders, h.canaries.LeftOut.Orders), isNamed),
		Kinds:  slices.Concat(h.plans.LeftOut.Kinds, h.canaries.LeftOut.Kinds, h.kindsLeftWithRows),
	}
}

// wasApprovedWith reports whether the file of one of the newest approvals had a step.
func (h histories) wasApprovedWith(kind string) bool {
	hasStep := func(apply *record.Replay) bool { return apply != nil && apply.Rules[kind].IsStep }
	return hasStep(h.plans.Last) || hasStep(h.canaries.Last) || slices.ContainsFunc(h.approvalsOfRows, hasStep)
}

// openCanary returns the newest canary, unless the rest has followed it.
func (h histories) openCanary() *record.Replay {
	canary := h.canaries.Last
	if canary == nil || (h.plans.Last != nil && h.plans.Last.CreatedAt.After(canary.CreatedAt)) {
		return nil
	}
	return canary
}

// waitingCanary returns the simulation of a plan's canary while nobody has approved it. The canary of an earlier plan
// does not count, because whoever asked for it has not seen this plan.
func (h histories) waitingCanary(plan record.Replay) *record.Replay {
	canary := h.canaries.Simulation
	if canary == nil || !canary.CreatedAt.After(plan.CreatedAt) {
		return nil
	}
	return canary
}

// hasSameFile reports whether a replay of a history has the file and its functions as they are now.
func (r *fileRun) hasSameFile(of repair.History, one record.Replay) bool {
	plan := cmp.Or(one.Simulation, one.ID)
	return len(r.session.Opened.Differences(one)) == 0 && !of.HasOtherFunctions(plan, r.planner.Functions)
}

// isCurrent reports whether a finished simulation has the file as it is now, and is newer than a change of its events.
func (r *fileRun) isCurrent(simulation *record.Replay, of repair.History, changedAt time.Time) bool {
	return simulation != nil && simulation.State == record.Done && simulation.CreatedAt.After(changedAt) &&
		r.hasSameFile(of, *simulation)
}

func haveSameKeys(a, b []string) bool {
	return slices.Equal(slices.Sorted(slices.Values(a)), slices.Sorted(slices.Values(b)))
}
