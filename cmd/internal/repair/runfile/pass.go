package runfile

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/slips"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/counts"
	"reprise.dev/reprise/cmd/internal/repair/proof"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/cmd/internal/repair/session"
)

// listPass takes one list of a repair file from its plan to its end.
type listPass struct {
	run              *fileRun
	session          *session.Session
	list             rowstore.List
	hasResumedCanary bool

	facts listFacts
	past  histories
	// canary is what has become of the open canary, if there is one.
	canary         counts.Canary
	hasShownCanary bool
	changes        *rowstore.Changes
	tally          *counts.Tally
	simulation     replay.Replay
	findings       []slips.Finding
	// isStillOpen says that some step of an undo of groups has not ended with this run.
	isStillOpen bool
}

func (r *fileRun) newPass(list rowstore.List) *listPass {
	session := r.session
	facts := listFacts{
		saysYes: session.Yes, isAsked: session.Attended() && !session.Yes, wantsCanary: session.Canary > 0,
		lacksSecret: r.lackingSecrets() != nil,
	}
	return &listPass{run: r, session: session, list: list, facts: facts}
}

// carryOut does what the table says, until the list has ended or an action stops the run.
func (p *listPass) carryOut(ctx context.Context) error {
	p.session.Name = p.run.planner.NameOf(p.list)
	actions := map[action]func(context.Context) error{
		storePlan:           p.storeAndCount,
		stopAtLackingColumn: p.stopAtLackingColumn,
		stopAtUnseenSteps:   p.stopAtUnseenSteps,
		stopAtOpenUndo:      p.stopAtOpenUndo,
		showPlan:            p.showAndJudge,
		stopAtRepeats:       func(context.Context) error { return exit.Silent(exit.Partial) }, // They are named.
		stopAtSequence:      p.stopAtSequence,
		stopAtFailedRows:    p.stopAtFailedRows,
		stopAtNewPlan:       p.stopAtNewPlan,
		stopForApprover:     p.stopForApprover,
		endAtPlan:           func(context.Context) error { return errOnlyShown },
		stopAtLackingSecret: p.stopAtLackingSecrets,
		stopAtFaults:        p.stopAtFindings,
		stopAtDoubts:        p.stopAtFindings,
		askAboutDoubts:      p.askAboutDoubts,
		stopAtBadCanary:     p.stopAtBadCanary,
		approveCanary:       p.approveCanary,
		sendRest:            p.sendRest,
		sendCanary:          p.sendCanary,
		sendAll:             p.sendAll,
	}
	for next := actionForList(p.facts); next != finishList; next = actionForList(p.facts) {
		if err := actions[next](ctx); err != nil {
			return err
		}
	}
	if !p.facts.isSent {
		p.showGone()
	}
	if p.list != rowstore.UndoOfGroups {
		return nil
	}
	if err := p.count(ctx); err != nil {
		return err
	}
	obstacles := p.run.obstacles
	p.isStillOpen = p.tally.IsOpen() || obstacles.Unended.Count+obstacles.LackingReceipts.Count > 0
	return nil
}

func (p *listPass) storeAndCount(ctx context.Context) error {
	matchExport := func(ctx context.Context) error { return p.run.matchExport(ctx, p.list) }
	for _, step := range []func(context.Context) error{p.readPast, p.storePlan, matchExport, p.count} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	facts := &p.facts
	facts.isCounted = true
	facts.hasWork = p.tally.Work > 0
	facts.lacksColumn = p.tally.Outdated.Count > 0
	facts.lacksExport = slices.ContainsFunc(p.unseenSteps(), p.lacksExport)
	facts.exceedsCanary = p.tally.Work > p.session.Canary
	if facts.hasWork && p.list == rowstore.Rows {
		var err error
		facts.awaitsUndo, err = counts.MayHideOpenUndo(ctx, p.run.planner)
		if err != nil {
			return err
		}
	}
	if facts.hasWork && len(p.session.Sent) == 0 {
		return p.session.RefuseOpenSeed(ctx, p.run.commandForExport())
	}
	return nil
}

func (p *listPass) readPast(ctx context.Context) (err error) {
	p.past, err = p.run.readHistories(ctx, p.list)
	open := p.past.openCanary()
	if err != nil || open == nil {
		return err
	}
	p.canary, err = counts.JudgeCanary(ctx, p.run.planner, p.list, open.Scope.Orders)
	p.facts.hasBadCanary = p.canary.NeedsPerson
	p.facts.hasGoodCanary = p.canary.IsGood && p.run.hasSameFile(p.past.canaries, *open)
	return err
}

// goesBy reports whether this run takes a plan that was shown and not approved, in place of a new one. Whoever only
// looks gets a new plan. --yes and a second person agree to the one that was shown. keys are those to which the plan
// has to be limited.
func (p *listPass) goesBy(past histories, list rowstore.List, keys []string) bool {
	session := p.session
	of := past.plans
	shown := of.Simulation
	if !p.run.isCurrent(shown, of, p.run.planner.ChangedAt(list)) || of.Unapproved() != shown.ID {
		return false
	}
	if !haveSameKeys(shown.Scope.Orders, keys) || (p.keepsSequence() && shown.Partitions != 1) {
		return false
	}
	isAskedByColleague := p.isOfColleague(shown) || p.isOfColleague(past.waitingCanary(*shown))
	isSecondPerson := session.Attended() && isAskedByColleague
	cannotPlan := p.run.handler.Asker.Check() != nil && !list.IsUndo()
	return session.Yes || isSecondPerson || p.hasResumedCanary || cannotPlan
}

// isOfColleague reports whether two people are needed, and the other one has asked for a simulation, which may be nil.
func (p *listPass) isOfColleague(simulation *replay.Replay) bool {
	return simulation != nil && p.session.HasFourEyes() && !p.session.NeedsSecondPerson(*simulation)
}

func (p *listPass) keepsSequence() bool {
	return p.list == rowstore.Rows && p.run.file.KeepsSequence()
}

// storePlan brings the list's events up to date. Groups and undos follow from the ledger, so they always are.
func (p *listPass) storePlan(ctx context.Context) error {
	return p.run.withProgress(func() (err error) {
		var changes rowstore.Changes
		switch p.list {
		case rowstore.Rows:
			var keeps bool
			keeps, err = p.keepsStoredRows(ctx)
			if err != nil {
				return err
			}
			if keeps {
				return p.run.planner.NoteNewestFile(ctx)
			}
			changes, err = p.run.planner.PlanRows(ctx)
			p.run.report.Changes = &changes
			if err == nil && changes.Found > 0 && len(p.run.file.Reads) > 0 {
				err = p.run.checkStatements(ctx)
			}
		case rowstore.Groups:
			changes, err = proof.PlanGroups(ctx, p.run.planner)
		default:
			changes, p.run.obstacles, err = p.run.planner.PlanUndo(ctx, p.list, p.run.chosenRows)
			p.run.erasedSteps = append(p.run.erasedSteps, p.run.obstacles.Erased)
		}
		p.changes = &changes
		return err
	})
}

// keepsStoredRows reports whether the query is not read anew. After a bad canary it is, because somebody has mended
// something. A file whose steps all have "per" has shown its rows in the plan of its groups.
func (p *listPass) keepsStoredRows(ctx context.Context) (bool, error) {
	if p.run.options.Redo {
		return true, nil
	}
	if p.goesBy(p.past, rowstore.Rows, nil) {
		return p.past.openCanary() == nil || p.canary.IsGood, nil
	}
	// Without the secret of a read, the plan of the groups can be looked at as well.
	if p.run.file.Steps[0].Per == "" && p.run.handler.Asker.Check() == nil {
		return false, nil
	}
	groups, err := p.run.readHistories(ctx, rowstore.Groups)
	mayKeepCanary := groups.openCanary() == nil || p.run.handler.Asker.Check() != nil
	return err == nil && mayKeepCanary && p.goesBy(groups, rowstore.Rows, nil), err
}

func (p *listPass) count(ctx context.Context) error {
	return p.run.withProgress(func() error {
		only, err := p.run.selectionOf(ctx, p.list)
		if err != nil {
			return err
		}
		p.tally, err = counts.Count(ctx, p.run.planner, p.list,
			counts.Counting{LeftOut: p.past.leftOut(), Canary: p.run.canaryRows(), Only: only, IsOfPlan: true})
		return err
	})
}

// canaryRows bounds the candidates that a count keeps in memory.
func (r *fileRun) canaryRows() int { return int(min(r.session.Canary, 1000)) }

// cancelAbandonedSimulation cancels one that would stay in the queue, or among the problems of the status.
func (r *fileRun) cancelAbandonedSimulation(ctx context.Context, of repair.History) error {
	if earlier := of.Simulation; earlier != nil && earlier.State != replay.Done && !repair.IsAttended(*earlier) {
		return r.session.Cancel(ctx, earlier.ID)
	}
	return nil
}

// simulate returns an ended simulation of a scope.
func (p *listPass) simulate(ctx context.Context, of repair.History, scope replay.Scope) (replay.Replay, error) {
	session := p.session
	if err := p.run.cancelAbandonedSimulation(ctx, of); err != nil {
		return replay.Replay{}, err
	}
	request := replay.Request{ID: of.NextID, Handler: p.run.file.Name, Scope: scope}
	// Several partitions would all ask a provider at once, and their readings would get old while they wait to send.
	if p.keepsSequence() || len(p.run.file.Reads) > 0 {
		request.Partitions = 1
	}
	var queued replay.Replay
	err := session.Noted(ctx, func() (err error) {
		queued, err = session.Opened.Queue(ctx, request)
		return err
	})
	if err != nil {
		return queued, err
	}
	ended, err := session.Work(ctx, queued)
	if err == nil && ended.State != replay.Done && ended.State != replay.Partial {
		return ended, session.EndedEarly(ctx, ended)
	}
	return ended, err
}

// showAndJudge shows the plan, records that, and finds what stands between it and its approval.
func (p *listPass) showAndJudge(ctx context.Context) (err error) {
	facts := &p.facts
	// They are stored before a simulation exists that somebody could approve.
	p.findings = slices.Clone(p.tally.Findings)
	if err := p.storeFindings(ctx); err != nil {
		return err
	}
	if p.goesBy(p.past, p.list, p.tally.KeysWithWork) {
		p.simulation = *p.past.plans.Simulation
	} else {
		facts.departs, err = p.departs(ctx)
		if err != nil {
			return err
		}
		scope, _ := p.run.planner.ScopeOf(p.list)
		scope.Orders = p.tally.KeysWithWork
		p.simulation, err = p.simulate(ctx, p.past.plans, scope)
	}
	if err != nil {
		return err
	}
	if err := p.showPlan(ctx); err != nil {
		return err
	}
	if err := p.warnOfEarlierRows(ctx); err != nil {
		return err
	}
	if err := p.warnOfChecks(ctx); err != nil {
		return err
	}
	if err := p.doubtForgottenRuns(ctx); err != nil {
		return err
	}
	p.warnOfSlowQuery()
	p.warnOfLackingSecrets()
	p.warnOfDoubts()
	if err := p.warnOfUnfinishedTwins(ctx); err != nil {
		return err
	}
	err = db.InTx(ctx, p.session.Pool, func(tx pgx.Tx) error {
		if err := p.session.NoteShown(ctx, tx, p.simulation.ID, repair.CopyAge{}, p.run.planner.Functions); err != nil {
			return err
		}
		return p.run.planner.NoteFile(ctx, tx, p.simulation.ID)
	})
	if err != nil {
		return err
	}
	facts.isShown = true
	facts.isIncomplete = p.simulation.State != replay.Done
	facts.hasUnseenSteps = len(p.unseenSteps()) > 0
	facts.needsSecondPerson = p.session.NeedsSecondPerson(p.simulation)
	facts.hasColleaguesCanary = p.hasColleaguesCanary()
	facts.isOutOfSequence = p.list == rowstore.Rows && p.run.planner.IsOutOfSequence()
	facts.mayRepeat, err = p.nameRepeats(ctx)
	if err != nil {
		return err
	}
	p.showFindings()
	p.judgeFindings()
	return p.storeFindings(ctx)
}

// hasUnshownValues reports whether a reviewer has given new values to an event since the list was last shown.
func (p *listPass) hasUnshownValues() bool {
	shown := p.past.plans.Shown
	return shown != nil && p.run.planner.MendedAt(p.list).After(shown.CreatedAt)
}

// isAgreedWithRows reports whether the list has the groups of rows that were agreed to in this run.
func (p *listPass) isAgreedWithRows() bool {
	return p.list == rowstore.Groups && p.run.hasAgreedToRows && !p.hasUnshownValues()
}

// isAgreed reports whether somebody has agreed to the list's work in this run, under a plan that had it too.
func (p *listPass) isAgreed() bool {
	isOfRedo := p.list == rowstore.Rows && p.run.hasAgreedToRedo && !p.hasUnshownValues()
	return p.isAgreedWithRows() || isOfRedo
}

// mayThwartUndo reports whether the plan tells groups again whose undo may only have stopped before their rows.
func (p *listPass) mayThwartUndo() bool {
	return p.tally.Retold.Count > 0 && !p.run.wasAtRest && !p.isAgreedWithRows()
}

// departs reports whether a new plan goes beyond the one that was shown last, by its file or by its rows.
func (p *listPass) departs(ctx context.Context) (bool, error) {
	// The plan of a redo has announced that of its groups.
	if p.isAgreedWithRows() || p.run.hasAgreedToRedo || p.hasUnshownValues() {
		return p.hasUnshownValues(), nil
	}
	var newest *repair.History
	for _, list := range p.run.lists() {
		of, err := repair.Read(ctx, p.session.Pool, p.run.planner.NameOf(list))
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
	planned := p.list
	if planned == rowstore.Groups && !p.mayThwartUndo() {
		planned = rowstore.Rows
	}
	if !p.run.isCurrent(newest.Shown, *newest, p.run.planner.GrownAt(planned)) {
		return true, nil
	}
	shownKeys := newest.Shown.Scope.Orders
	return len(shownKeys) > 0 && p.run.chosenRows == nil, nil
}
