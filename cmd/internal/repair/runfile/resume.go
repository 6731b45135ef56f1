package runfile

import (
	"context"

	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/counts"
	"reprise.dev/reprise/cmd/internal/repair/planner"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/cmd/internal/repair/session"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/tui/text"
)

// resumedApply says which apply of an earlier run this one has finished.
type resumedApply struct {
	list                  rowstore.List
	isCanary, isWholeList bool
}

// finishActiveApply goes on with an apply that was interrupted, or that somebody has approved by hand. One that has
// ended needs nothing of that kind, because a new plan takes up whatever it has left.
func (r *fileRun) finishActiveApply(ctx context.Context) (resumed resumedApply, err error) {
	for _, list := range rowstore.Lists {
		of, err := r.readHistories(ctx, list)
		if err != nil {
			return resumed, err
		}
		for i, apply := range of.unfinished() {
			if apply.State == replay.Partial || apply.State == replay.Failed {
				continue
			}
			if err := r.resume(ctx, list, of, apply); err != nil {
				return resumed, err
			}
			resumed = resumedApply{
				list: list, isCanary: i < len(of.canaries.Unfinished),
				isWholeList: len(apply.Scope.Orders) == 0 && !r.options.Redo,
			}
			r.hasAgreedToRows = list == rowstore.Rows && resumed.isWholeList
		}
	}
	return resumed, nil
}

// selectionOf returns the events of a list to which this run is limited.
func (r *fileRun) selectionOf(ctx context.Context, list rowstore.List) (planner.Selection, error) {
	if list == rowstore.Groups {
		return r.planner.GroupsOf(ctx, r.chosenRows)
	}
	return r.chosenRows, nil
}

func (r *fileRun) readApplyFacts(ctx context.Context, list rowstore.List, of histories, apply replay.Replay) (
	facts applyFacts, err error,
) {
	facts = applyFacts{
		mayAct: r.session.MayAct(), isPaused: apply.State == replay.Paused,
		isOfOtherCommand: list.IsUndo() != r.options.Undo,
		hasOtherFile:     !r.hasSameFile(of.plans, apply) || !r.hasSameFile(of.canaries, apply),
	}
	only, err := r.selectionOf(ctx, list)
	if err == nil {
		facts.isWider, err = r.planner.HasWorkBeyond(ctx, list, apply, only)
	}
	return facts, err
}

func (r *fileRun) resume(ctx context.Context, list rowstore.List, of histories, apply replay.Replay) error {
	session := r.session
	session.Heading(text.Text{"Unfinished", "Inacabado"})
	if err := r.showProgress(ctx, apply); err != nil {
		return err
	}
	session.Out.Differences(text.Text{}, session.Opened.Differences(apply))
	facts, err := r.readApplyFacts(ctx, list, of, apply)
	if err != nil {
		return err
	}
	cancellation := "reprise replay cancel " + apply.ID
	switch actionForApply(facts) {
	case stopAtEditedFile:
		return session.Stop("unfinished", 0, cancellation, text.Text{
			"%s is unfinished, and the file or a function has changed since. Change that back, or cancel it: the next " +
				"plan has whatever it still owes. Until then, a runner with the former file goes on sending it.",
			"%s está inacabado, e o arquivo ou uma função mudou desde então. Desfaça a mudança, ou cancele-o: o próximo " +
				"plano terá o que ele ainda deve. Até lá, um executor com o arquivo anterior continua a enviá-lo.",
		}, apply.ID)
	case stopAtOtherCommand:
		return session.Stop("unfinished", 0, cancellation, text.Text{
			"%s is unfinished. Finish it with the command that began it, or cancel it.",
			"%s está inacabado. Termine-o com o comando que o começou, ou cancele-o.",
		}, apply.ID)
	case stopAtWiderApply:
		return session.Stop("unfinished", 0, cancellation, text.Text{
			"%s is unfinished, and has rows that this command does not name, so nothing was sent now. Finish it with the " +
				"command that began it, or cancel it and run this command again.",
			"%s está inacabado, e tem linhas que este comando não indica, por isso nada foi enviado agora. Termine-o com " +
				"o comando que o começou, ou cancele-o e repita este comando.",
		}, apply.ID)
	case stopAtPause:
		return session.Stop("replay", 0, "reprise replay resume "+apply.ID, text.Text{
			"%s is paused. Resume it, then run this command again.", "%s está pausado. Retome-o, e depois repita este comando.",
		}, apply.ID)
	case stopAtOpenApply:
		return session.Stop("unfinished", 0, "", text.Text{
			"%s is unfinished, and nothing was sent now. To go on, add --yes or use a terminal.",
			"%s está inacabado, e nada foi enviado agora. Para continuar, acrescente --yes ou use um terminal.",
		}, apply.ID)
	}
	if err := r.lackingSecrets(); err != nil {
		return err
	}
	// The export may be newer than the approval.
	if err := r.matchExport(ctx, list); err != nil {
		return err
	}
	reserved, err := repair.ReservationsOf(ctx, session.Pool, apply.ID)
	if err != nil {
		return err
	}
	session.TellOfOpenCalls(reserved)
	if err := r.settleUnconfirmedRows(ctx, list); err != nil {
		return err
	}
	if err := r.settleRepeats(ctx, list, apply); err != nil {
		return err
	}
	if err := session.Confirm(ctx, exit.Refused, text.Text{"Go on with %s?", "Continuar %s?"}, apply.ID); err != nil {
		return err
	}
	if err := r.planner.NoteVanishedRows(ctx); err != nil {
		return err
	}
	return r.workApply(ctx, apply)
}

// showProgress says how far an apply is. One that waits for its first run has no counts yet, and is not stalled.
func (r *fileRun) showProgress(ctx context.Context, apply replay.Replay) error {
	out := r.session.Out
	if apply.State == replay.Queued && apply.StartedAt == nil {
		out.Line(text.Text{"%s is approved by %s, and has not begun.", "%s foi aprovado por %s, e não começou."},
			apply.ID, apply.ApprovedBy)
		return nil
	}
	progress, err := r.session.Opened.Progress(ctx, apply.ID)
	if err == nil {
		out.Line(sheet.AsIs, out.ProgressLine(progress))
	}
	return err
}

// settleUnconfirmedRows asks the providers about the rows that an interrupted apply would send without asking. Support
// has had time to act since then.
func (r *fileRun) settleUnconfirmedRows(ctx context.Context, list rowstore.List) error {
	if list != rowstore.Rows || len(r.file.Reads) == 0 {
		return nil
	}
	pass := r.newPass(list)
	err := r.withProgress(func() (err error) {
		pass.tally, err = counts.Count(ctx, r.planner, list, counts.Counting{IsOfPlan: true})
		return err
	})
	if err != nil {
		return err
	}
	pass.warnOfUnconfirmedRows()
	return r.session.SettleDoubts(ctx, pass.findings)
}

// workApply works an apply to its end.
func (r *fileRun) workApply(ctx context.Context, apply replay.Replay) (err error) {
	r.session.Report.Apply = &apply
	if err := r.planner.SetAtRest(ctx, false); err != nil {
		return err
	}
	apply, err = r.session.Throttle.ApplyTo(ctx, r.session.Opened, apply)
	if err != nil {
		return err
	}
	if !r.session.Role.Sends {
		return r.session.StopUntilRunner(r.withFile("replay run " + apply.ID))
	}
	r.hasSent = true
	apply, err = r.session.Work(ctx, apply)
	r.collectWrittenRows(ctx)
	if err != nil {
		return err
	}
	r.session.Throttle.Keep(apply.Throttle)
	if apply.State == replay.Failed {
		if err := r.stopAtRollback(ctx); err != nil {
			return err
		}
		if err := r.stopAtUnlistedStatus(ctx, apply); err != nil {
			return err
		}
	}
	if apply.State != replay.Done && apply.State != replay.Partial {
		return r.session.EndedEarly(ctx, apply)
	}
	for _, reason := range apply.Summary.Missing {
		if reason.EndsRun() {
			r.session.Out.Fact(session.LabelWarning, sheet.AsIs, reason)
		}
	}
	if err := r.nameFailedRows(ctx, apply); err != nil {
		return err
	}
	return r.planner.Read(ctx)
}
