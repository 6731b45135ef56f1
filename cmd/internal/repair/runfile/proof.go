package runfile

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/counts"
	"reprise.dev/reprise/cmd/internal/repair/needs"
	"reprise.dev/reprise/cmd/internal/repair/proof"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/schema/bilingual"
)

// This file reads the facts by which a run is judged. It sends and cancels nothing.

// countRows surveys the rows, and stores the line of each.
func (r *fileRun) countRows(ctx context.Context) (*proof.Survey, *counts.Tally, error) {
	isRight := map[string]bool{}
	for _, id := range r.options.RightRows {
		isRight[id] = true
	}
	areAllRight := isRight["all"]
	for _, id := range r.calledRight {
		isRight[id] = true
	}
	survey, err := proof.NewSurvey(ctx, r.planner, func(id string) bool { return isRight[id] || areAllRight })
	if err != nil {
		return nil, nil, err
	}
	for _, id := range r.withdrawnRedos {
		survey.Accepted.Add(id)
	}
	tally, err := r.countList(ctx, rowstore.Rows, survey)
	return survey, tally, err
}

func (r *fileRun) countList(ctx context.Context, list rowstore.List, survey counts.Surveyor) (*counts.Tally, error) {
	of, err := r.readHistories(ctx, list)
	if err != nil {
		return nil, err
	}
	tally, err := counts.Count(ctx, r.planner, list, counts.Counting{LeftOut: of.leftOut(), Survey: survey})
	if err != nil || (survey == nil && !list.IsUndo()) {
		return tally, err
	}
	return tally, tally.StoreRequestSums(ctx, r.planner, false)
}

// prove compares the ledger with the plan, and asks the query and the providers once more.
func (r *fileRun) prove(ctx context.Context, facts *needs.Facts) error {
	return r.planner.WhileAsking(ctx, nil, func() error {
		survey, tally, err := r.countRows(ctx)
		if err != nil {
			return err
		}
		facts.Survey = survey
		facts.Rows = survey.CountRows()
		facts.Lists = []needs.ListFacts{{Tally: tally}}
		if len(r.file.GroupColumns()) > 0 {
			tally, err = r.countList(ctx, rowstore.Groups, survey)
			facts.Lists = append(facts.Lists, needs.ListFacts{Tally: tally})
		}
		if err == nil {
			facts.Undos, err = r.countUndos(ctx)
		}
		if err != nil {
			return err
		}
		return r.noteRestated(ctx, survey.Restated)
	})
}

// proveUndo compares the ledger with the plan of an undo. It asks no provider, and only warns if the query fails,
// because a broken query may be the very reason for the undo.
func (r *fileRun) proveUndo(ctx context.Context, facts *needs.Facts) error {
	facts.Undo = &r.undo
	facts.Undo.IsOfSomeRows = r.choice.IsGiven()
	facts.Undo.WasAtRest = r.wasAtRest
	survey, _, err := r.countRows(ctx)
	if errors.Is(err, record.ErrUsage) {
		r.session.Warn(bilingual.Text{"the account was not renewed: %s", "a conta não foi renovada: %s"}, err)
	} else if err != nil {
		return err
	} else {
		facts.Rows = survey.CountRows()
	}
	for _, list := range r.lists() {
		tally, err := r.countList(ctx, list, nil)
		if err != nil {
			return err
		}
		facts.Lists = append(facts.Lists, needs.ListFacts{Tally: tally})
	}
	if survey == nil {
		return nil
	}
	return r.noteRestated(ctx, survey.Restated)
}

// countUndos counts the lists of earlier undos.
func (r *fileRun) countUndos(ctx context.Context) (tallies []*counts.Tally, err error) {
	for _, list := range []rowstore.List{rowstore.UndoOfGroups, rowstore.UndoOfRows} {
		if _, isEmpty := r.planner.ScopeOf(list); isEmpty {
			continue
		}
		tally, err := counts.Count(ctx, r.planner, list, counts.Counting{})
		if err != nil {
			return nil, err
		}
		tallies = append(tallies, tally)
	}
	return tallies, nil
}

// readOwed finds the debts of the lists that have nothing open. A cancelled apply may leave some.
func (r *fileRun) readOwed(ctx context.Context, lists []needs.ListFacts) error {
	return db.LongTx(ctx, r.session.Pool, func(tx pgx.Tx) (err error) {
		for i, list := range r.lists() {
			if scope, isEmpty := r.planner.ScopeOf(list); err == nil && !isEmpty && !lists[i].Tally.IsOpen() {
				lists[i].Owed, err = repair.Owed(ctx, tx, record.Replay{Handler: r.file.Name, Scope: scope})
			}
		}
		return err
	})
}

// noteRestated records the effects that ran under another statement, so that "replay acknowledge" finds them without
// the file.
func (r *fileRun) noteRestated(ctx context.Context, all []record.Restated) error {
	return db.InTx(ctx, r.session.Pool, func(tx pgx.Tx) error {
		for _, list := range []rowstore.List{rowstore.Rows, rowstore.Groups} {
			for _, name := range []string{r.planner.NameOf(list), r.nameOfCanary(list)} {
				if err := repair.NoteRestated(ctx, tx, name, all); err != nil {
					return err
				}
			}
		}
		return nil
	})
}
