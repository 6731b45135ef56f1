package runfile

import (
	"context"
	"errors"
	"slices"

	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/repair/needs"
	"reprise.dev/reprise/cmd/internal/repair/planner"
	"reprise.dev/reprise/cmd/internal/repair/settle"
	"reprise.dev/reprise/cmd/internal/repair/show"
	"reprise.dev/reprise/schema/bilingual"
)

// A run at a terminal does not end at what needs a person, because that person is there. It asks, and takes a further
// round for what was decided. Each round is what the same command would do if it were typed again.

// job is what a round is about: the repair itself, or an undo or a redo of some rows.
type job struct {
	options Options
	choice  planner.Choice
}

// settleAtTerminal asks a person about what the first round has left, and takes further rounds for the answers. ended
// is the result of the first round, and it returns that of the last.
func (r *fileRun) settleAtTerminal(ctx context.Context, ended error) error {
	if !r.session.IsAsked() {
		return ended
	}
	// Further rounds repeat the command's undo, or else the repair itself. They never repeat a redo, because each round
	// of that would pay again.
	var own job
	if r.options.Undo {
		own = job{r.options, r.choice}
	}
	asker := settle.NewAsker(r.show)
	for r.isOpenToAnswers(ctx, ended) {
		if ended != nil { // The round has stopped half-way, so going on needs a new yes.
			r.forgetYes()
		}
		answers, err := asker.Ask(ctx, r.options.Undo)
		if err != nil && answers.HasDecisions {
			r.session.Report.Needs = nil // They are those of before the decisions.
			r.session.Tell(bilingual.New("your decisions stand; the same command goes on with them",
				"as suas decisões valem; o mesmo comando continua com elas"))
		}
		if err != nil {
			return err
		}
		if answers.IsEmpty() && !r.needsOnlyNewPlan(ended) {
			break
		}
		ended = r.takeNextRound(ctx, own, answers)
		if errors.Is(ended, exit.Silent(exit.Refused)) {
			return exit.Silent(exit.Partial) // A person has said no to the rest, after this run has done a part.
		}
	}
	return ended
}

func (r *fileRun) isOpenToAnswers(ctx context.Context, ended error) bool {
	isPartial := ended == nil || errors.Is(ended, exit.Silent(exit.Partial))
	return isPartial && len(r.session.Report.Needs) > 0 && ctx.Err() == nil
}

// needsOnlyNewPlan reports whether rows have changed during a round that has sent. The next plan has them as they are
// now, and asks for its own yes.
func (r *fileRun) needsOnlyNewPlan(ended error) bool {
	open := r.session.Report.Needs
	hasChangedRows := open.Has(needs.LeftRows) || open.Has(needs.NewRows)
	return ended == nil && r.hasSent && r.options.jobs() == 0 && hasChangedRows
}

func (r *fileRun) forgetYes() {
	clear(r.agreedAt)
	r.hasAgreedToRows = false
}

// takeNextRound carries out some answers, and then goes on with the command's own job.
func (r *fileRun) takeNextRound(ctx context.Context, own job, answers settle.Answers) error {
	r.session.WaitsForRetries = answers.WaitsForRetries
	for _, callee := range r.session.Callees {
		callee.ForgetTenants()
	}
	if len(answers.RightRows) > 0 {
		if err := r.callRight(ctx, answers.RightRows); err != nil {
			return err
		}
	}
	var inserted *job
	switch {
	case len(answers.RowsToUndo) > 0:
		inserted = &job{Options{Undo: true}, planner.Choice{IDs: answers.RowsToUndo}}
	case len(answers.RowsToRedo) > 0:
		inserted = &job{Options{Redo: true}, planner.Choice{IDs: answers.RowsToRedo}}
	case r.options.Undo && !own.options.Undo: // The leftovers were those of an undo that an answer has begun.
		inserted = &job{r.options, r.choice}
	}
	if inserted != nil {
		if hasEnded, err := r.takeInsertedRound(ctx, *inserted); !hasEnded {
			return err
		}
	}
	if err := r.beginRound(ctx, own); err != nil {
		return err
	}
	acceptsOwnWrites := slices.Contains(r.given.Accepted, string(needs.OwnWrites))
	r.planner.TakesTodaysValues = answers.TakesTodaysValues || acceptsOwnWrites
	return r.endRound(ctx, r.send(ctx))
}

// takeInsertedRound does an undo or a redo that a person has chosen at a question. hasEnded is false if that has needs
// of its own, or has failed.
func (r *fileRun) takeInsertedRound(ctx context.Context, inserted job) (hasEnded bool, err error) {
	r.forgetYes()
	if err := r.beginRound(ctx, inserted); err != nil {
		return false, err
	}
	err = r.send(ctx)
	switch {
	case errors.Is(err, exit.Silent(exit.Refused)): // A no to its plan leaves the rows as they are.
		return true, nil
	case err == nil && inserted.options.Redo: // The next round has the same proof.
		return true, nil
	}
	err = r.endRound(ctx, err)
	return err == nil && len(r.session.Report.Needs) == 0, err
}

func (r *fileRun) callRight(ctx context.Context, ids []string) error {
	if err := r.beginRound(ctx, job{}); err != nil {
		return err
	}
	r.calledRight = ids
	return r.show.WithProgress(func() error {
		return r.planner.WhileAsking(ctx, nil, func() error {
			survey, _, err := r.countRows(ctx)
			if err == nil && survey.Accepted.Count > 0 {
				r.session.Out.Line(bilingual.Text{"Recorded as right: %s.", "Registrado como certo: %s."}, show.SomeKeys(survey.Accepted))
			}
			return err
		})
	})
}

// beginRound forgets all that a new process would not know, except what a person has answered.
func (r *fileRun) beginRound(ctx context.Context, next job) (err error) {
	session := r.session
	session.Options = r.given
	if next.options.jobs() > 0 {
		session.Sent = nil
	}
	// The need about lines that were wrongly recorded as sent is kept, because no later proof would find it again.
	session.Report.Needs = slices.DeleteFunc(session.Report.Needs, func(need needs.Need) bool {
		return need.Kind != needs.RecordedAsSent
	})
	session.Report.Doubts = nil
	r.ofStatements.forget()
	r.options = next.options
	r.round = round{choice: next.choice}
	r.show.Report = show.FileReport{}
	r.describeJob()
	if err := r.planner.Read(ctx); err != nil {
		return err
	}
	return r.readStanding(ctx)
}
