package runfile

import (
	"context"
	"slices"

	"reprise.dev/reprise/cmd/internal/repair/counts"
	"reprise.dev/reprise/cmd/internal/repair/needs"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/schema/bilingual"
)

// errUndoIsOpen ends a run that has planned nothing because an undo is open. Such a run must not even renew the
// account.
var errUndoIsOpen = bilingual.New("an undo is open", "um undo está em aberto")

// spareOpenUndo keeps a run without --yes from planning the undone rows anew while their undo is still open, unless a
// person insists. That plan would make the repair unfinished, and whoever ends the undo would be advised to pay those
// rows again.
func (r *fileRun) spareOpenUndo(ctx context.Context) error {
	session := r.session
	if r.options.jobs() > 0 || session.Yes {
		return nil
	}
	undos, err := r.countUndos(ctx)
	open := needs.OfOpenUndos(undos)
	if err != nil || len(open) == 0 || !slices.ContainsFunc(undos, hasUndoneSteps) {
		return err
	}
	if session.IsAsked() {
		plans, err := session.Out.Agrees(ctx, bilingual.Text{
			"An undo of this repair is still open. Plan its undone rows anew all the same? (y/n)",
			"Um undo deste reparo ainda está em aberto. Planejar de novo as linhas desfeitas mesmo assim? (s/n)",
		})
		if err != nil || plans {
			return err
		}
	}
	if err := r.showAllUndecided(ctx, undos); err != nil {
		return err
	}
	r.show.Advise(open)
	session.Need(needs.OpenUndo, 0, "", bilingual.Text{
		"An undo of this repair is open, so nothing was planned. End it first, with the --undo command that began it.",
		"Um undo deste reparo está em aberto, por isso nada foi planejado. Encerre-o antes, com o comando --undo que o começou.",
	})
	return errUndoIsOpen
}

func hasUndoneSteps(undo *counts.Tally) bool {
	return slices.ContainsFunc(undo.Steps, func(count *counts.StepCount) bool {
		return count.Outcomes[rowstore.Done] > 0
	})
}
