package store

import (
	"context"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/store/internal/base"
	"reprise.dev/reprise/ledger"
)

// This file forwards to package internal/sending.

// Decide records a reviewer's decision. For a re-send, or if effects wait for it, it inserts a job in the same
// transaction. The reviewer's own process sends nothing and needs no provider secret. Refused decisions are
// recorded too.
func (s *Store) Decide(ctx context.Context, effects *ledger.Ledger, decision ledger.Decision) (
	ledger.DecisionRecord, error,
) {
	return s.sendingService().Decide(ctx, effects, decision)
}

// AskProviders requests look-ups for uncertain effects, which a runner makes soon. It returns the number of effects
// that will be looked up, which leaves out those whose provider has no look-up. The reviewer's own process calls no
// provider and needs no provider secret.
func (s *Store) AskProviders(ctx context.Context, effects *ledger.Ledger, keys []string) (int64, error) {
	return s.sendingService().AskProviders(ctx, effects, keys)
}

// Corrections maps each kind of effect that puts another one right to that one.
func (s *Store) Corrections() map[string]string {
	return s.sendingService().Corrections()
}

// About returns the orders of effects, and the correct content where they have another one.
func (s *Store) About(ctx context.Context, keys []string) ([]query.About, error) {
	return s.sendingService().About(ctx, keys)
}

// Thread returns an effect with its corrections, given the key of any of them.
func (s *Store) Thread(ctx context.Context, effects *ledger.Ledger, key string) (query.Thread, error) {
	return s.sendingService().Thread(ctx, effects, key)
}

// StopSending stops the effects of a kind, or with "" all, for every host and client. Calls in flight finish, and the
// other effects wait. It returns false if that stop is in force already.
func (s *Store) StopSending(ctx context.Context, kind, note string) (stopped bool, err error) {
	return s.sendingService().StopSending(ctx, kind, note)
}

// LiftStop ends the stop of a kind, or with "" the stop of all; those of single kinds then stay. It returns false if
// there is no such stop.
func (s *Store) LiftStop(ctx context.Context, kind, note string) (lifted bool, err error) {
	return s.sendingService().LiftStop(ctx, kind, note)
}

// KnownKinds returns the kinds of effect that this host or the database knows of, sorted.
func (s *Store) KnownKinds(ctx context.Context) ([]string, error) {
	return s.sendingService().KnownKinds(ctx)
}

// Kinds returns the configured kinds of effect, sorted.
func (s *Store) Kinds() []string {
	return s.sharedEnv().Kinds()
}

// DismissFailures closes the open failures of a handler's live consumer between two positions, and returns their
// number. The events stay unprocessed.
func (s *Store) DismissFailures(ctx context.Context, handler string, first, last int64, note string) (int64, error) {
	return s.sendingService().DismissFailures(ctx, handler, first, last, note)
}

// LiveIsUp selects the checkpoint c of a live consumer that is in a slice, or has just ended one.
const LiveIsUp = base.LiveIsUp

// ForgetLive removes the checkpoint of a handler's live consumer that has stopped for good, and returns its position.
// The effects that wait for it are withdrawn.
func (s *Store) ForgetLive(ctx context.Context, handler string) (position int64, err error) {
	return s.sendingService().ForgetLive(ctx, handler)
}
