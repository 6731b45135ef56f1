package runfile

import (
	"context"

	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/repair/needs"
	"reprise.dev/reprise/cmd/internal/repair/proof"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/cmd/internal/repair/show"
	"reprise.dev/reprise/schema/bilingual"
)

// prepareRedo adds the rows of a redo to the plan, once somebody has agreed.
func (r *fileRun) prepareRedo(ctx context.Context) error {
	var redo *proof.Redo
	facts := redoFacts{
		hasUnreadExport: r.planner.HasUnreadExport(), mayAct: r.session.MayAct(), saysYes: r.session.Yes,
		lacksSecret: r.lackingSecrets() != nil,
	}
	return follow(ctx, func() action { return actionForRedo(facts) }, actions{
		stopAtUnreadExport: r.stopAtUnreadExport,
		showPlan: func(ctx context.Context) (err error) {
			redo, err = r.planRedo(ctx)
			if err == nil {
				err = r.finishActiveApply(ctx)
			}
			facts.isShown = true
			if err != nil || redo.Added() == 0 {
				return err
			}
			facts.addsRows = true
			facts.departs = redo.DepartsFromShown
			return r.showRedo(ctx, redo)
		},
		endAtPlan:           func(context.Context) error { return errOnlyShown },
		stopAtNewPlan:       r.newPass(rowstore.Rows).stopAtNewPlan,
		stopAtLackingSecret: r.newPass(rowstore.Rows).stopAtLackingSecrets,
		agreeToRedo: func(ctx context.Context) error {
			err := r.session.Confirm(ctx, exit.Refused, bilingual.Text{"Redo %s {row|rows}?", "Refazer %s {linha|linhas}?"},
				redo.Added()+redo.Unsent().Count)
			if err != nil {
				return err
			}
			facts.addsRows = false
			r.hasAgreedToRedo = true
			return redo.Store(ctx, r.planner)
		},
	})
}

func (r *fileRun) withdrawRedo(ctx context.Context) (err error) {
	r.withdrawnRedos, err = proof.WithdrawRedo(ctx, r.planner, r.options.RightRows)
	return err
}

var earlierRedoWarning = bilingual.Text{
	"an earlier --redo has put %s of these rows into the plan, and any step that {it has|they have} had happens " +
		"once more: %s. --is-right ID takes that back",
	"um --redo anterior pôs %s destas linhas no plano, e cada passo que {ela já teve|elas já tiveram} acontece " +
		"mais uma vez: %s. --is-right ID desfaz isso",
}

// warnOfEarlierRedo warns if the plan has rows of a redo whose own plan this run has not shown.
func (p *listPass) warnOfEarlierRedo() {
	if rows := p.Tally.OfRedo; rows.Count > 0 && !p.run.hasAgreedToRedo {
		p.Session.Warn(earlierRedoWarning, rows.Count, show.SomeKeys(rows))
	}
}

func (r *fileRun) stopAtUnreadExport(context.Context) error {
	return r.session.Stop(needs.UnseenKindOfRedo, 0, r.commandForExport(), bilingual.Text{
		"An export has shown steps as sent, and was not recorded, so a redo may repeat them. Give it to the repair first.",
		"Uma exportação mostrou passos como enviados, e não foi registrada, por isso um redo pode repeti-los. Informe-a antes ao reparo.",
	})
}

// planRedo finds the rows of a redo, and limits the run to them.
func (r *fileRun) planRedo(ctx context.Context) (redo *proof.Redo, err error) {
	past, err := r.readHistories(ctx, rowstore.Rows)
	if err != nil {
		return nil, err
	}
	err = r.show.WithProgress(func() (err error) {
		redo, err = proof.PlanRedo(ctx, r.planner, r.choice, past.leftOut().Orders, r.canaryRows())
		return err
	})
	if err != nil {
		return nil, err
	}
	r.chosenRows = redo.Rows
	for _, id := range r.choice.IDs {
		if !redo.Has(id) && r.choice.Condition == "" {
			return nil, exit.AsUsage(bilingual.Errorf(
				"--order %q: a redo takes only a row that the proof names, and for which it has something right to send; the proof lists the answers that work",
				"--order %q: um redo só aceita uma linha que a prova aponta, e para a qual tem algo certo a enviar; a prova lista as respostas que servem", id))
		}
	}
	if leftOut := redo.LeftOut; leftOut.Count > 0 {
		r.session.Warn(bilingual.Text{
			"an approval has left out %s {row|rows}, which a redo takes only if --order names {it|them}: %s",
			"uma aprovação deixou de fora %s {linha|linhas}, que um redo só aceita se --order {a|as} nomear: %s",
		}, leftOut.Count, show.SomeKeys(leftOut))
		if len(redo.Rows) == 0 {
			return redo, nil
		}
	}
	if len(redo.Rows) == 0 && r.choice.IsGiven() {
		return nil, exit.AsUsage(bilingual.New("--where holds for no named row that could be redone",
			"--where não vale para nenhuma linha apontada que possa ser refeita"))
	}
	if len(redo.Rows) == 0 {
		r.session.Tell(bilingual.New("the proof names no hidden, erased or returned row that a redo can take, so nothing is redone",
			"a prova não aponta nenhuma linha escondida, apagada ou de volta que um redo aceite, por isso nada é refeito"))
	}
	if len(redo.Rows) > 0 && redo.Added() == 0 {
		r.session.Tell(bilingual.New(
			"an earlier --redo has taken these rows, so this run only sends what that has left; a redo takes back nothing that was sent",
			"um --redo anterior já tomou estas linhas, e esta execução só envia o que ele deixou; um redo não desfaz nada do que foi enviado"))
	}
	return redo, nil
}

// showRedo prints the rows that a redo would add to the plan.
func (r *fileRun) showRedo(ctx context.Context, redo *proof.Redo) error {
	session := r.session
	pass := r.newPass(rowstore.Rows)
	pass.Tally = redo.Tally
	r.show.Report.Planned = redo.Tally.Steps
	pass.ID = r.file.Name + ".redo"
	if err := pass.PrintWork(ctx); err != nil {
		return err
	}
	if redo.Repeated > 0 {
		session.Warn(bilingual.Text{
			"%s of these {has|have} had {its|their} steps already, and {gets|get} all of them once more",
			"%s destas já {recebeu|receberam} os passos, e {recebe|recebem} todos mais uma vez",
		}, redo.Repeated)
	}
	if unsent := redo.Unsent(); unsent.Count > 0 {
		session.Warn(earlierRedoWarning, unsent.Count, show.SomeKeys(unsent))
	}
	if before := redo.RedoneBefore; before.Count > 0 {
		session.Warn(bilingual.Text{
			"an earlier --redo has ended for %s of these, so this is a further one: %s",
			"um --redo anterior já terminou para %s destas, e este é mais um: %s",
		}, before.Count, show.SomeKeys(before))
	}
	return redo.NoteShown(ctx, r.planner)
}
