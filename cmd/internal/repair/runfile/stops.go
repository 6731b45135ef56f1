package runfile

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/repair/counts"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/needs"
	"reprise.dev/reprise/cmd/internal/repair/planner"
	"reprise.dev/reprise/cmd/internal/repair/proof"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/cmd/internal/repair/session"
	"reprise.dev/reprise/cmd/internal/repair/show"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

// nameRepeats notes the steps that may have happened under another name.
func (p *listPass) nameRepeats(repeats []planner.Repeat) (mayRepeat bool) {
	session := p.Session
	approval := p.run.show.WithFile("replay approve " + p.simulation.ID + " --accept " + record.AcceptStop)
	for _, repeat := range repeats {
		if !repeat.IsEqual {
			continue
		}
		mayRepeat = true
		session.Need(needs.EqualStep, repeat.Rows.Count, approval, bilingual.Text{
			"%s is equal to %s, which has run or may have for %s of the same ids: %s. Nothing was sent. If it is the same " +
				"repair, give it its former names. If it really has to happen again, approve the plan, and run this command again.",
			"%s é igual a %s, que foi ou pode ter sido executado para %s dos mesmos ids: %s. Nada foi enviado. Se é o mesmo " +
				"reparo, devolva-lhe os nomes anteriores. Se de fato precisa acontecer de novo, aprove o plano, e repita este comando.",
		}, repeat.Step, repeat.Earlier, repeat.Rows.Count, show.SomeKeys(repeat.Rows))
		need := &session.Report.Needs[len(session.Report.Needs)-1]
		need.Step = repeat.Step
		need.Earlier = repeat.Earlier
	}
	isNew := func(count *counts.StepCount) bool { return count.Work() > 0 && !p.run.planner.HasRun(count.Step) }
	former := p.run.planner.FormerSteps()
	mayBeRenamed := !p.run.options.Undo && len(former) > 0 && slices.ContainsFunc(p.Tally.Steps, isNew)
	if mayBeRenamed && !mayRepeat {
		session.Need(needs.RenamedStep, 0, approval, bilingual.Text{
			"The file no longer has %s, which has run, and has a new step. Nothing was sent. A renamed step would happen " +
				"again, so give it its former name. If it really is another, approve the plan, and run this command again.",
			"O arquivo não tem mais %s, que foi executado, e tem um passo novo. Nada foi enviado. Um passo renomeado " +
				"aconteceria de novo; devolva-lhe o nome. Se de fato é outro, aprove o plano, e repita este comando.",
		}, strings.Join(former, ", "))
	}
	return mayRepeat || mayBeRenamed || p.nameRenamedLeftOut(approval)
}

// nameRenamedLeftOut notes a step that an approval has left out, and that may be back under another name.
func (p *listPass) nameRenamedLeftOut(approval string) (mayBeRenamed bool) {
	isNew := func(count *counts.StepCount) bool {
		return count.Work() > 0 && !p.run.planner.HasRun(count.Step) && !p.past.wasApprovedWith(count.Kind)
	}
	var gone []string
	for _, kind := range p.past.leftOut().Kinds {
		if !slices.ContainsFunc(p.run.file.AllSteps(), func(step *file.Step) bool { return step.Kind == kind }) {
			gone = rowstore.WithText(gone, strings.TrimPrefix(kind, p.run.file.Name+"."))
		}
	}
	if gone == nil || p.run.options.Undo || !slices.ContainsFunc(p.Tally.Steps, isNew) {
		return false
	}
	p.Session.Need(needs.RenamedStep, 0, approval, bilingual.Text{
		"The file no longer has %s, which an approval has left out, and has a new step. Nothing was sent. If it is the " +
			"same step, give it its former name. If it is to be sent, approve the plan, and run this command again.",
		"O arquivo não tem mais %s, que uma aprovação deixou de fora, e tem um passo novo. Nada foi enviado. Se é o " +
			"mesmo passo, devolva-lhe o nome. Se ele deve ser enviado, aprove o plano, e repita este comando.",
	}, strings.Join(gone, ", "))
	return true
}

func (p *listPass) stopAtOpenSeed(context.Context) error {
	return p.Session.StopAtOpenSeed(p.run.commandForExport())
}

func (p *listPass) stopAtUnseenSteps(context.Context) error {
	for _, count := range p.unseenSteps() {
		if p.lacksExport(count) {
			p.Session.Need(needs.UnseenKind, count.Work(), "", bilingual.Text{
				"An earlier run had an export that may concern %s, and was not matched with all of these %s. Give it again " +
					"with --sent FILE, for which the step needs its log.",
				"Uma execução anterior tinha uma exportação que pode ser de %s, e não foi comparada com todos estes %s. " +
					"Informe-a de novo com --sent ARQUIVO, para o que o passo precisa do seu log.",
			}, count.Step.Name, count.Work())
			continue
		}
		p.Session.Need(needs.UnseenKind, count.Work(), "", bilingual.Text{
			"For %s, the ledger cannot tell which of these %s left before. Say --nothing-sent, or give the step a log and " +
				"the provider's export with --sent FILE.",
			"De %s, o ledger não sabe quais destes %s já saíram. Diga --nothing-sent, ou dê ao passo um log e informe a " +
				"exportação do provedor com --sent ARQUIVO.",
		}, count.Step.Name, count.Work())
	}
	return p.Session.Exit()
}

func (p *listPass) stopAtOpenUndo(ctx context.Context) error {
	undos, err := p.run.countUndos(ctx)
	if err := cmp.Or(err, p.run.showAllUndecided(ctx, undos)); err != nil {
		return err
	}
	p.run.show.Advise(needs.OfOpenUndos(undos))
	return p.Session.Stop(needs.OpenUndo, 0, "", bilingual.Text{
		"Nothing was sent, because the steps for other rows could take a row out of the query while its undo is open. " +
			"End that undo, and run this command again.",
		"Nada foi enviado, pois os passos de outras linhas poderiam tirar da consulta uma linha cujo undo está em aberto. " +
			"Encerre esse undo, e repita este comando.",
	})
}

func (p *listPass) stopAtSequence(context.Context) error {
	return p.Session.Stop(needs.OutOfSequence, 0, p.run.show.WithFile("replay approve "+p.simulation.ID+" --accept "+record.AcceptStop), bilingual.Text{
		"Rows leave in the sequence in which they were first planned, and the query now has them in another. Nothing was " +
			"sent. Narrow rows to those that have to go first, and widen it afterwards. If the sequence does not matter, " +
			"approve the plan, and run this command again.",
		"As linhas saem na ordem em que foram planejadas pela primeira vez, e a consulta agora as tem em outra. Nada foi " +
			"enviado. Restrinja rows às que precisam sair primeiro, e amplie depois. Se a ordem não importa, aprove o " +
			"plano, e repita este comando.",
	})
}

func (p *listPass) stopAtFailedRows(ctx context.Context) error {
	failed := session.FailedEvents(p.simulation)
	if failed == 0 {
		for _, reason := range p.simulation.Summary.Missing {
			p.Session.Out.Fact(session.LabelWarning, sheet.AsIs, reason)
		}
		if err := p.nameUndecided(ctx, nil); err != nil {
			return err
		}
	}
	if failed == 0 && len(p.simulation.Summary.Orphans) > 0 {
		return p.stopAtReplacedSteps()
	}
	return p.Session.Stop(needs.Simulation, failed, "reprise replay show "+p.simulation.ID, bilingual.Text{
		"Some steps cannot be sent, so nothing was. Mend what fails, or repair the rest on a terminal.",
		"Alguns passos não podem ser enviados, por isso nada foi. Corrija o que falha, ou repare o resto num terminal.",
	})
}

func (p *listPass) stopAtRefusedHosts(context.Context) error {
	return p.Session.Stop(needs.Simulation, 0, "", bilingual.Text{
		"Every row would be refused for its URL or its key, so nothing was sent. Mend the file, or those values.",
		"Todas as linhas seriam recusadas pela URL ou pela chave, por isso nada foi enviado. Corrija o arquivo, ou esses valores.",
	})
}

func (p *listPass) stopAtReplacedSteps() error {
	approval := p.ApprovalWithout(p.Tally.KeysOfReplaced, " --accept "+record.AcceptRepeat)
	return p.Session.Stop(needs.Simulation, 0, approval, bilingual.Text{
		"Some rows have had a step that the file no longer gives them, and would now get another. Nothing was sent. " +
			"Approve the plan, with --without-order for each row that it would pay twice, and run this command again.",
		"Algumas linhas tiveram um passo que o arquivo não lhes dá mais, e agora receberiam outro. Nada foi enviado. " +
			"Aprove o plano, com --without-order para cada linha que ele pagaria duas vezes, e repita este comando.",
	})
}

func (p *listPass) stopAtNewPlan(context.Context) error {
	return p.Session.Stop(needs.NewPlan, 0, "", bilingual.Text{
		"This plan is not the one that was shown last, so nothing of it was sent. If it is right, run the same command again.",
		"Este plano não é o último que foi mostrado, por isso nada dele foi enviado. Se estiver certo, repita o comando.",
	})
}

func (p *listPass) stopAtLackingColumn(context.Context) error {
	p.Session.NeedKeys(needs.LackingColumn, p.Tally.Outdated, "", bilingual.Text{
		"%s {row has|rows have} begun without a column that a step now needs, and {keeps|keep} the planned values: %s. " +
			"Nothing was sent. Give the column its former name, or put the new step into a repair of its own.",
		"%s {linha começou|linhas começaram} sem uma coluna de que um passo agora precisa, e {mantém|mantêm} os valores " +
			"planejados: %s. Nada foi enviado. Devolva à coluna o nome anterior, ou ponha o passo novo em um reparo próprio.",
	})
	return p.Session.Exit()
}

func (p *listPass) stopForApprover(ctx context.Context) (err error) {
	if p.facts.hasGoodCanary || p.facts.hasBadCanary {
		p.showEarlierCanary()
	}
	// This run names the canary's refused and uncertain steps itself. The second person's run may stop earlier for lack
	// of a secret, and would then never tell of them.
	if p.facts.hasBadCanary {
		err = p.nameUndecided(ctx, p.canary.Rows)
	}
	return cmp.Or(err, p.stopForOtherRole())
}

func (p *listPass) stopForOtherRole() error {
	return p.Session.Stop(needs.SecondPerson, 0, "", bilingual.Text{
		"This needs two people. Another role than %s runs the same command, and agrees to this plan. This run counts " +
			"as your own agreement. To withdraw that, remove your plan and its canary with reprise replay delete ID.",
		"Isto exige duas pessoas. Outro papel que não %s executa o mesmo comando, e aceita este plano. Esta execução " +
			"conta como o seu próprio aceite. Para retirá-lo, remova o seu plano e o canário dele com " +
			"reprise replay delete ID.",
	}, p.Session.Role.Name)
}

func (p *listPass) stopAtBadCanary(ctx context.Context) error {
	if err := p.nameUndecided(ctx, p.canary.Rows); err != nil {
		return err
	}
	return p.Session.Stop(needs.Canary, 0, "", bilingual.Text{
		"The canary did not go well, so the rest was not sent. Settle it and run this command again, or add " +
			"--canary 0 to send the rest anyway.",
		"O canário não foi bem, por isso o resto não foi enviado. Resolva isso e repita este comando, ou " +
			"acrescente --canary 0 para enviar o resto mesmo assim.",
	})
}

// stopAtLeftCanary ends a run because all rows that a canary could take have changed. It first reads the query anew, so
// that the next run does not take the same plan again.
func (p *listPass) stopAtLeftCanary(ctx context.Context) error {
	if _, err := p.run.planner.PlanRows(ctx); err != nil {
		return err
	}
	return p.Session.Stop(needs.LeftRows, 0, "", bilingual.Text{
		"The first rows of this plan have all changed since it was made, so nothing was sent. Run this command again for a new plan.",
		"As primeiras linhas deste plano mudaram todas desde que ele foi feito, por isso nada foi enviado. Repita este " +
			"comando para obter um plano novo.",
	})
}

// nameUndecided notes the refused and uncertain steps of a pass that stops before the proof. It asks the query, because
// the advice depends on whether their rows are still found.
func (p *listPass) nameUndecided(ctx context.Context, only planner.Selection) error {
	return p.run.show.WithProgress(func() (err error) {
		counting := counts.Counting{LeftOut: p.past.leftOut(), Only: only}
		if p.List == rowstore.Rows {
			counting.Survey, err = proof.NewSurvey(ctx, p.run.planner, nil)
		}
		if err != nil {
			return err
		}
		tally, err := counts.Count(ctx, p.run.planner, p.List, counting)
		if err != nil {
			return err
		}
		p.run.show.Advise(needs.OfUndecided(tally))
		return p.run.show.PrintUndecided(ctx, p.run.handler, tally)
	})
}
