package repairrun

import (
	"cmp"
	"context"
	"errors"
	"os"
	"slices"

	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/repairplan"
	"reprise.dev/reprise/tui/text"
)

// checkExport finds a mistake in the flags before any step happens, because an export for groups is read only later.
func (f *fileRepair) checkExport() error {
	for _, step := range f.file.Steps {
		if step.Name == f.Reading.Kind {
			f.Reading.Kind = step.Kind
		}
	}
	for _, path := range f.Sent {
		if _, err := os.Stat(path); err != nil {
			return exit.AsUsage(err)
		}
	}
	_, err := f.seedOptions()
	return err
}

// matchExport matches the files of --sent with the events of a list. Groups exist only once their rows have ended, so a
// step with "per" is matched then.
func (f *fileRepair) matchExport(ctx context.Context, list repairplan.List) error {
	isMatchedAlready := f.matchedList == list && f.matchedAt.Equal(f.planner.GrownAt(list))
	if len(f.Sent) == 0 || isMatchedAlready {
		return nil
	}
	f.name = f.planner.NameOf(list)
	if scope, isEmpty := f.planner.ScopeOf(list); !isEmpty && f.hasGroupLog() == (list == repairplan.Groups) {
		err := f.seedScope(ctx, scope)
		if err != nil && f.showsSentEffects() {
			// Leaving the export out must be no way around its question.
			return cmp.Or(f.planner.NoteUnreadExport(ctx), f.deleteOpenPlans(ctx, list), err)
		}
		if err != nil {
			return err
		}
	}
	if err := f.planner.NoteExport(ctx, list); err != nil {
		return err
	}
	f.matchedList = list
	f.matchedAt = f.planner.GrownAt(list)
	return f.planner.Read(ctx)
}

// showsSentEffects reports whether the export has contradicted --nothing-sent.
func (f *fileRepair) showsSentEffects() bool {
	found := f.report.Seed
	return found != nil && found.New+found.Reviews() > 0
}

// deleteOpenPlans keeps anybody from approving by hand what an export has contradicted.
func (f *fileRepair) deleteOpenPlans(ctx context.Context, list repairplan.List) error {
	of, err := f.readHistories(ctx, list)
	for _, shown := range slices.Concat(of.plans.Record, of.canaries.Record) {
		if shown.Apply != "" {
			continue
		}
		if _, err := f.Opened.Delete(ctx, shown.Plan, nil); err != nil && !errors.Is(err, replay.ErrNotFound) {
			f.warn(text.Text{
				"do not approve plan %s, which is older than the export and could not be deleted: %s",
				"não aprove o plano %s, que é anterior à exportação e não pôde ser apagado: %s",
			}, shown.Plan, err)
		}
	}
	return err
}
