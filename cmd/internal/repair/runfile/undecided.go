package runfile

import (
	"context"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/counts"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/planner"
	"reprise.dev/reprise/cmd/internal/repair/proof"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/cmd/internal/repair/session"
	"reprise.dev/reprise/tui/text"
)

// nameUndecided notes the refused and the uncertain steps, each with a command that can work for it.
func (r *fileRun) nameUndecided(tally *counts.Tally) {
	r.warnOfUnlistedStatuses(tally)
	r.nameRefused(tally.Refused)
	r.nameUncertain(tally)
	r.session.NeedKeys("overtaken-rows", tally.Overtaken, "", text.Text{
		"For %s of those rows the query no longer finds what was planned, or the file no longer wants the step: %s. So a " +
			"resend would not leave. If the step has not happened, discard it.",
		"Para %s dessas linhas a consulta não encontra mais o que foi planejado, ou o arquivo não pede mais o passo: %s. Por " +
			"isso um reenvio não sairia. Se o passo não aconteceu, descarte-o.",
	})
}

// nameUndecided is for a pass that stops before the proof. It asks the query, because the advice depends on that.
func (p *listPass) nameUndecided(ctx context.Context, only planner.Selection) error {
	return p.run.withProgress(func() (err error) {
		counting := counts.Counting{LeftOut: p.past.leftOut(), Only: only}
		if p.list == rowstore.Rows {
			counting.Survey, err = proof.NewSurvey(ctx, p.run.planner, nil)
		}
		if err != nil {
			return err
		}
		tally, err := counts.Count(ctx, p.run.planner, p.list, counting)
		if err != nil {
			return err
		}
		p.run.nameUndecided(tally)
		return p.run.showTodaysReadings(ctx, tally.Uncertain.All)
	})
}

func (r *fileRun) nameRefused(refused counts.Undecided) {
	what := text.Text{
		`%s {step was|steps were} refused: %s. Mend the cause and resend, or give up with "reprise review ` +
			`discard", which gives up the later steps of that row too. Then run this command again.`,
		`%s {passo foi recusado|passos foram recusados}: %s. Corrija a causa e reenvie, ou desista com "reprise review ` +
			`discard", que desiste também dos passos seguintes da linha. Depois repita este comando.`,
	}
	if slices.ContainsFunc(refused.Resendable.First, r.mayKeepPlannedValues) {
		what[0] += " After a row's first step, a resend has the planned values, whatever the table says: add --set COLUMN=VALUE for another."
		what[1] += " Depois do primeiro passo, um reenvio leva os valores planejados, diga a tabela o que disser: use --set COLUNA=VALOR para outro."
	}
	r.session.NeedKeys("refused", refused.Resendable, reviewOfFirst("resend", refused.Resendable), what)
	r.session.NeedKeys("refused", refused.Futile, reviewOfFirst("discard", refused.Futile), text.Text{
		"%s {step was|steps were} refused, and a resend would not leave: %s. The query no longer finds the row, the row is " +
			"undone, or the file no longer wants the step. If that is right, give the step up, and run this command again.",
		"%s {passo foi recusado|passos foram recusados}, e um reenvio não sairia: %s. A consulta não encontra mais a linha, " +
			"ela foi desfeita, ou o arquivo não pede mais o passo. Se isso está certo, desista do passo, e repita este comando.",
	})
	r.session.NeedKeys("refused", refused.Hidden, r.commandFor("--redo", refused.HiddenRows), text.Text{
		"%s {step was|steps were} refused, and the repair's own writes may have hidden {its row|their rows} since: %s. If " +
			`the step is still owed, say so with --redo, and resend it afterwards. If not, give up with "reprise review discard".`,
		"%s {passo foi recusado|passos foram recusados}, e o próprio reparo pode ter escondido {a linha|as linhas} depois: %s. " +
			`Se o passo ainda é devido, informe isso com --redo, e reenvie em seguida. Se não, desista com "reprise review discard".`,
	})
}

// reviewOfFirst returns the command that decides about the first of some refused effects.
func reviewOfFirst(verb string, effects repair.Keys) string {
	if effects.Count == 0 {
		return ""
	}
	return "reprise review " + verb + " " + console.ShellWord(effects.First[0]) + " --note TEXT"
}

// nameUncertain has one need for all such steps, because each begins with a question to the provider.
func (r *fileRun) nameUncertain(tally *counts.Tally) {
	uncertain := tally.Uncertain
	advice := session.WithMatchAdvice(uncertain.All.Count, text.Text{
		`%s {step|steps} may have been sent: %s. Ask the provider, decide with "reprise review decide", and run this command again.`,
		`%s {passo pode ter sido enviado|passos podem ter sido enviados}: %s. Pergunte ao provedor, decida com "reprise ` +
			`review decide", e repita este comando.`,
	})
	r.session.NeedKeys("uncertain", uncertain.All, "reprise review list", withStatementAdvice(tally, advice))
	r.session.NeedKeys("redo-before-resend", uncertain.HiddenRows, r.commandFor("--redo", uncertain.HiddenRows), text.Text{
		"The repair's own writes may have hidden %s of those rows: %s. If the step has not happened and is still owed, " +
			"say so with --redo before you resend it.",
		"O próprio reparo pode ter escondido %s dessas linhas: %s. Se o passo não aconteceu e ainda é devido, informe " +
			"isso com --redo antes de reenviá-lo.",
	})
}

// mayKeepPlannedValues reports whether an effect is that of a step after the first. An undo takes no new values.
func (r *fileRun) mayKeepPlannedValues(key string) bool {
	isOfKey := func(step *file.Step) bool { return step.Kind == ledgerKind(key) }
	return slices.ContainsFunc(r.file.Steps[1:], isOfKey)
}

// stopAtUnlistedStatus returns nil unless equal answers without a meaning have ended an apply.
func (r *fileRun) stopAtUnlistedStatus(ctx context.Context, apply replay.Replay) error {
	for _, step := range r.file.AllSteps() {
		stop := r.session.Callees[step.Kind].StopOf(apply.ID)
		if stop == nil {
			continue
		}
		if err := r.planner.Read(ctx); err != nil {
			return err
		}
		list := rowstore.List(strings.TrimPrefix(apply.Scope.Types[0], r.file.Name+"."))
		if err := r.newPass(list).nameUndecided(ctx, nil); err != nil {
			return err
		}
		return r.session.Stop("unlisted-status", 0, "", text.Text{
			"%s. The same command goes on with the rest.", "%s. O mesmo comando continua com o resto.",
		}, stop)
	}
	return nil
}

// warnOfUnlistedStatuses says how the next such answer could do without a person.
func (r *fileRun) warnOfUnlistedStatuses(tally *counts.Tally) {
	for _, count := range tally.Steps {
		if unlisted := tally.Unlisted[count.Step]; unlisted != nil {
			r.session.Warn(text.Text{"%s: %s", "%s: %s"}, r.titleOf(count.Step), unlisted)
		}
	}
}
