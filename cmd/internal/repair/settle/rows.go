package settle

import (
	"context"

	"reprise.dev/reprise/batch/query/account"
	"reprise.dev/reprise/cmd/internal/repair/needs"
	"reprise.dev/reprise/schema/bilingual"
)

var (
	callRight = &choice{bilingual.Text{"is right", "certo"}, bilingual.Text{
		"nothing is needed, or you have mended it by hand", "nada é preciso, ou você corrigiu à mão",
	}}
	takeToday = &choice{bilingual.Text{"today", "hoje"}, bilingual.Text{
		"plan anew with today's values", "planejar de novo com os valores de hoje",
	}}
)

// askAboutRows offers only the answers that can work for some of the rows that the proof has named.
func (a *Asker) askAboutRows(ctx context.Context, need needs.Need) error {
	standing, _ := need.Kind.Standing()
	survey := a.show.Report.Survey
	if survey == nil || a.leftAlone[identityOfRows(need)] {
		return nil
	}
	named, err := survey.NamedAs(ctx, standing)
	if err != nil || len(named.All) == 0 {
		return err
	}
	out := a.session.Out
	a.beginGroup(need.Said)
	if standing == account.Unread {
		out.Line(bilingual.Text{"%s", "%s"}, need.Ways[0].What)
	}
	undo := &choice{bilingual.Text{"undo", "desfazer"}, a.forRows(len(named.Undoable), bilingual.Text{
		"take back all steps of %s {row|rows}, after a plan", "desfazer todos os passos de %s {linha|linhas}, após um plano",
	})}
	redo := a.redoOf(len(named.Redoable))
	choices := []*choice{callRight}
	if len(named.Undoable) > 0 {
		choices = append(choices, undo)
	}
	if len(named.Redoable) > 0 {
		choices = append(choices, redo)
	}
	if standing == account.OwnWrite {
		choices = append(choices, takeToday)
	}
	chosen, _, err := a.choose(ctx, choices, bilingual.Text{})
	// The rows count as left alone whatever the answer is. Otherwise a person who says no to the plan of an undo or a
	// redo would be asked again.
	a.leftAlone[identityOfRows(need)] = true
	switch chosen {
	case callRight:
		a.answers.RightRows = append(a.answers.RightRows, named.All...)
	case undo:
		a.answers.RowsToUndo = named.Undoable
	case redo:
		a.answers.RowsToRedo = named.Redoable
	case takeToday:
		a.answers.TakesTodaysValues = true
	}
	return err
}

func (a *Asker) redoOf(rows int) *choice {
	return &choice{bilingual.Text{"redo", "refazer"}, a.forRows(rows, bilingual.Text{
		"take %s {row|rows} through all steps, after a plan", "levar %s {linha|linhas} por todos os passos, após um plano",
	})}
}

func (a *Asker) forRows(rows int, format bilingual.Text) bilingual.Text {
	said := a.session.Out.Say(format, rows)
	return bilingual.Text{said, said}
}
