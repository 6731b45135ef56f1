package settle

import (
	"context"
	"errors"
	"slices"
	"time"

	"reprise.dev/reprise/ledger/sleep"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/repair/counts"
	"reprise.dev/reprise/cmd/internal/repair/needs"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

var (
	resendRefused = &choice{bilingual.Text{"resend", "reenviar"}, bilingual.Text{"the cause is mended", "a causa foi corrigida"}}
	resendLost    = &choice{bilingual.Text{"resend", "reenviar"}, bilingual.Text{
		"you know that none has arrived; any that has will happen twice",
		"você sabe que nenhum chegou; o que tiver chegado acontecerá duas vezes",
	}}
	confirm = &choice{bilingual.Text{"arrived", "chegou"}, bilingual.Text{"you know that all have arrived", "você sabe que todos chegaram"}}
	giveUp  = &choice{bilingual.Text{"give up", "desistir"}, bilingual.Text{
		"never send this step, nor the later ones of the row", "nunca enviar este passo, nem os seguintes da linha",
	}}
	askAgain = &choice{bilingual.Text{"wait", "esperar"}, bilingual.Text{
		"until no request can still arrive, and then ask the provider again", "até que nenhuma requisição possa mais chegar, e então consultar o provedor de novo",
	}}

	verdicts = map[*choice]ledger.Verdict{
		resendRefused: ledger.Resend, resendLost: ledger.Resend, resendOwn: ledger.Resend,
		confirm: ledger.Confirm, giveUp: ledger.Discard,
	}
)

// isVerdict reports whether a text is an answer to an earlier question, which a hurried person may type in the place of
// a receipt.
func isVerdict(typed string) bool {
	for offered := range verdicts {
		if offered.isTypedAs(typed) {
			return true
		}
	}
	return slices.Contains([]string{"y", "n", "s"}, typed)
}

// askAboutSteps asks until a group is settled, or a person leaves what remains of it.
func (a *Asker) askAboutSteps(ctx context.Context, need needs.Need, group *counts.Leftover) error {
	out := a.session.Out
	for isFirst := true; ; isFirst = false {
		open := *group
		open.Effects = slices.DeleteFunc(slices.Clone(group.Effects), func(effect counts.LeftoverEffect) bool {
			return a.isDecided[effect.Key]
		})
		if len(open.Effects) == 0 || a.leftAlone[identityOfSteps(&open)] {
			return nil
		}
		if isFirst {
			a.beginGroup(a.show.DescribeLeftover(group))
			a.explain(need, group)
		}
		if isFirst && group.IsOfChangedRows() {
			if err := a.showReadings(ctx, group.Effects[0].Key); err != nil {
				return err
			}
		}
		open.Held = slices.DeleteFunc(slices.Clone(group.Held), func(held counts.LeftoverEffect) bool {
			return a.isDecided[held.Key]
		})
		if len(open.Effects) < len(group.Effects) {
			out.Line(bilingual.Text{"Still open: %s, of %s", "Ainda em aberto: %s, de %s"},
				len(open.Effects), a.show.DescribeLeftover(group))
		}
		redo := a.redoOf(len(open.Effects))
		choices, otherwise := choicesFor(&open, redo)
		chosen, typed, err := a.choose(ctx, choices, otherwise)
		switch {
		case err != nil:
		case chosen == redo:
			for _, effect := range open.Effects {
				a.answers.RowsToRedo = append(a.answers.RowsToRedo, effect.Row)
			}
			a.leftAlone[identityOfSteps(&open)] = true
			return nil
		case chosen == askAgain:
			return a.awaitQuarantine(ctx, &open)
		case chosen == leaveRest:
			a.hasLeftRest = true
			a.leftAlone[identityOfSteps(&open)] = true
		case chosen == giveUpAll:
			err = a.giveUpWithHeld(ctx, &open)
		case chosen != nil:
			err = a.decideAll(ctx, &open, ledger.Decision{Verdict: verdicts[chosen]})
		case typed != "":
			err = a.matchList(ctx, &open, typed)
		default:
			a.leftAlone[identityOfSteps(&open)] = true
		}
		if err != nil {
			return err
		}
	}
}

// awaitQuarantine ends with a further round, whose look-ups can then show that a step is absent.
func (a *Asker) awaitQuarantine(ctx context.Context, group *counts.Leftover) error {
	line := a.session.StatusLine()
	defer line.Done()
	for left := time.Until(group.QuarantineEnd); left > -time.Second; left = time.Until(group.QuarantineEnd) {
		line.Show(a.session.Out.Say(bilingual.Text{"asking the provider again in %s", "nova consulta ao provedor em %s"},
			max(0, left).Round(time.Second)))
		if !sleep.For(ctx, time.Second) {
			return ctx.Err()
		}
	}
	a.answers.HasDecisions = true
	a.hasWaited = true
	return nil
}

// explain prints what a person has to know before an answer. A plain refusal needs nothing beside its line.
func (a *Asker) explain(need needs.Need, group *counts.Leftover) {
	isStatement := group.Step != nil && group.Step.IsStatement()
	isUnusualRefusal := need.Kind == needs.FutileRefusal || need.Kind == needs.HiddenRefusal
	if isUnusualRefusal || (need.Kind == needs.Uncertain && isStatement) {
		a.session.Out.Line(bilingual.Text{"%s", "%s"}, need.Said)
	}
	if need.Kind == needs.Uncertain && group.Resend == counts.IsWithdrawn {
		a.session.Out.Line(bilingual.Text{
			"The row is gone or has changed, or no longer wants this step, so a resend would not leave.",
			"A linha sumiu ou mudou, ou não pede mais este passo, por isso um reenvio não sairia.",
		})
	}
	if group.Reason == ledger.ReasonNotFound {
		a.session.Out.Line(bilingual.Text{
			"The provider was asked after the last request could arrive, and has none of these.",
			"O provedor foi consultado depois que a última requisição podia chegar, e não tem nenhum destes.",
		})
	}
	for _, remark := range a.show.RemarksOn(group) {
		a.session.Out.Line(bilingual.Text{"%s", "%s"}, remark)
	}
}

// choicesFor returns the words for a group, and what any other text means.
func choicesFor(group *counts.Leftover, redo *choice) (choices []*choice, otherwise bilingual.Text) {
	resend := resendRefused
	if group.Outcome == rowstore.Uncertain {
		resend = resendLost
		choices = []*choice{confirm}
		if group.Step != nil && group.Step.Provider.HasSearch() && time.Now().Before(group.QuarantineEnd) {
			choices = []*choice{askAgain}
		}
		if group.Step == nil || !group.Step.IsStatement() {
			otherwise = bilingual.Text{
				"the path of the provider's list, which settles each by itself", "o caminho da lista do provedor, que resolve um a um",
			}
		}
	}
	last := []*choice{giveUp}
	if len(group.Held) > 0 {
		last = append(last, giveUpAll)
	}
	if group.IsOfChangedRows() {
		resend = resendOwn
		last = append(last, leaveRest)
	}
	switch group.Resend {
	case counts.Leaves:
		choices = append(choices, resend)
	case counts.LeavesAfterRedo:
		choices = append(choices, redo)
	case counts.IsWithdrawn:
	}
	return append(choices, last...), otherwise
}

func (a *Asker) openReview(ctx context.Context) (data service.Service, err error) {
	data = service.Service{App: a.session.App, Store: a.session.Opened}
	data.Ledger, err = a.session.Ledger(ctx)
	return data, err
}

func (a *Asker) askForNote(ctx context.Context, proposal string) (string, error) {
	return a.session.Out.Ask(ctx, bilingual.Text{"Note for the record", "Nota para o registro"}, proposal)
}

// decideAll records the same decision for each effect of a group. It asks for the note if that has none.
func (a *Asker) decideAll(ctx context.Context, group *counts.Leftover, decision ledger.Decision) error {
	out := a.session.Out
	data, err := a.openReview(ctx)
	if err != nil {
		return err
	}
	if time.Now().Before(group.QuarantineEnd) && !decision.Force {
		out.Line(bilingual.Text{"That is too early. Answer again after %s.", "É cedo demais. Responda de novo depois de %s."},
			group.QuarantineEnd.Add(time.Second))
		return nil
	}
	needsReceipt, err := data.ReceiptNeeds(ctx)
	if err != nil {
		return err
	}
	decision.Origin = app.Origin(a.session.Version)
	if decision.Verdict == ledger.Confirm && needsReceipt(group.Kind) {
		if len(group.Effects) > 1 {
			out.Line(bilingual.Text{
				"A later step needs the receipt of each, so give the provider's list.",
				"Um passo seguinte precisa do recibo de cada um, por isso informe a lista do provedor.",
			})
			return nil
		}
		decision.Receipt, err = out.Ask(ctx, bilingual.Text{"Its receipt, for a later step", "O recibo, para um passo seguinte"}, "")
		_, unusable := ledger.ParseReceipt(decision.Receipt)
		if err != nil || unusable != nil || isVerdict(decision.Receipt) {
			out.Line(bilingual.Text{"Without a receipt nothing is decided.", "Sem um recibo nada é decidido."})
			return err
		}
		if err := data.WarnOfFailedReceipt(ctx, group.Effects[0].Key, decision.Receipt); err != nil {
			return err
		}
	}
	if decision.Note == "" {
		decision.Note, err = a.askForNote(ctx, a.show.NoteFor(group))
	}
	if err != nil {
		return err
	}
	var decisions []ledger.Decision
	for _, effect := range group.Effects {
		decision.Key = effect.Key
		decision.Seen = effect.Version
		decisions = append(decisions, decision)
	}
	return a.record(ctx, data, decisions, func(one ledger.Decision) (refusal, err error) {
		// A changed row is asked about alone, which is as good as a decision by its key.
		if group.Outcome != rowstore.Uncertain || group.IsOfChangedRows() {
			return nil, nil
		}
		return data.WhyOnlyByKey(ctx, one, 0, needsReceipt(group.Kind))
	})
}

// record makes some decisions, and says what came of them. guard may hold one back.
func (a *Asker) record(ctx context.Context, data service.Service, decisions []ledger.Decision,
	guard func(ledger.Decision) (refusal, err error),
) error {
	out := a.session.Out
	line := a.session.StatusLine()
	var decided, requested, failed int
	var firstRefusal error
	for i, decision := range decisions {
		line.Show(out.Say(bilingual.Text{"deciding: %s of %s", "decidindo: %s de %s"}, i, len(decisions)))
		refusal, err := guard(decision)
		var recorded ledger.DecisionRecord
		if refusal == nil && err == nil {
			recorded, err = data.Decide(ctx, decision)
		}
		if ledger.DecisionRefused(err) || errors.Is(err, record.ErrState) || errors.Is(err, record.ErrNotAllowed) {
			refusal = err
		} else if err != nil {
			line.Done()
			return err
		}
		// If somebody else has decided the effect meanwhile, that counts as a new decision too, so that the run counts
		// again.
		isOutdated := errors.Is(refusal, ledger.ErrStale) || errors.Is(refusal, ledger.ErrNotUncertain)
		a.isDecided[decision.Key] = refusal == nil || isOutdated
		a.answers.HasDecisions = a.answers.HasDecisions || isOutdated || (refusal == nil && !recorded.Requested)
		switch {
		case refusal != nil && failed == 0:
			firstRefusal = refusal
			failed++
		case refusal != nil:
			failed++
		case recorded.Requested:
			requested++
		default:
			decided++
		}
	}
	line.Done()
	if decided > 0 {
		out.Line(bilingual.Text{"Decided: %s.", "Decididos: %s."}, decided)
	}
	if requested > 0 {
		out.Line(text.RefusedRequested, requested)
	}
	if failed > 0 {
		out.Line(bilingual.Text{"Not decided: %s. The first: %s", "Sem decisão: %s. O primeiro: %s"}, failed, message.Of(firstRefusal))
	}
	return nil
}
