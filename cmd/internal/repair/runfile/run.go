package runfile

import (
	"cmp"
	"context"
	"errors"
	"os"
	"slices"
	"time"

	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/handler"
	"reprise.dev/reprise/cmd/internal/repair/needs"
	"reprise.dev/reprise/cmd/internal/repair/planner"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/cmd/internal/repair/session"
	"reprise.dev/reprise/cmd/internal/repair/show"
	"reprise.dev/reprise/schema/bilingual"
)

// fileRun is one run of "reprise repair FILE".
type fileRun struct {
	session *session.Session
	options Options
	show    *show.Printer

	file    *file.File
	handler *handler.Handler
	planner *planner.Repair

	// given has the command line's own options. A round or a pass may change those of the session.
	given session.Options
	round
	// hasAgreedToRows says that this run has approved or resumed the plan of all rows. That plan has shown the steps
	// for groups too.
	hasAgreedToRows bool
	// agreedAt has, for each list to whose whole plan somebody has said yes in this run, when that list had last grown.
	agreedAt map[rowstore.List]time.Time
	// hasApprovedExport says that an approval has followed the export that this run has recorded.
	hasApprovedExport bool
	// hasCaughtUp says that this run has read the sources of the main configuration.
	hasCaughtUp bool
	// matchedList is the list with which this run has matched its export, as that list was at matchedAt.
	matchedList rowstore.List
	matchedAt   time.Time

	ofStatements statementFindings
	// hasToldOfLookUp has the steps about whose look-up this run has warned.
	hasToldOfLookUp map[*file.Step]bool
}

// round is what a run knows from one plan to its proof. At a terminal, the run takes a further round after a person's
// decisions.
type round struct {
	// choice is what --order and --where say. chosenRows are the rows to which it, or a redo, limits the round.
	choice     planner.Choice
	chosenRows planner.Selection
	undo       needs.UndoFacts
	// wasAtRest says that the repair had nothing to do when this round began.
	wasAtRest bool
	// hasAgreedToRedo says that somebody has agreed to the plan of a redo.
	hasAgreedToRedo bool
	// hasSent says that this round has worked an apply.
	hasSent bool
	resumed resumedApply
	// withdrawnRedos has the rows whose redo --is-right has taken back.
	withdrawnRedos []string
	// calledRight has the ids of the rows that a person has called right at a question.
	calledRight []string
}

// errOnlyShown ends a run that nobody can answer, once it has shown a plan.
var errOnlyShown = bilingual.New("only the plan was shown", "só o plano foi mostrado")

// Run does what a command line asks of a repair file.
func Run(ctx context.Context, a *app.App, shared session.Options, options Options) error {
	r := &fileRun{
		session: &session.Session{App: a, Options: shared, IsOfFile: true}, options: options,
		round:    round{choice: planner.Choice{IDs: shared.Request.Scope.Orders, Condition: options.Condition}},
		agreedAt: map[rowstore.List]time.Time{}, hasToldOfLookUp: map[*file.Step]bool{},
	}
	r.ignoreExport()
	r.show = &show.Printer{Session: r.session}
	r.describeJob()
	if err := r.checkFlags(); err != nil {
		return err
	}
	if options.NewName != "" {
		return r.writeTemplate()
	}
	if err := r.readFile(shared.Finding); err != nil {
		return err
	}
	defer r.file.Main().Close()
	if options.Export != "" {
		return r.exportRows(ctx)
	}
	if err := r.checkExport(); err != nil {
		return err
	}
	r.given = r.session.Options
	wholeReport := struct {
		*session.Report
		*show.FileReport
	}{&r.session.Report, &r.show.Report}
	return r.session.RunAndReport(ctx, r.carryOn, wholeReport)
}

func (r *fileRun) describeJob() {
	r.show.IsUndo = r.options.Undo
	r.show.IsRedo = r.options.Redo
	r.show.IsOfSomeRows = r.choice.IsGiven()
	r.show.CallsRowsRight = len(r.options.RightRows) > 0
}

// carryOn does what is left of the repair, of its undo or of its redo.
func (r *fileRun) carryOn(ctx context.Context) error {
	r.session.Out = r.session.SheetOf(r.file.Name)
	if !r.session.JSON {
		r.session.Out.Width = console.WidthOf(os.Stdout)
		r.session.Out.Writer = console.BelowStatus{Writer: r.session.Out.Writer}
	}
	if err := r.open(ctx); err != nil {
		return err
	}
	if r.options.ForgetsExports {
		return r.forgetExports(ctx)
	}
	defer r.tellOfForgetting()
	return r.settleAtTerminal(ctx, r.endRound(ctx, r.send(ctx)))
}

// send does the work of a round, up to its proof.
func (r *fileRun) send(ctx context.Context) (err error) {
	if _, err := r.lookUp(ctx); err != nil {
		return err
	}
	if len(r.options.RightRows) == 0 {
		err = r.sendLists(ctx)
	} else {
		err = r.withdrawRedo(ctx)
	}
	for errors.Is(err, errDoubtAccepted) {
		err = r.sendLists(ctx)
	}
	if err != nil && r.hasSent && ctx.Err() == nil { // A fault of a look-up may be why the run has stopped.
		_, _ = r.lookUp(ctx) // The first error says more.
	}
	// The later steps of what has arrived meanwhile can follow. Another round of a redo would pay again.
	for isOpen := r.hasSent && r.options.jobs() == 0; isOpen && err == nil; {
		isOpen, err = r.lookUp(ctx)
		if isOpen {
			err = r.sendLists(ctx)
		}
	}
	r.showStatementFindings()
	return err
}

// endRound takes the result of the sending. It proves a round that has sent all that it could, and keeps the account
// true after any other.
func (r *fileRun) endRound(ctx context.Context, err error) error {
	_, isStopped := errors.AsType[exit.Silent](err)
	switch {
	case err == nil:
		return r.conclude(ctx)
	case errors.Is(err, errUndoIsOpen):
		return r.session.Exit()
	case errors.Is(err, errOnlyShown):
		return cmp.Or(r.storeAccountAtStop(ctx), r.session.EndAtPlan(ctx))
	case isStopped && ctx.Err() == nil:
		return cmp.Or(r.storeAccountAtStop(ctx), err)
	}
	return err
}

func (r *fileRun) sendLists(ctx context.Context) error {
	r.resumed = resumedApply{}
	prepare := r.finishActiveApply
	if r.options.Redo {
		prepare = r.prepareRedo
	}
	if err := prepare(ctx); err != nil {
		return err
	}
	if err := r.spareOpenUndo(ctx); err != nil {
		return err
	}
	resumed := r.resumed
	passes := r.passes()
	// The list of an undo has only the rows that its last plan chose and could take, so it is always planned anew.
	if at := slices.Index(passes, resumed.list); at >= 0 && resumed.isWholeList && !r.options.Undo {
		passes = slices.Delete(passes, at, at+1)
	}
	for _, list := range passes {
		if waits, err := r.awaitsExport(ctx, list); err != nil || waits {
			return err
		}
		pass := r.newPass(list)
		pass.hasResumedCanary = list == resumed.list && resumed.isCanary
		if err := pass.carryOut(ctx); err != nil {
			return err
		}
		// The rows of a group are undone after that group.
		awaitsUndoOfGroups := list == rowstore.UndoOfGroups && pass.isStillOpen
		hasToldAllGroups := list == rowstore.Groups && !pass.facts.isSent
		if awaitsUndoOfGroups || hasToldAllGroups {
			break
		}
	}
	return nil
}

// lists returns the lists that this run is about, in their sequence.
func (r *fileRun) lists() []rowstore.List {
	switch {
	case r.options.Undo && r.file.UndoesGroups():
		return []rowstore.List{rowstore.UndoOfGroups, rowstore.UndoOfRows}
	case r.options.Undo:
		return []rowstore.List{rowstore.UndoOfRows}
	case len(r.file.GroupColumns()) > 0:
		return []rowstore.List{rowstore.Rows, rowstore.Groups}
	}
	return []rowstore.List{rowstore.Rows}
}

// passes returns the lists in the sequence in which the run takes them. The groups come once for each "per" column,
// because the groups of one column wait for those of the column before.
func (r *fileRun) passes() []rowstore.List {
	passes := r.lists()
	for range len(r.file.GroupColumns()) - 1 {
		if !r.options.Undo {
			passes = append(passes, rowstore.Groups)
		}
	}
	return passes
}
