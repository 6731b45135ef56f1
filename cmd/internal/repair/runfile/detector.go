package runfile

import (
	"context"

	"reprise.dev/reprise/batch/slips"
	"reprise.dev/reprise/cmd/internal/repair/counts"
	"reprise.dev/reprise/cmd/internal/repair/planner"
	"reprise.dev/reprise/tui/text"
)

// detector finds the doubts that come from the past of a repair, and from its surroundings.
type detector struct {
	*shownPlan
	// mayThwartUndo says that the plan tells groups again whose undo may only have stopped before their rows.
	mayThwartUndo bool
	// isCoveredByExport reports whether an export says which effects of a step have left.
	isCoveredByExport func(*counts.StepCount) bool
	// repeats are the steps that have run for the same ids under other names.
	repeats []planner.Repeat
	// catchUp reads the sources of the main configuration, once in a run.
	catchUp func(context.Context)

	findings []slips.Finding
}

// ofPlan prints and returns the doubts about a new plan.
func (p *detector) ofPlan(ctx context.Context) ([]slips.Finding, error) {
	for _, detect := range []func(context.Context) error{
		p.warnOfEarlierRows, p.warnOfChecks, p.doubtForgottenRuns, p.warnOfDoubts, p.warnOfUnfinishedTwins,
		p.doubtSharedURLs,
	} {
		if err := detect(ctx); err != nil {
			return nil, err
		}
	}
	return p.findings, nil
}

// ofInterruptedApply is for what may have happened since its plan was shown: support may have acted, or a check's
// approval may have sent the rest. Only the rows of a file with reads need a tally.
func (p *detector) ofInterruptedApply(ctx context.Context) ([]slips.Finding, error) {
	if p.tally != nil {
		p.warnOfUnconfirmedRows()
	}
	for _, step := range p.run.file.Steps {
		if _, kind := p.run.file.Main().CheckAt(step.Provider.Destinations()); kind == "" || p.list.IsUndo() {
			continue
		}
		if err := p.doubtRepeats(ctx, step); err != nil {
			return nil, err
		}
	}
	return p.findings, nil
}

// doubt prints and notes a doubt about the whole plan, for which the run has better words than its name alone.
func (p *detector) doubt(name slips.Name, what text.Text, args ...any) {
	found := slips.Finding{Name: name, Example: p.session.Out.Say(what, args...)}
	p.session.Warn(text.Text{"%s: %s", "%s: %s"}, string(name), found.Example)
	p.session.Report.Doubts = append(p.session.Report.Doubts, found)
	p.findings = append(p.findings, found)
}
