package runfile

import (
	"context"
	"errors"

	"reprise.dev/reprise/batch/exports/lookup"
	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// lookUp asks the providers about the uncertain steps that have a table look_up, and reports whether any has arrived.
// The sender has asked about most of them already, but a request may arrive late, and a crash leaves others.
func (r *fileRun) lookUp(ctx context.Context) (hasConfirmed bool, err error) {
	for _, step := range r.file.AllSteps() {
		if !step.Provider.HasSearch() || !r.session.Role.Sends || r.session.Role.AwaitsRecovery {
			continue
		}
		confirmed, err := r.lookUpStep(ctx, step)
		if err != nil {
			return false, err
		}
		hasConfirmed = r.session.Callees[step.Kind].TakeProbed() || hasConfirmed || confirmed > 0
		if confirmed > 0 {
			r.session.Out.Line(bilingual.Text{
				"%s: the provider has %s uncertain {step|steps}, which {is|are} now confirmed.",
				"%s: o provedor tem %s {passo incerto, agora confirmado|passos incertos, agora confirmados}.",
			}, step.Name, confirmed)
		}
	}
	return hasConfirmed, nil
}

func (r *fileRun) lookUpStep(ctx context.Context, step *file.Step) (confirmed int64, err error) {
	asker := lookup.Asker{Pool: r.session.Pool}
	asker.Ledger, err = r.session.Ledger(ctx)
	if err != nil {
		return 0, err
	}
	keys, err := asker.Uncertain(ctx, step.Kind)
	if err != nil {
		return 0, err
	}
	line := r.session.StatusLine()
	defer line.Done()
	callee := r.session.Callees[step.Kind]
	rule := r.session.Config.Rules()[step.Kind]
	for i, key := range keys {
		line.Show(r.session.Out.Say(bilingual.Text{"asking the provider: %s of %s", "consultando o provedor: %s de %s"}, i, len(keys)))
		verdict, trouble, err := asker.Ask(ctx, callee, rule, key)
		if err != nil {
			return confirmed, err
		}
		if verdict == ledger.Found {
			confirmed++
		}
		if trouble != nil && !r.hasToldOfLookUp[step] {
			r.hasToldOfLookUp[step] = true
			r.session.Warn(bilingual.Text{"the look_up of %s cannot tell about %s: %s", "o look_up de %s não sabe dizer sobre %s: %s"},
				step.Name, key, trouble)
		}
		if errors.Is(trouble, provider.ErrDown) { // The rows that are left must not be sent into the outage.
			callee.HoldCalls()(func(ctx context.Context) bool {
				// The next look-up meets a fault of the database too.
				_, trouble, _ := asker.Ask(ctx, callee, rule, key)
				return errors.Is(trouble, provider.ErrDown)
			})
			break
		}
	}
	return confirmed, nil
}
