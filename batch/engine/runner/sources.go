package runner

import (
	"context"
	"errors"
	"sync"
	"time"

	"reprise.dev/reprise/batch/events/source"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger/sleep"
)

// Sources has a daemon follow these, and a pass pull them before it fires slots. Every runner also pulls them before it
// plans a replay, and before an apply writes.
func (r *Runner) Sources(sources []*source.Source) { r.sources = sources }

// followSources follows each source on its own after a delay, until stop is called.
func (r *Runner) followSources(ctx context.Context, after time.Duration) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var all sync.WaitGroup
	for _, s := range source.Together(r.sources) {
		all.Go(func() {
			if sleep.For(ctx, after) {
				s.Follow(ctx)
			}
		})
	}
	return func() { cancel(); all.Wait() }
}

// pull pulls some sources at once. The status shows their errors; the runner goes on.
func (r *Runner) pull(ctx context.Context, sources []*source.Source) []source.Report {
	reports := make([]source.Report, len(sources))
	var all sync.WaitGroup
	for i, s := range source.Together(sources) {
		all.Go(func() {
			var err error
			if reports[i], err = s.Pull(ctx, s.LogProgress()); err != nil && !errors.Is(err, record.ErrHeld) {
				r.log.Warn("pull", "source", s.Name, "error", err)
			}
		})
	}
	all.Wait()
	return reports
}
