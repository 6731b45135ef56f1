package runfile

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/counts"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/tui/text"
)

// nameOpenSteps notes the steps of a list that wait for a run or a decision.
func (r *fileRun) nameOpenSteps(tally *counts.Tally) {
	session := r.session
	r.nameUndecided(tally)
	r.needRun("left-rows", tally.Left, text.Text{
		"%s {row was|rows were} gone or had other values at {its|their} turn, and {was|were} left alone: %s. The next " +
			"plan has what the query finds then.",
		"%s {linha tinha sumido ou mudado|linhas tinham sumido ou mudado} quando chegou a vez, e {ficou|ficaram} de fora: %s. " +
			"O próximo plano terá o que a consulta encontrar.",
	})
	r.needRun("unfinished", tally.Unsent, text.Text{
		"Steps are still to be sent for %s: %s.", "Ainda há passos a enviar para %s: %s.",
	})
	session.NeedKeys("left-out", tally.LeftOut, "reprise review discard --owed --all --reason excluido --note TEXT", text.Text{
		"An approval has left out steps of %s: %s. If they need nothing, say so.",
		"Uma aprovação deixou de fora passos de %s: %s. Se não precisam de nada, informe isso.",
	})
}

// needRun notes rows for which the repair, or its undo, only has to run again. The same command line would not do if
// it is limited to other rows, or sends nothing at all.
func (r *fileRun) needRun(kind string, rows repair.Keys, what text.Text) {
	advice := text.Text{" Run this command again.", " Repita este comando."}
	switch {
	case r.options.Undo && r.choice.IsGiven():
		advice = text.Text{" To go on, run --undo for those rows.", " Para continuar, execute --undo para essas linhas."}
	case r.options.Redo || len(r.options.RightRows) > 0:
		advice = text.Text{
			" To go on, run the repair itself, without --redo or --is-right.",
			" Para continuar, execute o reparo em si, sem --redo nem --is-right.",
		}
	}
	r.session.NeedKeys(kind, rows, "", text.Text{what[0] + advice[0], what[1] + advice[1]})
}

func (r *fileRun) nameLackingReceipts(keys repair.Keys) {
	r.session.NeedKeys("lacking-receipt", keys, "reprise review decide KEY confirm --receipt ID --note TEXT", text.Text{
		"A later step needs the receipt or answer of %s {step|steps}, which the ledger lacks: %s. Record it, an answer as a JSON object in the place of ID, and run this command again.",
		"Um passo seguinte precisa do recibo ou da resposta de %s {passo|passos}, que o ledger não tem: %s. Registre, uma resposta como objeto JSON no lugar de ID, e repita este comando.",
	})
}

func (r *fileRun) nameObstacles() {
	r.nameLackingReceipts(r.obstacles.LackingReceipts)
	next := "reprise status"
	if key := r.obstacles.UnsentStep; key != "" {
		next = "reprise review decide " + console.ShellWord(key) + " discard --note TEXT"
	}
	r.session.NeedKeys("unended-rows", r.obstacles.Unended, next, text.Text{
		"%s cannot be undone while a step is still open for {it|them}: %s. Decide about the uncertain and refused steps, " +
			"give up those that are unsent, and run this command again.",
		"%s não {pode ser desfeito|podem ser desfeitos} enquanto há um passo em aberto: %s. Decida sobre os passos " +
			"incertos e recusados, desista dos não enviados, e repita este comando.",
	})
}

// nameErasedSteps keeps an undo from calling itself complete. The account lacks this need, because no command could
// ever end it.
func (r *fileRun) nameErasedSteps() {
	for _, steps := range r.erasedSteps {
		r.session.NeedKeys("erased-steps", steps, "", text.Text{
			"%s {step stands|steps stand}, because the values for {its|their} undo are erased: %s. Take that back by hand.",
			"%s {passo permanece|passos permanecem}, porque os valores para o undo foram apagados: %s. Desfaça isso à mão.",
		})
	}
}

// nameOpenUndos keeps a repair from being complete beside an undo that has stopped half-way.
func (r *fileRun) nameOpenUndos(ctx context.Context) error {
	for _, list := range []rowstore.List{rowstore.UndoOfGroups, rowstore.UndoOfRows} {
		if _, isEmpty := r.planner.ScopeOf(list); isEmpty || r.options.Undo {
			continue
		}
		tally, err := counts.Count(ctx, r.planner, list, counts.Counting{})
		if err != nil {
			return err
		}
		r.nameUndecided(tally)
		next := r.command("--undo")
		if !r.file.UndoesGroups() {
			next += " --order ID"
		}
		r.session.NeedKeys("unfinished-undo", tally.HalfDone, next, text.Text{
			"The undo of %s has begun, and is not finished: %s.", "O undo de %s começou, e não terminou: %s.",
		})
	}
	return nil
}

// nameOtherStatements notes the effects that ran under another statement. A person answers for a whole apply.
func (r *fileRun) nameOtherStatements(ctx context.Context, all []replay.Restated) error {
	for _, restated := range all {
		r.session.NeedOtherStatement(restated)
	}
	return r.noteRestated(ctx, all)
}

// noteRestated lets "replay acknowledge" find such effects without the file.
func (r *fileRun) noteRestated(ctx context.Context, all []replay.Restated) error {
	return db.InTx(ctx, r.session.Pool, func(tx pgx.Tx) error {
		for _, list := range []rowstore.List{rowstore.Rows, rowstore.Groups} {
			for _, name := range []string{r.planner.NameOf(list), r.nameOfCanary(list)} {
				if err := repair.NoteRestated(ctx, tx, name, all); err != nil {
					return err
				}
			}
		}
		return nil
	})
}
