package send

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"reprise.dev/reprise/batch/provider/sentkey"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema"
)

// LookUp makes all due look-ups of uncertain effects.
func (s *Sender) LookUp(ctx context.Context) error {
	for {
		if mayHaveMore, err := s.lookUpPage(ctx, &SweepReport{}); err != nil || !mayHaveMore {
			return err
		}
	}
}

// lookUpPage asks providers about a page of uncertain effects. After some consecutive failures it skips the rest of the
// page, so that an unreachable provider does not cause a failed look-up for every effect.
func (s *Sender) lookUpPage(ctx context.Context, report *SweepReport) (mayHaveMore bool, err error) {
	const (
		concurrency  = 16
		pageSize     = 500
		mostFailures = 16
	)
	due, err := s.Ledger.DueLookUps(ctx, pageSize)
	if err != nil {
		return false, fmt.Errorf("due look-ups: %w", err)
	}
	var consecutiveFailures atomic.Int64
	var mu sync.Mutex
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(concurrency)
	for _, effect := range due {
		provider, ok := s.Providers[s.Rules[effect.Kind].Provider]
		if !ok || consecutiveFailures.Load() >= mostFailures {
			continue
		}
		group.Go(func() error {
			answer, err := sentkey.LookUp(ctx, s.Pool, effect.Key, provider.LookUp)
			if err != nil {
				return fmt.Errorf("look up %s: %w", effect.Key, err)
			}
			err = s.Ledger.RecordLookUp(ctx, effect.Key, effect.Version, answer)
			mu.Lock()
			defer mu.Unlock()
			switch {
			case schema.RefusedRow(err):
				s.Log.Error("the answer to a look-up cannot be recorded", "effect", effect.Key, "error", err)
				if report.Stuck == nil {
					report.Stuck = map[string]string{}
				}
				report.Stuck[effect.Key] = err.Error()
				return nil
			case answer.Verdict == ledger.Unreachable:
				consecutiveFailures.Add(1)
			default:
				consecutiveFailures.Store(0)
				report.LookedUp++
			}
			return err
		})
	}
	return len(due) == pageSize, group.Wait()
}
