package runner

import (
	"context"
	"errors"
	"sync"
	"time"

	"reprise.dev/reprise/batch/judge/check"
	"reprise.dev/reprise/batch/record/retention"
	"reprise.dev/reprise/ledger/sleep"
)

// tendChecks judges open and lagging checks again, unless that was done within pause, and clears the rows of removed
// simulations.
func (r *Runner) tendChecks(ctx context.Context, pause time.Duration) error {
	return errors.Join(check.Revisit(ctx, r.pool, r.store.Reader, pause), retention.ClearAll(ctx, r.pool))
}

// keepTendingChecks is tendChecks for a daemon, beside its other work, until stop is called.
func (r *Runner) keepTendingChecks(ctx context.Context) (stop func()) {
	const every = time.Minute
	ctx, cancel := context.WithCancel(ctx)
	var loop sync.WaitGroup
	loop.Go(func() {
		for ctx.Err() == nil {
			if err := r.tendChecks(ctx, every); err != nil && ctx.Err() == nil {
				r.log.Warn("look after checks", "error", err)
			}
			sleep.For(ctx, every)
		}
	})
	return func() { cancel(); loop.Wait() }
}
