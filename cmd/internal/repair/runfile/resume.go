package runfile

import (
	"context"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/counts"
	"reprise.dev/reprise/cmd/internal/repair/doubts"
	"reprise.dev/reprise/cmd/internal/repair/needs"
	"reprise.dev/reprise/cmd/internal/repair/planner"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/cmd/internal/repair/sent"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

// resumedApply says which apply of an earlier run this one has finished.
type resumedApply struct {
	list                  rowstore.List
	isCanary, isWholeList bool
}

// finishActiveApply goes on with an apply that was interrupted, or that somebody has approved by hand. It skips an
// apply that has ended as partial or failed, because a new plan takes up whatever that has left.
func (r *fileRun) finishActiveApply(ctx context.Context) error {
	for _, list := range rowstore.Lists {
		of, err := r.readHistories(ctx, list)
		if err != nil {
			return err
		}
		for i, apply := range of.unfinished() {
			if apply.State == record.Partial || apply.State == record.Failed {
				continue
			}
			if err := r.resume(ctx, list, of, apply, i < len(of.canaries.Unfinished)); err != nil {
				return err
			}
			r.resumed = resumedApply{
				list: list, isCanary: i < len(of.canaries.Unfinished),
				isWholeList: len(apply.Scope.Orders) == 0 && !r.options.Redo,
			}
			r.hasAgreedToRows = list == rowstore.Rows && r.resumed.isWholeList
		}
	}
	return nil
}

// selectionOf returns the events of a list to which this run is limited.
func (r *fileRun) selectionOf(ctx context.Context, list rowstore.List) (planner.Selection, error) {
	if list == rowstore.Groups {
		return r.planner.GroupsOf(ctx, r.chosenRows)
	}
	return r.chosenRows, nil
}

func (r *fileRun) readApplyFacts(ctx context.Context, list rowstore.List, of histories, apply record.Replay) (
	facts applyFacts, err error,
) {
	facts = applyFacts{
		mayAct: r.session.MayAct(), lacksSecret: r.lackingSecrets() != nil, isAsked: r.session.IsAsked(),
		awaitsRecovery:   r.session.Role.AwaitsRecovery,
		isPaused:         apply.State == record.Paused,
		isOfOtherCommand: list.IsUndo() != r.options.Undo,
		hasOtherFile:     !r.hasSameFile(of.plans, apply) || !r.hasSameFile(of.canaries, apply),
	}
	only, err := r.selectionOf(ctx, list)
	if err == nil {
		facts.isWider, err = r.planner.HasWorkBeyond(ctx, list, apply, only)
	}
	return facts, err
}

func (r *fileRun) resume(ctx context.Context, list rowstore.List, of histories, apply record.Replay,
	isCanary bool,
) error {
	session := r.session
	session.Heading(bilingual.Text{"Unfinished", "Inacabado"})
	if err := r.showProgress(ctx, apply); err != nil {
		return err
	}
	session.Out.Differences(bilingual.Text{}, session.Opened.Differences(apply))
	facts, err := r.readApplyFacts(ctx, list, of, apply)
	if err != nil {
		return err
	}
	var findings []slips.Finding
	var open []slips.Name
	checks := actions{
		stopAtLackingSecret: func(context.Context) error { return r.lackingSecrets() },
		checkApply: func(ctx context.Context) (err error) {
			findings, err = r.checkApply(ctx, list, apply)
			open = session.OpenNames(findings)
			facts.isChecked = true
			facts.hasDoubts = len(open) > 0
			return err
		},
		askAboutDoubts: func(ctx context.Context) error {
			facts.hasDoubts = false
			return session.AskAboutDoubts(ctx, open)
		},
		stopAtRestore: session.StopAtRestore,
		stopAtDoubts:  func(context.Context) error { return session.StopAtFindings(open) },
	}
	stops := []action{stopAtEditedFile, stopAtOtherCommand, stopAtWiderApply, stopAtPause, stopAtOpenApply}
	for _, stop := range stops {
		checks[stop] = func(context.Context) error { return r.stopAtApply(stop, apply) }
	}
	if err := follow(ctx, func() action { return actionForApply(facts) }, checks); err != nil {
		return err
	}
	if err := r.stopAtOneAcceptance(ctx, apply, findings); err != nil {
		return err
	}
	if err := session.Confirm(ctx, exit.Refused, bilingual.Text{"Go on with it?", "Continuar?"}); err != nil {
		return err
	}
	if err := r.planner.NoteVanishedRows(ctx); err != nil {
		return err
	}
	if isCanary { // Somebody else may have approved it, and only its sender can see what it changes.
		return r.newPass(list).watchRows(ctx, apply.Scope.Orders, func() error { return r.workApply(ctx, list, apply) })
	}
	return r.workApply(ctx, list, apply)
}

// checkApply returns the doubts that have come up since an apply was approved, and that nobody has accepted.
func (r *fileRun) checkApply(ctx context.Context, list rowstore.List, apply record.Replay) ([]slips.Finding, error) {
	if _, err := r.recallAnswers(ctx, list); err != nil {
		return nil, err
	}
	// The export is matched before the apply goes on, because it may be newer than the approval.
	if err := r.matchExport(ctx, list); err != nil {
		return nil, err
	}
	if err := r.shortenLeases(ctx, apply); err != nil {
		return nil, err
	}
	reserved, err := repair.ReservationsOf(ctx, r.session.Pool, apply.ID)
	if err != nil {
		return nil, err
	}
	r.session.TellOfOpenCalls(apply, reserved)
	approved := r.newPass(list).Plan
	approved.ID = apply.Simulation
	others, err := sent.ReadOthers(ctx, r.session.Pool, r.file)
	// The count asks the providers about the rows that have begun, and compares the steps with those of other repairs.
	hasReads := list == rowstore.Rows && len(r.file.Reads) > 0
	if err == nil && !list.IsUndo() && (hasReads || !others.IsEmpty()) {
		err = r.show.WithProgress(func() (err error) {
			approved.Tally, err = counts.Count(ctx, r.planner, list, counts.Counting{IsOfPlan: true})
			return err
		})
	}
	if err != nil {
		return nil, err
	}
	detecting := doubts.Detector{Plan: approved, CatchUp: r.catchUpWithHandlers}
	return detecting.OfInterruptedApply(ctx)
}

func (r *fileRun) stopAtApply(stop action, apply record.Replay) error {
	session := r.session
	cancellation := "reprise replay cancel " + apply.ID
	name := r.nameOfApply(apply)
	switch stop {
	case stopAtEditedFile:
		return session.Stop(needs.Unfinished, 0, cancellation, bilingual.Text{
			"%s is unfinished, and the file or a function has changed since. Change that back, or cancel it: the next " +
				"plan has whatever it still owes. Until then, a runner with the former file goes on sending it.",
			"%s está inacabado, e o arquivo ou uma função mudou desde então. Desfaça a mudança, ou cancele-o: o próximo " +
				"plano terá o que ele ainda deve. Até lá, um executor com o arquivo anterior continua a enviá-lo.",
		}, name)
	case stopAtOtherCommand:
		return session.Stop(needs.Unfinished, 0, cancellation, bilingual.Text{
			"%s is unfinished. Finish it with the command that began it, or cancel it.",
			"%s está inacabado. Termine-o com o comando que o começou, ou cancele-o.",
		}, name)
	case stopAtWiderApply:
		return session.Stop(needs.Unfinished, 0, cancellation, bilingual.Text{
			"%s is unfinished, and has rows that this command does not name, so nothing was sent now. Finish it with the " +
				"command that began it, or cancel it and run this command again.",
			"%s está inacabado, e tem linhas que este comando não indica, por isso nada foi enviado agora. Termine-o com " +
				"o comando que o começou, ou cancele-o e repita este comando.",
		}, name)
	case stopAtPause:
		return session.Stop(needs.Replay, 0, "reprise replay resume "+apply.ID, bilingual.Text{
			"%s is paused. Resume it, then run this command again.", "%s está pausado. Retome-o, e depois repita este comando.",
		}, name)
	default:
		return session.Stop(needs.Unfinished, 0, "", bilingual.Text{
			"%s is unfinished, and nothing was sent now. To go on, add --yes or use a terminal.",
			"%s está inacabado, e nada foi enviado agora. Para continuar, acrescente --yes ou use um terminal.",
		}, name)
	}
}

// nameOfApply returns the words with which a sentence about an apply begins.
func (r *fileRun) nameOfApply(apply record.Replay) string {
	if r.session.Verbose {
		return apply.ID
	}
	return r.session.Out.Say(bilingual.Text{"An approved plan of %s", "Um plano aprovado de %s"}, r.file.Name)
}

// showProgress says how far an apply is. One that waits for its first run has no counts yet, and is not stalled.
func (r *fileRun) showProgress(ctx context.Context, apply record.Replay) error {
	out := r.session.Out
	if apply.State == record.Queued && apply.StartedAt == nil {
		out.Line(bilingual.Text{"A plan is approved by %s, and has not begun.", "Um plano foi aprovado por %s, e não começou."},
			apply.ApprovedBy)
		return nil
	}
	progress, err := r.session.Opened.Progress(ctx, apply.ID)
	if err == nil {
		out.Line(sheet.AsIs, r.session.ProgressLine(progress))
	}
	return err
}
