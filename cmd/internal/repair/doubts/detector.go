// Package doubts detects the doubts that come from the past of a repair file, and from its surroundings. The count of a
// plan finds those in its requests, and a statement shows its own when it runs. Package slips lists them all.
package doubts

import (
	"context"

	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/cmd/internal/repair/counts"
	"reprise.dev/reprise/cmd/internal/repair/planner"
	"reprise.dev/reprise/cmd/internal/repair/show"
	"reprise.dev/reprise/schema/bilingual"
)

// Detector finds the doubts that come from the past of a repair, and from its surroundings.
type Detector struct {
	*show.Plan
	// MayThwartUndo says that the plan would tell undone groups again, although their undo may only have been
	// interrupted before it reached the rows.
	MayThwartUndo bool
	// IsCoveredByExport reports whether an export says which effects of a step have left.
	IsCoveredByExport func(*counts.StepCount) bool
	// Repeats are the steps that have run for the same ids under other names.
	Repeats []planner.Repeat
	// CatchUp reads the sources of the main configuration, once in a run.
	CatchUp func(context.Context)

	findings []slips.Finding
}

// OfPlan prints and returns the doubts about a new plan.
func (p *Detector) OfPlan(ctx context.Context) ([]slips.Finding, error) {
	for _, detect := range []func(context.Context) error{
		p.doubtEdits, p.doubtCheckedSteps, p.doubtForgottenRuns, p.doubtPlannedValues, p.doubtUnfinishedTwins,
		p.doubtSharedURLs, p.doubtEqualResults, p.doubtOwnWrites, p.doubtCopiedKeys,
	} {
		if err := detect(ctx); err != nil {
			return nil, err
		}
	}
	return p.findings, nil
}

// OfInterruptedApply prints and returns the doubts about what may have happened since the plan of an interrupted apply
// was shown: support may have acted, or a check's approval may have sent the rest. The tally may be nil if the file has
// no reads and no related repairs.
func (p *Detector) OfInterruptedApply(ctx context.Context) ([]slips.Finding, error) {
	if p.Tally != nil {
		p.doubtUnconfirmedRows()
		if err := p.doubtUnacceptedResults(ctx); err != nil {
			return nil, err
		}
	}
	for _, step := range p.Printer.File.Steps {
		if _, kind := p.Printer.File.Main().CheckAt(step.Provider.Destinations()); kind == "" || p.List.IsUndo() {
			continue
		}
		if err := p.doubtRepeats(ctx, step); err != nil {
			return nil, err
		}
	}
	return p.findings, nil
}

// doubt prints and notes a doubt about the whole plan, for which the run has better words than its name alone.
func (p *Detector) doubt(name slips.Name, what bilingual.Text, args ...any) {
	found := slips.Finding{Name: name, Example: p.Session.Out.Say(what, args...)}
	p.Session.Warn(bilingual.Text{"%s: %s", "%s: %s"}, string(name), found.Example)
	p.Session.NoteFinding(found)
	p.findings = append(p.findings, found)
}
