package runfile

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/counts"
	"reprise.dev/reprise/cmd/internal/repair/doubts"
	"reprise.dev/reprise/cmd/internal/repair/proof"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/cmd/internal/repair/show"
	"reprise.dev/reprise/schema/bilingual"
)

// listPass takes one list of a repair file from its plan to its end.
type listPass struct {
	*show.Plan
	run              *fileRun
	hasResumedCanary bool

	facts listFacts
	past  histories
	// canary is what has become of the open canary, if there is one.
	canary           counts.Canary
	hasShownCanary   bool
	canarySimulation record.Replay
	simulation       record.Replay
	findings         []slips.Finding
	agreements       []agreement
	// coveredKinds are those that the export of an earlier approval has covered for these rows.
	coveredKinds []string
	// hasSaidYes says that this pass has had its first yes, and hasPassedCanary that an earlier canary of the same file
	// has gone well.
	hasSaidYes, hasPassedCanary bool
	needsNoCanary               bool
	// isStillOpen says that some step of an undo of groups has not ended with this run.
	isStillOpen bool
}

func (r *fileRun) newPass(list rowstore.List) *listPass {
	session := r.session
	session.Canary = r.given.Canary
	facts := listFacts{
		saysYes: session.Yes, isAsked: session.IsAsked(),
		wantsCanary: session.Canary > 0, waivesCanary: session.Canary == 0,
		lacksSecret: r.lackingSecrets() != nil, awaitsRecovery: session.Role.AwaitsRecovery,
		needsAgreements: session.NeedsAgreements(),
	}
	shown := &show.Plan{Printer: r.show, Session: r.session, List: list, FollowsRows: r.hasAgreedToRows}
	return &listPass{Plan: shown, run: r, facts: facts}
}

// carryOut does what the table says, until the list has ended or an action stops the run.
func (p *listPass) carryOut(ctx context.Context) error {
	p.Session.Name = p.run.planner.NameOf(p.List)
	err := follow(ctx, func() action { return actionForList(p.facts) }, actions{
		stopAtOpenSeed:         p.stopAtOpenSeed,
		storePlan:              p.storeAndCount,
		stopAtLackingColumn:    p.stopAtLackingColumn,
		stopAtUnseenSteps:      p.stopAtUnseenSteps,
		stopAtOpenUndo:         p.stopAtOpenUndo,
		showPlan:               p.showAndJudge,
		stopAtRepeats:          func(context.Context) error { return p.Session.Exit() },
		stopAtSequence:         p.stopAtSequence,
		stopAtFailedRows:       p.stopAtFailedRows,
		stopAtRefusedHosts:     p.stopAtRefusedHosts,
		stopAtNewPlan:          p.stopAtNewPlan,
		stopForApprover:        p.stopForApprover,
		endAtPlan:              func(context.Context) error { return errOnlyShown },
		stopAtLackingSecret:    p.stopAtLackingSecrets,
		stopAtFaults:           p.stopAtFindings,
		stopAtDoubts:           p.stopAtFindings,
		askAboutDoubts:         p.askAboutDoubts,
		stopAtRestore:          p.Session.StopAtRestore,
		giveAgreement:          p.giveAgreement,
		awaitSecondYes:         p.awaitSecondYes,
		stopForSender:          p.stopForSender,
		stopAtBadCanary:        p.stopAtBadCanary,
		approveCanary:          p.approveCanary,
		sendRest:               p.sendRest,
		prepareCanary:          p.planCanary,
		askForCanary:           p.askAndPlanCanary,
		stopAtLeftCanary:       p.stopAtLeftCanary,
		stopForCanarysApprover: func(context.Context) error { return p.stopForOtherRole() },
		sendCanary:             func(ctx context.Context) error { return p.watchCanary(ctx, p.canarySimulation) },
		sendAll:                p.sendAll,
	})
	if err != nil {
		return err
	}
	if !p.facts.isSent {
		p.PrintGone()
	}
	if p.List != rowstore.UndoOfGroups {
		return nil
	}
	if err := p.count(ctx); err != nil {
		return err
	}
	p.isStillOpen = p.Tally.IsOpen() || p.Obstacles.Unended.Count+p.Obstacles.LackingReceipts.Count > 0
	return nil
}

func (p *listPass) storeAndCount(ctx context.Context) (err error) {
	matchExport := func(ctx context.Context) error { return p.run.matchExport(ctx, p.List) }
	recallAnswers := func(ctx context.Context) (err error) {
		p.coveredKinds, err = p.run.recallAnswers(ctx, p.List)
		return err
	}
	for _, step := range []func(context.Context) error{p.readPast, p.storePlan, recallAnswers, matchExport, p.count} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	facts := &p.facts
	facts.isCounted = true
	facts.hasWork = p.Tally.Work > 0
	facts.lacksColumn = p.Tally.Outdated.Count > 0
	facts.lacksExport = slices.ContainsFunc(p.unseenSteps(), p.lacksExport)
	facts.exceedsCanary = p.Tally.Work > p.Session.Canary
	facts.wantsCanary = facts.wantsCanary && !p.needsNoCanary
	if facts.hasWork {
		facts.mayLackSeed, err = p.Session.MayLackSeed(ctx)
	}
	if err == nil && facts.hasWork && p.List == rowstore.Rows {
		facts.awaitsUndo, err = counts.MayHideOpenUndo(ctx, p.run.planner)
	}
	return err
}

func (p *listPass) readPast(ctx context.Context) (err error) {
	p.past, err = p.run.readHistories(ctx, p.List)
	p.HasPredecessor = len(p.past.plans.Record) > 0
	if shown := p.past.plans.Simulation; err == nil && shown != nil {
		p.past.agreements, err = p.run.readAgreements(ctx, shown.ID)
	}
	last := p.past.canaries.Last
	if err != nil || last == nil {
		return err
	}
	canary, err := counts.JudgeCanary(ctx, p.run.planner, p.List, last.Scope.Orders)
	isGood := canary.IsGood && p.run.hasSameFile(p.past.canaries, *last)
	if p.past.openCanary() == nil {
		p.hasPassedCanary = isGood && !p.Session.HasFourEyes()
		// What is left may all be of failing tenants, which a further canary would hold against the mended ones.
		p.needsNoCanary = p.hasPassedCanary && canary.HasTenants
		return err
	}
	p.canary = canary
	p.facts.hasBadCanary = canary.NeedsPerson
	p.facts.hasGoodCanary = isGood
	return err
}

// storePlan brings the list's events up to date. The stored rows may be kept, if the run takes the plan that was shown.
// Groups and undos follow from the ledger, so they are always planned anew.
func (p *listPass) storePlan(ctx context.Context) error {
	return p.run.show.WithProgress(func() (err error) {
		var changes rowstore.Changes
		switch p.List {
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
			p.run.show.Report.Changes = &changes
			if err == nil && changes.Found > 0 && len(p.run.file.Reads) > 0 {
				err = p.run.checkStatements(ctx)
			}
			if err == nil && changes.Withdrawn != nil { // A canary may have waited for those refusals.
				err = p.readPast(ctx)
			}
		case rowstore.Groups:
			changes, err = proof.PlanGroups(ctx, p.run.planner)
		default:
			changes, p.Obstacles, err = p.run.planner.PlanUndo(ctx, p.List, p.run.chosenRows)
			p.run.undo.Obstacles = p.Obstacles
			p.run.undo.ErasedSteps = append(p.run.undo.ErasedSteps, p.Obstacles.Erased)
		}
		p.Changes = &changes
		return err
	})
}

func (p *listPass) count(ctx context.Context) error {
	return p.run.show.WithProgress(func() error {
		only, err := p.run.selectionOf(ctx, p.List)
		if err != nil {
			return err
		}
		p.Tally, err = counts.Count(ctx, p.run.planner, p.List,
			counts.Counting{LeftOut: p.past.leftOut(), Canary: p.run.canaryRows(), Only: only, IsOfPlan: true})
		if err != nil || only != nil {
			return err
		}
		return p.Tally.StoreRequestSums(ctx, p.run.planner, true)
	})
}

// canaryRows returns the size of the canary for a count. It is at most 1000, because the count keeps the candidates in
// memory.
func (r *fileRun) canaryRows() int { return int(min(r.session.Canary, 1000)) }

// cancelAbandonedSimulation cancels a history's simulation if that is not done and no process works on it. It would
// otherwise stay in the queue, or among the problems of the status.
func (r *fileRun) cancelAbandonedSimulation(ctx context.Context, of repair.History) error {
	if earlier := of.Simulation; earlier != nil && earlier.State != record.Done && !repair.IsAttended(*earlier) {
		return r.session.Cancel(ctx, earlier.ID)
	}
	return nil
}

// simulate returns an ended simulation of a scope.
func (p *listPass) simulate(ctx context.Context, of repair.History, scope record.Scope) (record.Replay, error) {
	session := p.Session
	if err := p.run.cancelAbandonedSimulation(ctx, of); err != nil {
		return record.Replay{}, err
	}
	request := record.Request{ID: of.NextID, Handler: p.run.file.Name, Scope: scope}
	// Several partitions would all ask a provider at once, and their readings would get old while they wait to send.
	// Rows that may change each other must not be written by several processes at once either.
	if p.KeepsSequence() || len(p.run.file.Reads) > 0 || p.run.file.OwnWrites().ReachesOthers {
		request.Partitions = 1
	}
	var queued record.Replay
	err := session.Noted(ctx, func() (err error) {
		queued, err = session.Opened.Queue(ctx, request)
		return err
	})
	if err != nil {
		return queued, err
	}
	ended, err := session.Work(ctx, queued)
	if err == nil && ended.State != record.Done && ended.State != record.Partial {
		return ended, session.EndedEarly(ctx, ended)
	}
	return ended, err
}

// showAndJudge shows the plan, records that, and finds what stands between it and its approval.
func (p *listPass) showAndJudge(ctx context.Context) (err error) {
	facts := &p.facts
	// The findings are stored first, before a simulation exists that somebody could approve.
	p.findings = slices.Clone(p.Tally.Findings)
	if err := p.storeFindings(ctx); err != nil {
		return err
	}
	if p.goesBy(p.past, p.List, p.Tally.KeysWithWork) {
		p.simulation = *p.past.plans.Simulation
	} else {
		facts.departs, err = p.departs(ctx)
		if err != nil {
			return err
		}
		scope, _ := p.run.planner.ScopeOf(p.List)
		scope.Orders = p.Tally.KeysWithWork
		p.simulation, err = p.simulate(ctx, p.past.plans, scope)
	}
	if err != nil {
		return err
	}
	p.ID = p.simulation.ID
	if err := p.weighEarlierYes(ctx); err != nil {
		return err
	}
	if err := p.showPlan(ctx); err != nil {
		return err
	}
	p.PrintReadingCosts()
	p.warnOfLackingSecrets()
	p.warnOfEarlierRedo()
	repeats, err := p.run.planner.FindRepeats(ctx, p.simulation.ID)
	if err != nil {
		return err
	}
	detecting := doubts.Detector{
		Plan: p.Plan, MayThwartUndo: p.mayThwartUndo(), IsCoveredByExport: p.isCoveredByExport, Repeats: repeats,
		CatchUp: p.run.catchUpWithHandlers,
	}
	found, err := detecting.OfPlan(ctx)
	if err != nil {
		return err
	}
	p.findings = append(p.findings, found...)
	err = db.InTx(ctx, p.Session.Pool, func(tx pgx.Tx) error {
		if err := p.Session.NoteShown(ctx, tx, p.simulation.ID, repair.CopyAge{}, p.run.planner.Functions); err != nil {
			return err
		}
		return p.run.planner.NoteFile(ctx, tx, p.simulation.ID)
	})
	if err != nil {
		return err
	}
	facts.isShown = true
	facts.refusesAll = slices.ContainsFunc(p.Tally.Steps, (*counts.StepCount).RefusesAll)
	facts.isIncomplete = p.simulation.State != record.Done
	facts.hasUnseenSteps = len(p.unseenSteps()) > 0
	facts.needsSecondPerson = p.Session.NeedsSecondPerson(p.simulation)
	facts.hasColleaguesCanary = p.hasColleaguesCanary()
	facts.isOutOfSequence = p.List == rowstore.Rows && p.run.planner.IsOutOfSequence()
	facts.mayRepeat = p.nameRepeats(repeats)
	p.showAgreements()
	p.showFindings()
	p.judgeFindings()
	return p.storeFindings(ctx)
}

// showPlan prints the plan, unless a person has just agreed to the same work under another plan.
func (p *listPass) showPlan(ctx context.Context) error {
	session := p.Session
	p.run.show.Report.Planned = p.Tally.Steps
	differing := p.simulation.Summary.AllEffects().Differs
	hasNoNewExport := len(session.Sent) == 0 || p.isAgreedInEarlierRound()
	isAsShown := hasNoNewExport && p.simulation.State == record.Done && differing == 0
	isRedone := p.run.hasAgreedToRedo && p.isAgreed() && p.List == rowstore.Rows
	if p.isAgreed() && isAsShown && (isRedone || (!session.Verbose && !session.JSON)) {
		return nil
	}
	if err := p.PrintWork(ctx); err != nil {
		return err
	}
	if differing > 0 {
		session.Warn(bilingual.Text{
			"%s {step was|steps were} done with other values than this plan has, and {is|are} not done again",
			"%s {passo foi feito|passos foram feitos} com outros valores que os deste plano, e não se {repete|repetem}",
		}, differing)
	}
	return p.run.show.NameFailedRows(ctx, p.simulation)
}
