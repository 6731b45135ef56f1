package runfile

import (
	"context"
	"os"
	"slices"

	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/repair/counts"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/proof"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// checkExport checks the flags and files of --sent before any step happens. An export for groups is read only after the
// rows were sent, which would be too late to find a mistake.
func (r *fileRun) checkExport() error {
	session := r.session
	for _, step := range r.file.Steps {
		if step.Name == session.Reading.Kind {
			session.Reading.Kind = step.Kind
		}
	}
	for _, path := range session.Sent {
		if _, err := os.Stat(path); err != nil {
			return exit.AsUsage(err)
		}
	}
	_, err := session.SeedOptions()
	return err
}

func (r *fileRun) hasGroupLog() bool {
	isLoggedGroup := func(step *file.Step) bool { return step.Per != "" && step.Effect.Log != nil }
	return slices.ContainsFunc(r.file.Steps, isLoggedGroup)
}

// awaitsExport reports whether the groups have to wait, because their export cannot be read yet. That is so while a row
// holds a group, whose lines would match nothing, and in a redo, which takes no export at all.
func (r *fileRun) awaitsExport(ctx context.Context, list rowstore.List) (bool, error) {
	if list != rowstore.Groups || !r.hasGroupLog() {
		return false, nil
	}
	if r.options.Redo || len(r.session.Sent) == 0 {
		return r.options.Redo, nil
	}
	survey, err := proof.NewSurvey(ctx, r.planner, nil)
	return err == nil && survey.HasGroupsHeldByRows(), err
}

// matchExport matches the files of --sent with the events of a list. Groups exist only once their rows have ended, so a
// step with "per" is matched then.
func (r *fileRun) matchExport(ctx context.Context, list rowstore.List) error {
	session := r.session
	isMatchedAlready := r.matchedList == list && r.matchedAt.Equal(r.planner.GrownAt(list))
	if len(session.Sent) == 0 || isMatchedAlready {
		return nil
	}
	session.Name = r.planner.NameOf(list)
	if scope, isEmpty := r.planner.ScopeOf(list); !isEmpty && r.hasGroupLog() == (list == rowstore.Groups) {
		// The record notes an export that shows sent steps even if the run stops at a question about it. Otherwise a
		// person could avoid the question by leaving out --sent.
		session.NoteUnreadExport = r.planner.NoteUnreadExport
		session.EndsOfUnreadExports = r.planner.EndsOfUnreadExports()
		if r.planner.HasReads() {
			session.EachSkipped = r.planner.EachSkipped
		}
		r.hasApprovedExport = false
		if err := session.SeedScope(ctx, scope); err != nil {
			return err
		}
	}
	if err := r.planner.NoteExport(ctx, list); err != nil {
		return err
	}
	r.matchedList = list
	r.matchedAt = r.planner.GrownAt(list)
	return r.planner.Read(ctx)
}

// commandForExport returns the command that gives an export to the repair, if this run is a redo, which takes none
// itself. Otherwise it returns "".
func (r *fileRun) commandForExport() string {
	if r.options.Redo {
		return r.show.Command("--sent", "FILE")
	}
	return ""
}

// unseenSteps returns the requests of which neither the ledger nor the command line says whether they have left before.
// Whoever asks for an undo or a redo has said that its requests are to leave.
func (p *listPass) unseenSteps() (unseen []*counts.StepCount) {
	session := p.Session
	if p.run.options.Undo || p.run.options.Redo {
		return nil
	}
	for _, count := range p.Tally.Steps {
		step := count.Step
		if session.NothingSent && !p.lacksExport(count) {
			continue
		}
		// An export is matched only with the rows that were planned at the time. So for a step with a log, an earlier
		// run says nothing of today's rows.
		needsNoExport := step.Effect.Log == nil && !p.lacksExport(count)
		wasAgreedWithRows := step.Per != "" && p.run.hasAgreedToRows
		wasSaid := needsNoExport && (p.run.planner.HasRun(step) || wasAgreedWithRows)
		if count.HasRequestsToSend() && !p.isCoveredByExport(count) && !wasSaid {
			unseen = append(unseen, count)
		}
	}
	return unseen
}

// isCoveredByExport reports whether an export has been matched with a step's rows, or will be before that step sends.
func (p *listPass) isCoveredByExport(count *counts.StepCount) bool {
	session := p.Session
	step := count.Step
	isSeeded := session.Report.Seed != nil && slices.Contains(session.Report.Seed.Kinds, step.Kind)
	willBeSeeded := len(session.Sent) > 0 && step.Effect.Log != nil && step.Per != "" && p.List == rowstore.Rows
	wasSeeded := slices.Contains(p.coveredKinds, step.Kind) && !p.lacksExport(count)
	return isSeeded || willBeSeeded || wasSeeded
}

// lacksExport reports whether this run has no --sent, although an earlier run had an export that the step needs again.
// --nothing-sent does not help then, because that export contradicts it.
func (p *listPass) lacksExport(count *counts.StepCount) bool {
	return len(p.Session.Sent) == 0 && p.run.planner.NeedsExportAgain(count.Step, p.List)
}
