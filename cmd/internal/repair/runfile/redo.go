package runfile

import (
	"context"

	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/repair/proof"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/text"
)

// planRedo finds the rows of a redo, and limits the run to them.
func (r *fileRun) planRedo(ctx context.Context) (redo *proof.Redo, err error) {
	if r.planner.HasUnreadExport() {
		return nil, r.session.Stop("unseen-kind", 0, r.commandForExport(), text.Text{
			"An export has shown steps as sent, and was not recorded, so a redo may repeat them. Give it to the repair first.",
			"Uma exportação mostrou passos como enviados, e não foi registrada, por isso um redo pode repeti-los. Informe-a antes ao reparo.",
		})
	}
	err = r.withProgress(func() (err error) {
		redo, err = proof.PlanRedo(ctx, r.planner, r.choice, r.canaryRows())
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

// agreeToRedo shows the rows that a redo would add to the plan, and adds them once somebody has agreed.
func (r *fileRun) agreeToRedo(ctx context.Context, redo *proof.Redo) error {
	if redo.Added() == 0 {
		return nil
	}
	session := r.session
	pass := r.newPass(rowstore.Rows)
	pass.tally = redo.Tally
	r.report.Planned = redo.Tally.Steps
	if err := pass.showWork(ctx, r.file.Name+".redo"); err != nil {
		return err
	}
	if redo.Repeated > 0 {
		session.Warn(text.Text{
			"%s of these {has|have} had {its|their} steps already, and {gets|get} all of them once more",
			"%s destas já {recebeu|receberam} os passos, e {recebe|recebem} todos mais uma vez",
		}, redo.Repeated)
	}
	if before := redo.RedoneBefore; before.Count > 0 {
		session.Warn(text.Text{
			"an earlier --redo has ended for %s of these, so this is a further one: %s",
			"um --redo anterior já terminou para %s destas, e este é mais um: %s",
		}, before.Count, someKeys(before))
	}
	if err := redo.NoteShown(ctx, r.planner); err != nil {
		return err
	}
	switch {
	case !session.MayAct():
		return errOnlyShown
	case session.Yes && redo.DepartsFromShown:
		return pass.stopAtNewPlan(ctx)
	}
	err := session.Confirm(ctx, exit.Refused, text.Text{"Redo %s {row|rows}?", "Refazer %s {linha|linhas}?"}, redo.Added())
	if err != nil {
		return err
	}
	r.hasAgreedToRedo = true
	return redo.Store(ctx, r.planner)
}
