package runfile

import (
	"cmp"
	"context"
	"errors"

	"reprise.dev/reprise/batch/query/account"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/repair/counts"
	"reprise.dev/reprise/cmd/internal/repair/needs"
	"reprise.dev/reprise/cmd/internal/repair/proof"
	"reprise.dev/reprise/schema/bilingual"
)

// conclude ends a run that has sent all that it could. It tidies up, proves, lets [needs.Judge] decide, and only then
// prints and stores.
func (r *fileRun) conclude(ctx context.Context) error {
	facts := needs.Facts{Earlier: r.session.Report.Needs}
	prove := r.prove
	if r.options.Undo {
		prove = r.proveUndo
	}
	for _, step := range []func(context.Context) error{
		r.withdrawUnwanted,
		r.cancelKilledPlans,
		func(ctx context.Context) error {
			return r.show.WithProgress(func() error { return prove(ctx, &facts) })
		},
		func(ctx context.Context) error { return r.cancelEndedLists(ctx, facts.Lists) },
		func(ctx context.Context) error { return r.readOwed(ctx, facts.Lists) },
		func(ctx context.Context) error { return r.readLeftOutSteps(ctx, facts.Lists) },
		func(ctx context.Context) (err error) {
			r.show.Report.FailedQuotes, err = proof.FindFailedQuotes(ctx, r.planner)
			return err
		},
	} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	verdict := needs.Judge(facts)
	r.show.Report.Survey = facts.Survey
	tallies := facts.Undos
	for _, list := range facts.Lists {
		r.show.Report.Steps = append(r.show.Report.Steps, list.Tally.Steps...)
		r.show.Report.Tenants = append(r.show.Report.Tenants, list.Tally.Tenants...)
		tallies = append(tallies, list.Tally)
	}
	r.show.Advise(verdict.Needs[len(facts.Earlier):])
	if verdict.IsEmpty {
		// An empty repair has no account, so it is put at rest here. Otherwise it would stay in the status for good if
		// an apply has found all its rows gone.
		r.show.PrintEmpty()
		return r.planner.SetAtRest(ctx, true)
	}
	r.session.Report.Outcome = "nothing-to-do"
	if r.hasSent {
		r.session.Report.Outcome = "done"
	}
	if err := cmp.Or(r.show.PrintResult(), r.showAllUndecided(ctx, tallies)); err != nil {
		return err
	}
	if len(r.options.RightRows) > 0 && facts.Survey.Accepted.Count == 0 {
		r.session.Tell(bilingual.New("the proof names none of those rows, so nothing was recorded",
			"a prova não aponta nenhuma dessas linhas, por isso nada foi registrado"))
	}
	if err := r.storeAccount(ctx, verdict.Account); err != nil || len(verdict.Needs) > 0 {
		return err
	}
	r.show.PrintComplete(ctx, facts.Lists, verdict.StillNamed)
	return nil
}

func (r *fileRun) showAllUndecided(ctx context.Context, tallies []*counts.Tally) error {
	for _, tally := range tallies {
		if err := r.show.PrintUndecided(ctx, r.handler, tally); err != nil {
			return err
		}
	}
	return nil
}

func (r *fileRun) storeAccount(ctx context.Context, stored account.Account) error {
	r.show.Report.Account = &stored
	return r.planner.StoreAccount(ctx, stored)
}

// storeAccountAtStop keeps the account true for a repair that has begun, and whose run ends before its proof.
func (r *fileRun) storeAccountAtStop(ctx context.Context) error {
	isAtRest, err := r.planner.IsAtRest(ctx)
	if err != nil || isAtRest {
		return err
	}
	return r.show.WithProgress(func() error {
		survey, _, err := r.countRows(ctx)
		if errors.Is(err, record.ErrUsage) {
			return nil // The run has its own reason to stop, and the next one meets this fault of the query.
		}
		if err != nil {
			return err
		}
		return r.storeAccount(ctx, needs.AccountAtStop(r.session.Report.Needs, survey.CountRows()))
	})
}
