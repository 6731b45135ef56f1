package settle

import (
	"context"
	"fmt"
	"slices"
	"time"

	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/repair/counts"
	"reprise.dev/reprise/cmd/internal/repair/needs"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

var (
	leaveForLater = &choice{bilingual.Text{"leave", "deixar"}, bilingual.Text{
		"the next run of this file tries again", "a próxima execução deste arquivo tenta de novo",
	}}
	giveUpUnsent = &choice{giveUp.word, bilingual.Text{
		"never send any of these, nor the later steps of their rows", "nunca enviar nenhum destes, nem os passos seguintes das linhas",
	}}
	giveUpAll = &choice{bilingual.Text{"drop all", "largar"}, bilingual.Text{
		"give these up, and also the rows that wait behind them", "desistir destes, e também das linhas que esperam atrás deles",
	}}
)

// askAboutRetries asks about the steps that a provider keeps putting off, together with their tenants' untried ones.
func (a *Asker) askAboutRetries(ctx context.Context, _ needs.Need, group *counts.Leftover) error {
	identity := fmt.Sprint(group.Kind, group.Blanked, slices.Sorted(slices.Values(group.Tenants)))
	if a.leftAlone[identity] {
		return nil
	}
	a.beginGroup(a.show.DescribeLeftover(group))
	patience := a.session.Config.Run.GiveUpAfter.String()
	keepTrying := &choice{askAgain.word, bilingual.Text{"keep trying for " + patience, "continuar tentando por " + patience}}
	chosen, _, err := a.choose(ctx, []*choice{keepTrying, leaveForLater, giveUpUnsent}, bilingual.Text{})
	switch chosen {
	case keepTrying:
		a.answers.WaitsForRetries = true
	case giveUpUnsent:
		note, err := a.askForNote(ctx, a.show.NoteFor(group))
		if err != nil {
			return err
		}
		return a.giveUpWaiting(ctx, slices.Concat(group.Held, group.Effects), note)
	default:
		a.leftAlone[identity] = true
	}
	return err
}

// giveUpWaiting discards effects that have not left.
func (a *Asker) giveUpWaiting(ctx context.Context, effects []counts.LeftoverEffect, note string) error {
	data, err := a.openReview(ctx)
	if err != nil {
		return err
	}
	var decisions []ledger.Decision
	for _, effect := range effects {
		standing, err := data.Standing(ctx, effect.Key)
		if err != nil {
			return err
		}
		if standing.Waits() { // A runner may have sent it meanwhile.
			decisions = append(decisions, ledger.Decision{
				Key: effect.Key, Verdict: ledger.Discard, Seen: standing.Seen(), Note: note,
				Origin: app.Origin(a.session.Version),
			})
		}
	}
	return a.record(ctx, data, decisions, func(ledger.Decision) (refusal, err error) { return nil, nil })
}

// giveUpWithHeld gives up the held effects first, so that none of them leaves once the group no longer holds them.
// It need not wait for a call that may still arrive, because nothing is sent after that call.
func (a *Asker) giveUpWithHeld(ctx context.Context, group *counts.Leftover) error {
	note, err := a.askForNote(ctx, a.show.NoteFor(group))
	if err == nil {
		err = a.giveUpWaiting(ctx, group.Held, note)
	}
	if err != nil {
		return err
	}
	isEarly := time.Now().Before(group.QuarantineEnd)
	return a.decideAll(ctx, group, ledger.Decision{Verdict: ledger.Discard, Note: note, Force: isEarly})
}
