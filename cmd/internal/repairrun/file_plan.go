package repairrun

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repairfile"
	"reprise.dev/reprise/cmd/internal/repairplan"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/text"
)

// listRun takes one list of a repair file from its plan to its end.
type listRun struct {
	*fileRepair
	list             repairplan.List
	hasResumedCanary bool

	histories
	// canary is what has become of the open canary, if there is one.
	canary     repairplan.Canary
	changes    *repairplan.Changes
	tally      *repairplan.Tally
	simulation replay.Replay
	// isStillOpen says that some step of the list has not ended with this run.
	isStillOpen bool
}

// errOnlyShown ends a run that nobody can answer, once it has shown a plan.
var errOnlyShown = bilingual.New("only the plan was shown", "só o plano foi mostrado")

func (l *listRun) run(ctx context.Context) error {
	l.name = l.planner.NameOf(l.list)
	for _, step := range []func(context.Context) error{l.readPast, l.storePlan, l.seedList, l.count} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	l.isStillOpen = l.tally.IsOpen() || l.obstacles.Unended.Count+l.obstacles.LackingReceipts.Count > 0
	if l.tally.Outdated.Count > 0 {
		return l.stopAtOutdatedRows()
	}
	if l.tally.Work == 0 {
		l.showGone()
		return nil
	}
	if len(l.Sent) == 0 {
		if err := l.refuseOpenSeed(ctx); err != nil {
			return err
		}
	}
	// No simulation is made, because somebody could approve it by hand.
	lacksExport := func(count *repairplan.StepCount) bool { return l.lacksExport(count.Step) }
	if slices.ContainsFunc(l.unseenSteps(), lacksExport) {
		return l.stopAtUnseenSteps(ctx)
	}
	facts, err := l.showAndJudge(ctx)
	if err != nil {
		return err
	}
	stops := map[repair.State]func(context.Context) error{
		repair.MayRepeat:      func(context.Context) error { return exit.Silent(exit.Partial) }, // They are named.
		repair.UnseenKinds:    l.stopAtUnseenSteps,
		repair.Incomplete:     l.stopAtFailedRows,
		repair.Replaced:       l.stopAtNewPlan,
		repair.AwaitsApprover: l.stopForApprover,
		repair.ShownOnly:      func(context.Context) error { return errOnlyShown },
	}
	if stop, isStopped := stops[repair.StateOf(facts)]; isStopped {
		return stop(ctx)
	}
	if err := l.send(ctx); err != nil || l.list != repairplan.UndoOfGroups {
		return err
	}
	err = l.count(ctx)
	l.isStillOpen = l.tally.IsOpen() || l.obstacles.Unended.Count+l.obstacles.LackingReceipts.Count > 0
	return err
}

func (l *listRun) readPast(ctx context.Context) (err error) {
	l.histories, err = l.readHistories(ctx, l.list)
	if open := l.openCanary(); err == nil && open != nil {
		l.canary, err = l.planner.JudgeCanary(ctx, l.list, open.Scope.Orders)
	}
	return err
}

// isCurrent reports whether a finished simulation has the file as it is now, and is newer than a change of its events.
func (f *fileRepair) isCurrent(simulation *replay.Replay, of repair.History, changedAt time.Time) bool {
	return simulation != nil && simulation.State == replay.Done && simulation.CreatedAt.After(changedAt) &&
		len(f.Opened.Differences(*simulation)) == 0 && !of.HasOtherFunctions(simulation.ID, f.functions)
}

// goesBy reports whether this run takes a plan that was shown and not approved, in place of a new one. Whoever only
// looks gets a new plan. --yes and a second person agree to the one that was shown.
func (l *listRun) goesBy(of repair.History, list repairplan.List) bool {
	shown := of.Simulation
	if !l.isCurrent(shown, of, l.planner.ChangedAt(list)) || of.Unapproved() != shown.ID {
		return false
	}
	isSecondPerson := l.Attended() && l.hasFourEyes() && shown.RequestedBy != l.role.Name
	return l.Yes || isSecondPerson || l.hasResumedCanary
}

// storePlan brings the list's events up to date. Groups and undos follow from the ledger, so they always are.
func (l *listRun) storePlan(ctx context.Context) error {
	return l.withProgress(func() (err error) {
		var changes repairplan.Changes
		switch l.list {
		case repairplan.Rows:
			if keeps, err := l.keepsShownRows(ctx); err != nil || keeps {
				return err
			}
			changes, err = l.planner.PlanRows(ctx)
			l.report.Changes = &changes
		case repairplan.Groups:
			changes, err = l.planner.PlanGroups(ctx)
		default:
			changes, l.obstacles, err = l.planner.PlanUndo(ctx, l.list, l.undoneRows)
		}
		l.changes = &changes
		return err
	})
}

// keepsShownRows reports whether the query is not read anew. After a bad canary it is, because somebody has mended
// something. A file whose steps all have "per" has shown its rows in the plan of its groups.
func (l *listRun) keepsShownRows(ctx context.Context) (bool, error) {
	if l.goesBy(l.plans, repairplan.Rows) {
		return l.openCanary() == nil || l.canary.IsGood, nil
	}
	if l.file.Steps[0].Per == "" {
		return false, nil
	}
	groups, err := l.readHistories(ctx, repairplan.Groups)
	return err == nil && groups.openCanary() == nil && l.goesBy(groups.plans, repairplan.Rows), err
}

func (l *listRun) seedList(ctx context.Context) error { return l.matchExport(ctx, l.list) }

func (l *listRun) count(ctx context.Context) error {
	return l.withProgress(func() (err error) {
		l.tally, err = l.planner.Count(ctx, l.list,
			repairplan.Counting{LeftOut: l.histories.leftOut(), Canary: int(min(l.repairing.Canary, 1000))})
		return err
	})
}

// simulate returns an ended simulation of a scope. An earlier one that nobody has approved is cancelled if it would
// stay in the queue, or among the problems of the status.
func (l *listRun) simulate(ctx context.Context, of repair.History, scope replay.Scope) (replay.Replay, error) {
	if earlier := of.Simulation; earlier != nil && earlier.State != replay.Done && !repair.IsAttended(*earlier) {
		if err := l.cancel(ctx, earlier.ID); err != nil {
			return *earlier, err
		}
	}
	var queued replay.Replay
	err := l.Noted(ctx, func() (err error) {
		queued, err = l.Opened.Queue(ctx, replay.Request{ID: of.NextID, Handler: l.file.Name, Scope: scope})
		return err
	})
	if err != nil {
		return queued, err
	}
	ended, err := l.work(ctx, queued)
	if err == nil && ended.State != replay.Done && ended.State != replay.Partial {
		return ended, l.endedEarly(ctx, ended)
	}
	return ended, err
}

func (l *listRun) noteShown(ctx context.Context, name string, simulation replay.Replay) error {
	return db.InTx(ctx, l.Pool, func(tx pgx.Tx) error {
		if err := repair.NoteShown(ctx, tx, name, simulation.ID, repair.CopyAge{}, l.functions); err != nil {
			return err
		}
		return l.planner.NoteFile(ctx, tx, simulation.ID)
	})
}

// showAndJudge shows the plan, records that, and finds what stands between it and its approval.
func (l *listRun) showAndJudge(ctx context.Context) (facts repair.Facts, err error) {
	plan := &repair.PlanFacts{}
	facts = repair.Facts{SaysYes: l.Yes, IsAsked: l.Attended() && !l.Yes, Plan: plan}
	if l.goesBy(l.plans, l.list) {
		l.simulation = *l.plans.Simulation
	} else {
		plan.Departs, err = l.departs(ctx)
		if err != nil {
			return facts, err
		}
		scope, _ := l.planner.ScopeOf(l.list)
		l.simulation, err = l.simulate(ctx, l.plans, scope)
	}
	if err != nil {
		return facts, err
	}
	if err := l.showPlan(ctx); err != nil {
		return facts, err
	}
	if err := l.noteShown(ctx, l.name, l.simulation); err != nil {
		return facts, err
	}
	plan.IsIncomplete = l.simulation.State != replay.Done
	plan.HasUnseenKinds = len(l.unseenSteps()) > 0
	plan.NeedsSecondPerson = l.needsSecondPerson(l.simulation)
	plan.MayRepeat, err = l.nameRepeats(ctx)
	return facts, err
}

// departs reports whether a new plan goes beyond the one that was shown last, by its file or by its rows.
func (l *listRun) departs(ctx context.Context) (bool, error) {
	if l.isAgreedWithRows() {
		return false, nil
	}
	var newest *repair.History
	for _, list := range l.lists() {
		of, err := repair.Read(ctx, l.Pool, l.planner.NameOf(list))
		if err != nil {
			return false, err
		}
		shownAt := func(h *repair.History) int64 { return h.Record[len(h.Record)-1].ShownAt.UnixMicro() }
		if len(of.Record) > 0 && (newest == nil || shownAt(&of) > shownAt(newest)) {
			newest = &of
		}
	}
	if newest == nil {
		return false, nil
	}
	// Groups follow from rows that were shown.
	planned := l.list
	if planned == repairplan.Groups {
		planned = repairplan.Rows
	}
	return !l.isCurrent(newest.Shown, *newest, l.planner.GrownAt(planned)), nil
}

// nameRepeats notes the steps that may have happened under another name.
func (l *listRun) nameRepeats(ctx context.Context) (bool, error) {
	repeats, err := l.planner.FindRepeats(ctx, l.list)
	if err != nil {
		return false, err
	}
	approval := l.withFile("replay approve " + l.simulation.ID)
	for _, repeat := range repeats {
		l.need("equal-step", repeat.Rows.Count, approval, text.Text{
			"%s is equal to %s, which has run for %s of the same ids: %s. Nothing was sent. If it is the same repair, give " +
				"it its former names. If it really has to happen again, approve the plan, and run this command again.",
			"%s é igual a %s, que foi executado para %s dos mesmos ids: %s. Nada foi enviado. Se é o mesmo reparo, devolva-lhe " +
				"os nomes anteriores. Se de fato precisa acontecer de novo, aprove o plano, e repita este comando.",
		}, repeat.Step, repeat.Earlier, repeat.Rows.Count, sheet.SomeKeys(repeat.Rows.First, repeat.Rows.Count))
	}
	isNew := func(count *repairplan.StepCount) bool { return count.Work() > 0 && !l.planner.HasRun(count.Step) }
	former := l.planner.FormerSteps()
	mayBeRenamed := !l.Undo && len(former) > 0 && slices.ContainsFunc(l.tally.Steps, isNew)
	if mayBeRenamed && len(repeats) == 0 {
		l.need("renamed-step", 0, approval, text.Text{
			"The file no longer has %s, which has run, and has a new step. Nothing was sent. A renamed step would happen " +
				"again, so give it its former name. If it really is another, approve the plan, and run this command again.",
			"O arquivo não tem mais %s, que foi executado, e tem um passo novo. Nada foi enviado. Um passo renomeado " +
				"aconteceria de novo; devolva-lhe o nome. Se de fato é outro, aprove o plano, e repita este comando.",
		}, strings.Join(former, ", "))
	}
	return len(repeats) > 0 || mayBeRenamed, nil
}

// unseenSteps returns the requests of which neither the ledger nor the command line says whether they have left before.
func (l *listRun) unseenSteps() (unseen []*repairplan.StepCount) {
	if l.Undo {
		return nil
	}
	for _, count := range l.tally.Steps {
		step := count.Step
		if l.NothingSent && !l.lacksExport(step) {
			continue
		}
		isSeeded := l.report.Seed != nil && slices.Contains(l.report.Seed.Kinds, step.Kind)
		willBeSeeded := len(l.Sent) > 0 && step.Effect.Log != nil && step.Per != "" && l.list == repairplan.Rows
		// A log is matched only with the rows of its time, so an earlier run says nothing of these.
		needsNoExport := step.Effect.Log == nil && !l.lacksExport(step)
		wasSaid := needsNoExport && (l.planner.HasRun(step) || l.wasAgreedWithRows(step))
		if count.Work() > 0 && !step.IsStatement() && !isSeeded && !willBeSeeded && !wasSaid {
			unseen = append(unseen, count)
		}
	}
	return unseen
}

// lacksExport reports whether an earlier run has contradicted --nothing-sent, with an export that this one needs too.
func (l *listRun) lacksExport(step *repairfile.Step) bool {
	return len(l.Sent) == 0 && l.planner.NeedsExportAgain(step, l.list)
}

func (l *listRun) wasAgreedWithRows(step *repairfile.Step) bool {
	return step.Per != "" && l.hasAgreedToRows
}

func (l *listRun) stopAtUnseenSteps(context.Context) error {
	for _, count := range l.unseenSteps() {
		if l.lacksExport(count.Step) {
			l.need("unseen-kind", count.Work(), "", text.Text{
				"An earlier run had an export that may concern %s, and was not matched with all of these %s. Give it again " +
					"with --sent FILE, for which the step needs its log.",
				"Uma execução anterior tinha uma exportação que pode ser de %s, e não foi comparada com todos estes %s. " +
					"Informe-a de novo com --sent ARQUIVO, para o que o passo precisa do seu log.",
			}, count.Step.Name, count.Work())
			continue
		}
		l.need("unseen-kind", count.Work(), "", text.Text{
			"For %s, the ledger cannot tell which of these %s left before. Say --nothing-sent, or give the step a log and " +
				"the provider's export with --sent FILE.",
			"De %s, o ledger não sabe quais destes %s já saíram. Diga --nothing-sent, ou dê ao passo um log e informe a " +
				"exportação do provedor com --sent ARQUIVO.",
		}, count.Step.Name, count.Work())
	}
	return exit.Silent(exit.Usage)
}

func (l *listRun) stopAtFailedRows(context.Context) error {
	if failedEvents(l.simulation) == 0 {
		for _, reason := range l.simulation.Summary.Missing {
			l.out.Fact(labelWarning, sheet.AsIs, reason)
		}
		l.nameUndecided(l.tally.Refused, l.tally.Uncertain)
	}
	return l.stop("simulation", failedEvents(l.simulation), "reprise replay show "+l.simulation.ID, text.Text{
		"Some steps cannot be sent, so nothing was. Mend the file, or repair the rest on a terminal.",
		"Alguns passos não podem ser enviados, por isso nada foi. Corrija o arquivo, ou repare o resto num terminal.",
	})
}

func (l *listRun) stopAtNewPlan(context.Context) error {
	return l.stop("new-plan", 0, "", text.Text{
		"This plan is not the one that was shown last, so nothing of it was sent. If it is right, run the same command again.",
		"Este plano não é o último que foi mostrado, por isso nada dele foi enviado. Se estiver certo, repita o comando.",
	})
}

func (l *listRun) stopAtOutdatedRows() error {
	l.needKeys("lacking-column", l.tally.Outdated, "", text.Text{
		"%s {row has|rows have} begun without a column that a step now needs, and {keeps|keep} the planned values: %s. " +
			"Nothing was sent. Give the column its former name, or put the new step into a repair of its own.",
		"%s {linha começou|linhas começaram} sem uma coluna de que um passo agora precisa, e {mantém|mantêm} os valores " +
			"planejados: %s. Nada foi enviado. Devolva à coluna o nome anterior, ou ponha o passo novo em um reparo próprio.",
	})
	return exit.Silent(exit.Partial)
}

// stopForApprover prepares the canary too, because the second person may only approve what the first has asked for.
func (l *listRun) stopForApprover(ctx context.Context) error {
	var err error
	if l.wantsCanary() && !l.hasGoodCanary() {
		_, err = l.planCanary(ctx)
	}
	return cmp.Or(err, l.stopForOtherRole())
}

func (l *listRun) stopForOtherRole() error {
	return l.stop("second-person", 0, "", text.Text{
		"This needs two people. Another role than %s runs the same command, and agrees to this plan.",
		"Isto exige duas pessoas. Outro papel que não %s executa o mesmo comando, e aceita este plano.",
	}, l.role.Name)
}

// isAgreedWithRows reports whether the list has the groups of rows that were agreed to in this run.
func (l *listRun) isAgreedWithRows() bool { return l.list == repairplan.Groups && l.hasAgreedToRows }
