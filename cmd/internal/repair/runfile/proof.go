package runfile

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/account"
	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/slips"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/counts"
	"reprise.dev/reprise/cmd/internal/repair/proof"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/text"
)

// prove compares the ledger with the plan, asks the query once more, notes what is still open, and stores the account.
func (r *fileRun) prove(ctx context.Context) error {
	if err := r.withdrawUnwanted(ctx); err != nil {
		return err
	}
	if err := r.cancelKilledPlans(ctx); err != nil {
		return err
	}
	var tallies []*counts.Tally
	var rows map[account.Standing]int64
	count := func() (err error) {
		tallies, rows, err = r.countAll(ctx)
		return err
	}
	err := r.withProgress(func() error {
		if r.options.Undo {
			return count() // An undo needs no read.
		}
		return r.planner.WhileAsking(ctx, nil, count)
	})
	if err != nil {
		return err
	}
	if r.isEmpty(rows) {
		// An apply whose rows are all gone must not stay in the status either.
		if err := r.closeList(ctx, rowstore.Rows, tallies[0]); err != nil {
			return err
		}
		return r.refuseEmptyRepair(ctx)
	}
	if err := r.showResult(); err != nil {
		return err
	}
	for i, list := range r.lists() {
		if err := r.closeList(ctx, list, tallies[i]); err != nil {
			return err
		}
	}
	if err := r.closeUndoneApplies(ctx); err != nil {
		return err
	}
	r.nameObstacles()
	if err := r.nameOpenUndos(ctx); err != nil {
		return err
	}
	if survey := r.report.Survey; survey != nil {
		if err := r.nameOtherStatements(ctx, survey.Restated); err != nil {
			return err
		}
		r.nameSurveyed(survey)
	}
	return r.conclude(ctx, tallies, rows)
}

// isEmpty reports whether the repair has never done anything, and has nothing to do.
func (r *fileRun) isEmpty(rows map[account.Standing]int64) bool {
	hasOutcomes := func(count *counts.StepCount) bool { return len(count.Outcomes) > 0 }
	if r.options.Undo || slices.ContainsFunc(r.report.Steps, hasOutcomes) || r.report.Survey.HeldGroups.Count > 0 {
		return false
	}
	for standing := range rows {
		if standing != account.Skipped && standing != account.LeftAlone {
			return false
		}
	}
	return true
}

// refuseEmptyRepair keeps a file that has never done anything from passing for a repair that is complete.
// It comes to rest, though. If an apply has found all its rows gone, nothing else could take it out of the status.
func (r *fileRun) refuseEmptyRepair(ctx context.Context) error {
	if err := r.planner.SetAtRest(ctx, true); err != nil {
		return err
	}
	if reads := r.report.Survey.Reads; len(reads.Skipped) > 0 {
		r.showSkipped(reads)
		if unseen := r.handler.Asker.UnseenMembers(); len(unseen) > 0 {
			r.session.ShowFinding(slips.Finding{Name: slips.AnswerMember, Example: strings.Join(unseen, ", ")})
		}
		r.session.Need("no-effects", 0, "", text.Text{
			"The reads leave no row that a step is meant for, so nothing is repaired. If you expected some, check columns.",
			"As leituras não deixam nenhuma linha a que um passo se aplique, e nada é reparado. Se esperava alguma, confira columns.",
		})
		return exit.Silent(exit.Usage)
	}
	r.session.Need("no-effects", 0, "", text.Text{
		"The query finds no row that a step is meant for, so nothing is repaired. Try it in psql.",
		"A consulta não encontra nenhuma linha a que um passo se aplique, e nada é reparado. Teste-a no psql.",
	})
	return exit.Silent(exit.Usage)
}

// withdrawUnwanted sweeps for the steps that no apply takes: the followers of one that was discarded, and a resend for
// a row that is gone. A sweep sends whatever a reviewer has released, so there is none beside an undo or a redo.
func (r *fileRun) withdrawUnwanted(ctx context.Context) error {
	session := r.session
	released, err := r.planner.Released(ctx)
	maySweep := session.MayAct() && session.Role.Sends && r.options.jobs() == 0 && !released.HasUndo
	if err != nil || !maySweep || r.lackingSecrets() != nil {
		return err
	}
	hasUnwanted := released.HasStep
	for _, list := range r.lists() {
		of, err := r.readHistories(ctx, list)
		if err != nil {
			return err
		}
		waits := func(apply replay.Replay) bool {
			return apply.Summary != nil && apply.Summary.AllEffects().Waiting > 0
		}
		hasUnwanted = hasUnwanted || slices.ContainsFunc(of.unfinished(), waits)
	}
	if !hasUnwanted {
		return nil
	}
	engine, err := session.Engine(ctx)
	if err == nil {
		_, err = engine.Sweep(ctx)
	}
	return err
}

// countRows surveys the rows, and stores the line of each.
func (r *fileRun) countRows(ctx context.Context) (*proof.Survey, *counts.Tally, error) {
	isRight := map[string]bool{}
	for _, id := range r.options.RightRows {
		isRight[id] = true
	}
	survey, err := proof.NewSurvey(ctx, r.planner, func(id string) bool { return isRight[id] || isRight["all"] })
	if err != nil {
		return nil, nil, err
	}
	tally, err := r.countList(ctx, rowstore.Rows, survey)
	return survey, tally, err
}

func (r *fileRun) countList(ctx context.Context, list rowstore.List, survey *proof.Survey) (
	*counts.Tally, error,
) {
	of, err := r.readHistories(ctx, list)
	if err != nil {
		return nil, err
	}
	counting := counts.Counting{LeftOut: of.leftOut()}
	if survey != nil {
		counting.Survey = survey
	}
	return counts.Count(ctx, r.planner, list, counting)
}

// countAll returns a tally for each list of the run, and the rows of the account.
func (r *fileRun) countAll(ctx context.Context) ([]*counts.Tally, map[account.Standing]int64, error) {
	survey, ofRows, err := r.countRows(ctx)
	var rows map[account.Standing]int64
	switch {
	case err == nil:
		rows = survey.CountRows()
	case r.options.Undo && errors.Is(err, replay.ErrUsage):
		// An undo needs no query, and may be the very answer to one that has gone wrong.
		r.session.Warn(text.Text{"the account was not renewed: %s", "a conta não foi renovada: %s"}, err)
	default:
		return nil, nil, err
	}
	if !r.options.Undo {
		r.report.Survey = survey
	}
	var tallies []*counts.Tally
	for _, list := range r.lists() {
		tally := ofRows
		if list != rowstore.Rows {
			tally, err = r.countList(ctx, list, r.report.Survey)
			if err != nil {
				return nil, nil, err
			}
		}
		tallies = append(tallies, tally)
		r.report.Steps = append(r.report.Steps, tally.Steps...)
	}
	if r.options.Undo && survey != nil {
		err = r.noteRestated(ctx, survey.Restated)
		return tallies, rows, err
	}
	return tallies, rows, nil
}

// closeList notes what a list still needs. If that is nothing, it cancels the applies that others have overtaken, which
// would otherwise stay among the problems of the status.
func (r *fileRun) closeList(ctx context.Context, list rowstore.List, tally *counts.Tally) error {
	r.nameOpenSteps(tally)
	if err := r.showTodaysReadings(ctx, tally.Uncertain.All); err != nil {
		return err
	}
	scope, isEmpty := r.planner.ScopeOf(list)
	if isEmpty || tally.IsOpen() {
		return nil
	}
	if err := r.cancelOvertaken(ctx, list); err != nil {
		return err
	}
	var owed repair.Keys
	err := db.LongTx(ctx, r.session.Pool, func(tx pgx.Tx) (err error) {
		owed, err = repair.Owed(ctx, tx, replay.Replay{Handler: r.file.Name, Scope: scope})
		return err
	})
	r.session.NeedKeys("owed", owed, "reprise effects --outcome owed", text.Text{
		`%s approved {step was|steps were} never sent, and no plan has {it|them} any more: %s. Put that back into the file, ` +
			`or give it up with "reprise review discard --owed".`,
		`%s {passo aprovado nunca foi enviado|passos aprovados nunca foram enviados}, e nenhum plano {o|os} tem mais: %s. ` +
			`Devolva isso ao arquivo, ou desista com "reprise review discard --owed".`,
	})
	return err
}

// closeUndoneApplies cancels the applies of a repair whose last open steps were given up for the sake of its undo.
func (r *fileRun) closeUndoneApplies(ctx context.Context) error {
	if !r.options.Undo {
		return nil
	}
	of, err := r.readHistories(ctx, rowstore.Rows)
	if err != nil || len(of.unfinished()) == 0 {
		return err
	}
	tally, err := counts.Count(ctx, r.planner, rowstore.Rows, counts.Counting{LeftOut: of.leftOut()})
	if err != nil || tally.IsOpen() {
		return err
	}
	return r.cancelOvertaken(ctx, rowstore.Rows)
}

// cancelOvertaken reads the history again after each cancel, because an apply that the cancelled one had made up for is
// unfinished once more.
func (r *fileRun) cancelOvertaken(ctx context.Context, list rowstore.List) error {
	hasEnded := func(apply replay.Replay) bool { return apply.State == replay.Partial || apply.State == replay.Failed }
	for r.session.MayAct() {
		of, err := r.readHistories(ctx, list)
		if err != nil {
			return err
		}
		overtaken := slices.Concat(of.unfinished(), of.canaries.Held, of.plans.Held)
		at := slices.IndexFunc(overtaken, hasEnded)
		if at < 0 {
			// No later plan replaces the simulation of a canary that has failed, if the rest was sent without a canary.
			return r.cancelAbandonedSimulation(ctx, of.canaries)
		}
		if err := r.session.Cancel(ctx, overtaken[at].ID); err != nil {
			return err
		}
	}
	return nil
}

// cancelKilledPlans cancels the simulations that have stopped half-way. If their list has no work left, no later plan
// replaces them, and they would stay in the status for good.
func (r *fileRun) cancelKilledPlans(ctx context.Context) error {
	for _, list := range rowstore.Lists {
		if _, isEmpty := r.planner.ScopeOf(list); isEmpty || !r.session.MayAct() {
			continue
		}
		of, err := r.readHistories(ctx, list)
		if err != nil {
			return err
		}
		for _, history := range []repair.History{of.plans, of.canaries} {
			if history.Simulation == nil || history.Simulation.FinishedAt != nil {
				continue
			}
			if err := r.cancelAbandonedSimulation(ctx, history); err != nil {
				return err
			}
		}
	}
	return nil
}

// storeAccount stores some rows together with what the run has left to a person.
func (r *fileRun) storeAccount(ctx context.Context, stored account.Account) error {
	for _, need := range r.session.Report.Needs {
		if !slices.Contains(stored.Needs, need.Kind) {
			stored.Needs = append(stored.Needs, need.Kind)
		}
	}
	r.report.Account = &stored
	return r.planner.StoreAccount(ctx, stored)
}

// storeAccountAtStop keeps the account true for a repair that has begun, and whose run ends before its proof.
func (r *fileRun) storeAccountAtStop(ctx context.Context) error {
	isAtRest, err := r.planner.IsAtRest(ctx)
	if err != nil || isAtRest {
		return err
	}
	return r.withProgress(func() error {
		survey, _, err := r.countRows(ctx)
		if errors.Is(err, replay.ErrUsage) {
			return nil // The run has its own reason to stop, and the next one meets this fault of the query.
		}
		if err != nil {
			return err
		}
		// Only a proof looks at all that may be open, so no other account may be complete.
		return r.storeAccount(ctx, account.Account{Rows: survey.CountRows(), Needs: []string{"proof"}})
	})
}

// countNamedBesideUndo leaves out the rows that are undone in part, because the plan of their undo has announced that.
func countNamedBesideUndo(rows map[account.Standing]int64) (named int64) {
	for standing, count := range rows {
		if standing.IsNamed() && standing != account.PartlyUndone {
			named += count
		}
	}
	return named
}

// conclude ends the run by what its account says.
func (r *fileRun) conclude(ctx context.Context, tallies []*counts.Tally, rows map[account.Standing]int64) error {
	session := r.session
	session.Report.Outcome = "nothing-to-do"
	if r.hasSent {
		session.Report.Outcome = "done"
	}
	if len(r.options.RightRows) > 0 && r.report.Survey.Accepted.Count == 0 {
		session.Tell(bilingual.New("the proof names none of those rows, so nothing was recorded",
			"a prova não aponta nenhuma dessas linhas, por isso nada foi registrado"))
	}
	// An undo of some rows says nothing of the others.
	areOthersSettled := r.wasAtRest && countNamedBesideUndo(rows) == 0
	isTakenBack := r.options.Undo && (!r.choice.IsGiven() || areOthersSettled)
	stored := account.Account{Rows: rows, IsTakenBack: isTakenBack}
	if !r.options.Undo && len(session.Report.Needs) == 0 && !stored.IsComplete() {
		session.Need("unfinished", 0, r.command("--export", "csv"), text.Text{
			"The account has rows that have not ended. The column \"account\" of the export says which.",
			"A conta tem linhas que não terminaram. A coluna \"account\" da exportação diz quais.",
		})
	}
	if r.options.Undo && !isTakenBack {
		stored.Needs = []string{"proof"}
	}
	err := r.storeAccount(ctx, stored)
	r.nameErasedSteps()
	if err != nil || len(session.Report.Needs) > 0 {
		return err
	}
	r.warnOfGivenUp(tallies)
	if r.options.Undo {
		session.Out.Line(text.Text{
			"The undo is complete. Nothing in it needs a person.", "O undo está completo. Nada nele precisa de uma pessoa.",
		})
		if named := countNamedBesideUndo(rows); named > 0 && !stored.IsComplete() {
			session.Out.Line(text.Text{
				"The repair itself still names %s {row|rows}: reprise status",
				"O reparo em si ainda aponta %s {linha|linhas}: reprise status",
			}, named)
		}
	} else {
		session.SayComplete(ctx)
	}
	return nil
}
