package cmd

import (
	"cmp"
	"context"
	"os"

	"reprise.dev/reprise/cmd/internal/repairplan"
)

// checkExport finds a mistake in the flags before any step happens, because an export for groups is read only later.
func (f *fileRepair) checkExport() error {
	for _, step := range f.file.Steps {
		if step.Name == f.reading.kind {
			f.reading.kind = step.Kind
		}
	}
	for _, path := range f.sent {
		if _, err := os.Stat(path); err != nil {
			return usageError{err}
		}
	}
	_, err := f.seedOptions()
	return err
}

// matchExport matches the files of --sent with the events of a list. Groups exist only once their rows have ended, so a
// step with "per" is matched then.
func (f *fileRepair) matchExport(ctx context.Context, list repairplan.List) error {
	isMatchedAlready := f.matchedList == list && f.matchedAt.Equal(f.planner.GrownAt(list))
	if len(f.sent) == 0 || isMatchedAlready {
		return nil
	}
	f.name = f.planner.NameOf(list)
	if scope, isEmpty := f.planner.ScopeOf(list); !isEmpty && f.hasGroupLog() == (list == repairplan.Groups) {
		err := f.seedScope(ctx, scope)
		if err != nil && f.showsSentEffects() {
			// Leaving the export out must be no way around its question.
			return cmp.Or(f.planner.NoteUnreadExport(ctx), err)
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
