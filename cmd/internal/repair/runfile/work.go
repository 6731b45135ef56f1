package runfile

import (
	"cmp"
	"context"
	"slices"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/needs"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/cmd/internal/repair/session"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

// applyWork takes one approved apply to its end.
type applyWork struct {
	run   *fileRun
	list  rowstore.List
	apply record.Replay
	facts workFacts
	// openNames are the findings of its statements that nobody has accepted.
	openNames []slips.Name
	// unlistedStatus is set if the apply was ended because a provider kept giving the same answer, whose status the
	// file does not list.
	unlistedStatus error
}

// workApply works an apply to its end.
func (r *fileRun) workApply(ctx context.Context, list rowstore.List, apply record.Replay) (err error) {
	w := &applyWork{
		run: r, list: list, apply: apply,
		facts: workFacts{maySend: r.session.Role.Sends, saysYes: r.session.Yes},
	}
	r.session.Report.Apply = &w.apply
	r.hasApprovedExport = true
	if err := cmp.Or(r.planner.SetAtRest(ctx, false), r.shortenLeases(ctx, apply)); err != nil {
		return err
	}
	w.apply, err = r.session.Throttle.ApplyTo(ctx, r.session.Opened, apply)
	if err != nil {
		return err
	}
	err = follow(ctx, func() action { return actionForWork(w.facts) }, actions{
		stopForRunner: func(context.Context) error {
			return r.session.StopUntilRunner(r.show.WithFile("replay run " + apply.ID))
		},
		sendApply:            w.send,
		stopAtRollback:       w.stopAtRollback,
		askAboutRollback:     w.askAboutRollback,
		stopAtUnlistedStatus: w.stopAtUnlistedStatus,
		stopAtEarlyEnd:       func(ctx context.Context) error { return r.session.EndedEarly(ctx, w.apply) },
	})
	if err != nil {
		return err
	}
	// The tally by tenant says more than the one reason that an apply has.
	hasTenants := slices.ContainsFunc(r.file.Steps, func(step *file.Step) bool {
		return r.planner.TenantFinder(step) != nil
	})
	for _, reason := range w.apply.Summary.Missing {
		if reason.EndsRun() && !hasTenants {
			r.session.Out.Fact(session.LabelWarning, sheet.AsIs, reason)
		}
	}
	return r.show.NameFailedRows(ctx, w.apply)
}

func (w *applyWork) send(ctx context.Context) (err error) {
	r := w.run
	r.hasSent = true
	w.apply, err = r.session.Work(ctx, w.apply)
	r.collectWrittenRows(ctx)
	if err != nil {
		return err
	}
	r.session.Throttle.Keep(w.apply.Throttle)
	w.facts.isWorked = true
	w.facts.hasEnded = w.apply.State == record.Done || w.apply.State == record.Partial
	if w.apply.State == record.Failed {
		findings := r.showStatementFindings()
		w.openNames = r.session.OpenNames(findings)
		if w.openNames == nil {
			if err := r.stopAtOneAcceptance(ctx, w.apply, findings); err != nil {
				return cmp.Or(r.planner.Read(ctx), err)
			}
		}
		for _, step := range r.file.AllSteps() {
			w.unlistedStatus = cmp.Or(w.unlistedStatus, r.session.Callees[step.Kind].StopOf(w.apply.ID))
		}
	}
	w.facts.isRolledBack = len(w.openNames) > 0
	w.facts.hasFault = slices.ContainsFunc(w.openNames, slips.Name.IsFault)
	w.facts.hasUnlistedStatus = w.unlistedStatus != nil
	return r.planner.Read(ctx)
}

func (w *applyWork) tellOfRollback() {
	w.run.session.Out.Line(bilingual.Text{
		"That statement was rolled back, and nothing more is sent. The steps that had happened by then stand: %s",
		"Esse comando foi desfeito, e nada mais é enviado. Os passos que já tinham acontecido permanecem: %s",
	}, w.run.show.Command("--export", "csv"))
}

func (w *applyWork) stopAtRollback(context.Context) error {
	w.tellOfRollback()
	return w.run.session.StopAtFindings(w.openNames)
}

func (w *applyWork) askAboutRollback(ctx context.Context) error {
	w.tellOfRollback()
	return cmp.Or(w.run.session.AskAboutDoubts(ctx, w.openNames), error(errDoubtAccepted))
}

func (w *applyWork) stopAtUnlistedStatus(ctx context.Context) error {
	if err := w.run.newPass(w.list).nameUndecided(ctx, nil); err != nil {
		return err
	}
	return w.run.session.Stop(needs.UnlistedStatus, 0, "", bilingual.Text{
		"%s. The same command goes on with the rest.", "%s. O mesmo comando continua com o resto.",
	}, w.unlistedStatus)
}
