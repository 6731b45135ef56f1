package repairrun

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repairplan"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/text"
)

// prove compares the ledger with the plan, asks the query once more, and notes what is still open.
func (f *fileRepair) prove(ctx context.Context) error {
	if err := f.withdrawUnwanted(ctx); err != nil {
		return err
	}
	var tallies []*repairplan.Tally
	err := f.withProgress(func() (err error) {
		tallies, err = f.countAll(ctx)
		return err
	})
	if err != nil {
		return err
	}
	hasOutcomes := func(count *repairplan.StepCount) bool { return len(count.Outcomes) > 0 }
	if !f.Undo && !slices.ContainsFunc(f.report.Steps, hasOutcomes) && f.report.Survey.Unplanned.Count == 0 &&
		!slices.ContainsFunc(tallies, (*repairplan.Tally).IsOpen) && f.report.Survey.HeldGroups.Count == 0 {
		return f.refuseEmptyRepair()
	}
	if err := f.showResult(); err != nil {
		return err
	}
	for i, list := range f.lists() {
		if err := f.closeList(ctx, list, tallies[i]); err != nil {
			return err
		}
	}
	if err := f.closeUndoneApplies(ctx); err != nil {
		return err
	}
	f.nameObstacles()
	if err := f.nameOpenUndos(ctx); err != nil {
		return err
	}
	if f.report.Survey != nil {
		f.nameSurveyed(f.report.Survey)
	}
	return f.conclude(ctx, tallies)
}

// refuseEmptyRepair keeps a file that has never done anything from passing for a repair that is complete.
func (f *fileRepair) refuseEmptyRepair() error {
	f.need("no-effects", 0, "", text.Text{
		"The query finds no row that a step is meant for, so nothing is repaired. Try it in psql.",
		"A consulta não encontra nenhuma linha a que um passo se aplique, e nada é reparado. Teste-a no psql.",
	})
	return exit.Silent(exit.Usage)
}

// withdrawUnwanted sweeps for the steps that no apply takes: the followers of one that was discarded, and a resend for
// a row that is gone. A sweep sends whatever a reviewer has released, so there is none beside an undo.
func (f *fileRepair) withdrawUnwanted(ctx context.Context) error {
	released, err := f.planner.Released(ctx)
	maySweep := f.mayAct() && f.role.Sends && f.jobs() == 0 && !released.HasUndo
	if err != nil || !maySweep {
		return err
	}
	hasUnwanted := released.HasStep
	for _, list := range f.lists() {
		of, err := f.readHistories(ctx, list)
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
	engine, err := f.Engine(ctx)
	if err == nil {
		_, err = engine.Sweep(ctx)
	}
	return err
}

func (f *fileRepair) countAll(ctx context.Context) (tallies []*repairplan.Tally, err error) {
	if !f.Undo {
		f.report.Survey, err = f.planner.Survey(ctx, func(id string) bool {
			return slices.Contains(f.RightRows, id) || slices.Contains(f.RightRows, "all")
		})
		if err != nil {
			return nil, err
		}
	}
	for _, list := range f.lists() {
		of, err := f.readHistories(ctx, list)
		if err != nil {
			return nil, err
		}
		tally, err := f.planner.Count(ctx, list, repairplan.Counting{LeftOut: of.leftOut(), Survey: f.report.Survey})
		if err != nil {
			return nil, err
		}
		tallies = append(tallies, tally)
		f.report.Steps = append(f.report.Steps, tally.Steps...)
	}
	return tallies, nil
}

func (f *fileRepair) showResult() error {
	f.heading(text.Text{"Result", "Resultado"})
	var rows [][]any
	for _, count := range f.report.Steps {
		outcomes := f.outcomes(count.Outcomes)
		if outcomes == "" {
			outcomes = text.None
		}
		rows = append(rows, []any{f.titleOf(count.Step), outcomes, f.sums(count.Done)})
	}
	err := f.out.Table([]text.Text{labelStep, {"outcome", "resultado"}, {"sums of what is done", "somas do que foi feito"}}, rows)
	if survey := f.report.Survey; survey != nil && survey.StillFound > 0 {
		f.out.Line(text.Text{
			"The query still finds %s repaired {row|rows}, with the planned values. {It is|They are} not repaired again.",
			"A consulta ainda encontra %s {linha reparada|linhas reparadas}, com os valores planejados. Isso não se repete.",
		}, survey.StillFound)
	}
	if survey := f.report.Survey; survey != nil && survey.Accepted.Count > 0 {
		f.out.Line(text.Text{"Recorded as right: %s.", "Registrado como certo: %s."},
			sheet.SomeKeys(survey.Accepted.First, survey.Accepted.Count))
	}
	f.out.Line(text.Text{"Who got what: %s", "Quem recebeu o quê: %s"}, f.command("--export", "csv"))
	return err
}

// closeList notes what a list still needs. If that is nothing, it cancels the applies that others have overtaken, which
// would otherwise stay among the problems of the status.
func (f *fileRepair) closeList(ctx context.Context, list repairplan.List, tally *repairplan.Tally) error {
	f.nameUndecided(tally.Refused, tally.Uncertain)
	f.needKeys("overtaken-rows", tally.Overtaken, "", text.Text{
		"The query no longer finds %s of those rows as {it was|they were} planned: %s. So a resend would not leave. If " +
			"the step has not happened, discard it.",
		"A consulta não encontra mais %s dessas linhas como {foi planejada|foram planejadas}: %s. Por isso um reenvio " +
			"não sairia. Se o passo não aconteceu, descarte-o.",
	})
	f.needKeys("left-rows", tally.Left, "", text.Text{
		"%s {row was|rows were} gone or had other values at {its|their} turn, and {was|were} left alone: %s. Run this " +
			"command again for a plan of what the query finds now.",
		"%s {linha tinha sumido ou mudado|linhas tinham sumido ou mudado} quando chegou a vez, e {ficou|ficaram} de fora: %s. " +
			"Repita este comando para um plano do que a consulta encontra agora.",
	})
	f.needKeys("unfinished", tally.Unsent, "", text.Text{
		"Steps are still to be sent for %s: %s. Once the cause is gone, run this command again.",
		"Ainda há passos a enviar para %s: %s. Quando a causa acabar, repita este comando.",
	})
	f.needKeys("left-out", tally.LeftOut, "reprise review discard --owed --all --reason excluido --note TEXT", text.Text{
		"An approval has left out steps of %s: %s. If they need nothing, say so.",
		"Uma aprovação deixou de fora passos de %s: %s. Se não precisam de nada, informe isso.",
	})
	scope, isEmpty := f.planner.ScopeOf(list)
	of, err := f.readHistories(ctx, list)
	if err != nil || isEmpty {
		return err
	}
	if err := f.nameOtherStatements(ctx, list, scope, of); err != nil || tally.IsOpen() {
		return err
	}
	if err := f.cancelOvertaken(ctx, of); err != nil {
		return err
	}
	var owed repair.Keys
	err = db.LongTx(ctx, f.Pool, func(tx pgx.Tx) (err error) {
		owed, err = repair.Owed(ctx, tx, replay.Replay{Handler: f.file.Name, Scope: scope})
		return err
	})
	f.needKeys("owed", owed, "reprise effects --outcome owed", text.Text{
		`%s approved {step was|steps were} never sent, and no plan has {it|them} any more: %s. Put that back into the file, ` +
			`or give it up with "reprise review discard --owed".`,
		`%s {passo aprovado nunca foi enviado|passos aprovados nunca foram enviados}, e nenhum plano {o|os} tem mais: %s. ` +
			`Devolva isso ao arquivo, ou desista com "reprise review discard --owed".`,
	})
	return err
}

// closeUndoneApplies cancels the applies of a repair whose last open steps were given up for the sake of its undo.
func (f *fileRepair) closeUndoneApplies(ctx context.Context) error {
	if !f.Undo {
		return nil
	}
	of, err := f.readHistories(ctx, repairplan.Rows)
	if err != nil || len(of.unfinished()) == 0 {
		return err
	}
	tally, err := f.planner.Count(ctx, repairplan.Rows, repairplan.Counting{LeftOut: of.leftOut()})
	if err != nil || tally.IsOpen() {
		return err
	}
	return f.cancelOvertaken(ctx, of)
}

func (f *fileRepair) cancelOvertaken(ctx context.Context, of histories) error {
	if !f.mayAct() {
		return nil
	}
	for _, apply := range of.unfinished() {
		if apply.State != replay.Partial && apply.State != replay.Failed {
			continue
		}
		if err := f.cancel(ctx, apply.ID); err != nil {
			return err
		}
	}
	return nil
}

func (f *fileRepair) nameOtherStatements(
	ctx context.Context, list repairplan.List, scope replay.Scope, of histories,
) error {
	byText, err := f.Opened.Restated(ctx, f.file.Name, scope)
	if err != nil {
		return err
	}
	f.facts = repair.Facts{SaysYes: f.Yes, IsAsked: f.Attended()}
	byName := map[string]repair.History{f.planner.NameOf(list): of.plans, f.nameOfCanary(list): of.canaries}
	for name, history := range byName {
		f.name = name
		f.history = history
		isOfOther := func(restated replay.Restated) bool {
			hasApply := func(entry repair.Entry) bool { return entry.Apply == restated.Apply }
			return !slices.ContainsFunc(history.Record, hasApply)
		}
		if err := f.nameRestated(ctx, slices.DeleteFunc(slices.Clone(byText), isOfOther)); err != nil {
			return err
		}
	}
	return nil
}

func (f *fileRepair) nameUndecided(refused, uncertain repair.Keys) {
	if refused.Count > 0 {
		f.needKeys("refused", refused, "reprise review resend "+console.ShellWord(refused.First[0])+" --note TEXT", text.Text{
			`%s {step was|steps were} refused: %s. Mend the cause and resend, or give up with "reprise review ` +
				`discard", which gives up the later steps of that row too. No resend leaves for a row that is gone or undone. ` +
				`Then run this command again.`,
			`%s {passo foi recusado|passos foram recusados}: %s. Corrija a causa e reenvie, ou desista com "reprise review ` +
				`discard", que desiste também dos passos seguintes da linha. Nenhum reenvio sai para uma linha que sumiu ou foi ` +
				`desfeita. Depois repita este comando.`,
		})
	}
	f.needKeys("uncertain", uncertain, "reprise review list", text.Text{
		`%s {step|steps} may have been sent: %s. Ask the provider, decide with "reprise review decide", and run this command again.`,
		`%s {passo pode ter sido enviado|passos podem ter sido enviados}: %s. Pergunte ao provedor, decida com "reprise ` +
			`review decide", e repita este comando.`,
	})
}

func (f *fileRepair) nameLackingReceipts(keys repair.Keys) {
	f.needKeys("lacking-receipt", keys, "reprise review decide KEY confirm --receipt ID --note TEXT", text.Text{
		"A later step needs the receipt or answer of %s {step|steps}, which the ledger lacks: %s. Record it, and run this command again.",
		"Um passo seguinte precisa do recibo ou da resposta de %s {passo|passos}, que o ledger não tem: %s. Registre, e repita este comando.",
	})
}

func (f *fileRepair) nameObstacles() {
	f.nameLackingReceipts(f.obstacles.LackingReceipts)
	next := "reprise status"
	if key := f.obstacles.UnsentStep; key != "" {
		next = "reprise review decide " + console.ShellWord(key) + " discard --note TEXT"
	}
	f.needKeys("unended-rows", f.obstacles.Unended, next, text.Text{
		"%s cannot be undone while a step is still open for {it|them}: %s. Decide about the uncertain and refused steps, " +
			"give up those that are unsent, and run this command again.",
		"%s não {pode ser desfeito|podem ser desfeitos} enquanto há um passo em aberto: %s. Decida sobre os passos " +
			"incertos e recusados, desista dos não enviados, e repita este comando.",
	})
}

// nameOpenUndos keeps a repair from being complete beside an undo that has stopped half-way.
func (f *fileRepair) nameOpenUndos(ctx context.Context) error {
	for _, list := range []repairplan.List{repairplan.UndoOfGroups, repairplan.UndoOfRows} {
		if _, isEmpty := f.planner.ScopeOf(list); isEmpty || f.Undo {
			continue
		}
		tally, err := f.planner.Count(ctx, list, repairplan.Counting{})
		if err != nil {
			return err
		}
		f.nameUndecided(tally.Refused, tally.Uncertain)
		next := f.command("--undo")
		if !f.undoesGroups() {
			next += " --order ID"
		}
		f.needKeys("unfinished-undo", tally.HalfDone, next, text.Text{
			"The undo of %s has begun, and is not finished: %s.", "O undo de %s começou, e não terminou: %s.",
		})
	}
	return nil
}

func (f *fileRepair) nameSurveyed(survey *repairplan.Survey) {
	isRight := f.command("--is-right", "ID")
	f.needKeys("new-rows", survey.Unplanned, "", text.Text{
		"The query finds %s {row|rows} that the plan lacks: %s. Run this command again for {its|their} plan.",
		"A consulta encontra %s {linha|linhas} que o plano não tem: %s. Repita este comando para um novo plano.",
	})
	f.needKeys("other-values", survey.OtherValues, isRight, text.Text{
		`The query finds %s repaired {row|rows} again, with other values: %s. No row is repaired twice. Take {it|them} back ` +
			`with --undo --order ID, or say that {it is|they are} right; "all" says so of every one.`,
		`A consulta encontra de novo %s {linha reparada|linhas reparadas}, com outros valores: %s. Nenhuma linha é reparada ` +
			`duas vezes. Desfaça com --undo --order ID, ou diga que está certo; "all" vale para todas.`,
	})
	f.needKeys("partly-undone", survey.PartlyUndone, isRight, text.Text{
		"%s {row is|rows are} undone only in part, so that {it is|they are} not repaired again: %s. " +
			"Undo the other steps too, or repair the undone ones with a new file. Or say that this is right.",
		"%s {linha tem|linhas têm} só uma parte desfeita, o que impede um novo reparo: %s. Desfaça também " +
			"os outros passos, ou repare os desfeitos com um arquivo novo. Ou diga que está certo assim.",
	})
	f.needKeys("late-rows", survey.Late, isRight, text.Text{
		"%s {row has|rows have} joined a group that was told before, and no group is told twice: %s. Tell {it|them} by " +
			"hand if need be, then say that this is right.",
		"%s {linha entrou|linhas entraram} em um grupo que já foi avisado, e nenhum grupo é avisado duas vezes: %s. Avise à " +
			"mão se preciso, e depois diga que está certo.",
	})
	f.nameLackingReceipts(survey.LackingReceipts)
	f.needKeys("held-groups", survey.HeldGroups, "", text.Text{
		"%s {group waits|groups wait} until all {its|their} rows have ended: %s.",
		"%s {grupo espera|grupos esperam} até que todas as linhas terminem: %s.",
	})
	if !f.hasNeed("unfinished") {
		f.needKeys("unfinished", survey.UntoldGroups, "", text.Text{
			"%s {group is|groups are} still to be told: %s. Run this command again.",
			"%s {grupo ainda não foi avisado|grupos ainda não foram avisados}: %s. Repita este comando.",
		})
	}
}

func (f *fileRepair) conclude(ctx context.Context, tallies []*repairplan.Tally) error {
	f.report.Outcome = "nothing-to-do"
	if f.hasSent {
		f.report.Outcome = "done"
	}
	if len(f.RightRows) > 0 && f.report.Survey.Accepted.Count == 0 {
		f.Tell(bilingual.New("the proof names none of those rows, so nothing was recorded",
			"a prova não aponta nenhuma dessas linhas, por isso nada foi registrado"))
	}
	// The ledger has nothing open for such rows, so the status learns of them only here.
	if f.hasNeed("partly-undone") || f.hasNeed("other-values") || f.hasNeed("late-rows") {
		return f.planner.SetAtRest(ctx, false)
	}
	if len(f.report.Needs) > 0 {
		return nil
	}
	for _, tally := range tallies {
		if givenUp := tally.GivenUp; givenUp.Count > 0 && f.Undo {
			f.warn(text.Text{
				"a person has given up the undo of %s, so {its|their} steps stand in part or in whole: %s",
				"uma pessoa desistiu do undo de %s, e os passos permanecem, em parte ou no todo: %s",
			}, givenUp.Count, sheet.SomeKeys(givenUp.First, givenUp.Count))
		} else if givenUp.Count > 0 {
			f.warn(text.Text{"a person has given up steps of %s: %s", "uma pessoa desistiu de passos de %s: %s"},
				givenUp.Count, sheet.SomeKeys(givenUp.First, givenUp.Count))
		}
	}
	if f.Undo {
		f.out.Line(text.Text{
			"The undo is complete. Nothing in it needs a person.", "O undo está completo. Nada nele precisa de uma pessoa.",
		})
	} else {
		defer f.sayComplete(ctx) // The status must first know that this repair is at rest.
	}
	return f.planner.SetAtRest(ctx, !f.leavesRestOpen && !slices.ContainsFunc(tallies, (*repairplan.Tally).IsOpen))
}
