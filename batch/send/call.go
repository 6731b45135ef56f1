package send

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/internal/deferral"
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
	out, err := s.attempt(ctx, t, provider, release)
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

// committer is a [Provider] that may carry out its effects in the ledger's own transaction.
type committer interface {
	Commits() bool
	Commit(ctx context.Context, l *ledger.Ledger, pool *pgxpool.Pool, e ledger.Effect, body json.RawMessage) (
		ledger.Outcome, error)
}

// attempt reserves an effect, carries it out, and records the result.
func (s *Sender) attempt(ctx context.Context, t *task, provider Provider, release func() bool) (ledger.Outcome, error) {
	var body json.RawMessage
	if t.corrects != nil {
		body = t.corrects.Body()
	}
	if own, ok := s.Providers[t.rule.Provider].(committer); ok && own.Commits() {
		if t.tooOld { // in one transaction too, so that no crash makes it uncertain
			return s.Ledger.Transactor(refuseTooOld).Do(ctx, t.effect, nil)
		}
		ctx = deferral.With(ctx, deferral.Try{Again: t.putOff, Last: true})
		return own.Commit(ctx, s.Ledger, s.Pool, t.effect, body)
	}
	return s.Ledger.Relay(ctx, t.effect, func(ctx context.Context, a ledger.Attempt) (json.RawMessage, error) {
		if body != nil {
			a.Content = body
		}
		return provider.Call(ctx, t.effect.Kind, a)
	}, release)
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
