package send

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"

	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema"
)

// callOne runs the ledger's protocol for one effect. The error is the database's, never the provider's. The effect
// holds its place at the provider from before the reservation until no successor can be reserved without its answer
// being recorded, so a crash leaves at most as many effects in doubt as there are places. release frees the place, and
// reports whether another effect waits for it.
func (s *Sender) callOne(ctx context.Context, r *Run, t *task, provider Provider, release func() bool) error {
	release = sync.OnceValue(release)
	defer release()
	if err := s.supply(ctx, t, false); err != nil || t.outcome == barred {
		return errors.Join(err, s.returnPermit(ctx, r, t))
	}
	if err := provider.Check(ctx, t.sent()); err != nil {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		t.bar(err)
		return s.returnPermit(ctx, r, t)
	}
	out, err := s.Ledger.Relay(ctx, t.effect, func(ctx context.Context, a ledger.Attempt) (json.RawMessage, error) {
		if t.corrects != nil {
			a.Content = t.corrects.Body()
		}
		return provider.Call(ctx, t.effect.Kind, a)
	}, release)
	if err != nil {
		t.outcome = pending
		if errors.Is(err, ledger.ErrLostOwnership) {
			return nil // the ledger has logged it, and the row has the result
		}
		if errors.Is(err, ledger.ErrInterrupted) {
			return errors.Join(err, s.returnPermit(ctx, r, t))
		}
		if errors.Is(err, ledger.ErrStopped) || applyEnded(err) {
			t.outcome = undecided
			return errors.Join(err, s.returnPermit(ctx, r, t))
		}
		if errors.Is(err, ledger.ErrInvalid) || schema.RefusedRow(err) {
			if out.Attempt > 0 {
				return nil // the answer cannot be recorded: the row will be settled as abandoned
			}
			t.bar(err)
			return s.returnPermit(ctx, r, t)
		}
		return fmt.Errorf("effect %s: %w", t.effect.Key(), err)
	}
	t.status = out.Status
	switch out.Did {
	case ledger.DidApply:
		t.outcome = applied
	case ledger.DidRefuse:
		t.outcome = refused
	case ledger.DidUncertain:
		t.outcome = uncertain
	default:
		t.settle(out.Status)
		if t.outcome == undecided {
			t.outcome = pending
		}
		if out.Attempt == 0 {
			return s.returnPermit(ctx, r, t)
		}
	}
	return nil
}

// checkOne bars an effect for which no request can be made. It sends nothing.
func (s *Sender) checkOne(ctx context.Context, t *task) {
	if t.outcome == barred { // for lack of an approval, so it has no context yet
		if held := t.why; s.supply(ctx, t, true) != nil || !errors.Is(t.why, held) {
			return // it stays barred either way
		}
	}
	if p, ok := s.Providers[t.rule.Provider]; ok {
		if err := p.Check(ctx, t.sent()); err != nil && !s.comesLater(t, err) {
			t.bar(err)
		}
	}
}
