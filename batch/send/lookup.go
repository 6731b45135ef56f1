package send

import (
	"context"
	"fmt"
	"maps"
	"slices"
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
	searched := slices.DeleteFunc(slices.Collect(maps.Keys(s.Rules)), func(kind string) bool {
		return s.searcherOf(s.Rules[kind]) == nil
	})
	if len(searched) > 0 {
		if err := s.Ledger.BeginLookUps(ctx, searched, AnsweredReasons); err != nil {
			return false, err
		}
	}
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
			verdict, err := s.lookUp(ctx, provider, effect)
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
			case err != nil:
			case verdict == ledger.Unreachable:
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

// lookUp asks about one effect, by its values or by its key, and records the answer.
func (s *Sender) lookUp(ctx context.Context, provider Provider, effect ledger.UncertainEffect) (
	ledger.LookUpVerdict, error,
) {
	rule := s.Rules[effect.Kind]
	if searcher := s.searcherOf(rule); searcher != nil {
		verdict, trouble, err := s.Search(ctx, searcher, rule, effect.Key)
		if trouble != nil {
			s.Log.Warn("the look-up shows nothing", "effect", effect.Key, "why", trouble)
		}
		return verdict, err
	}
	answer, err := sentkey.LookUp(ctx, s.Pool, effect.Key, provider.LookUp)
	if err != nil {
		return "", fmt.Errorf("look up %s: %w", effect.Key, err)
	}
	return answer.Verdict, s.Ledger.RecordLookUp(ctx, effect.Key, effect.Version, answer)
}
