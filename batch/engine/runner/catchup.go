package runner

import (
	"context"
	"slices"
	"sync"
	"time"

	"reprise.dev/reprise/batch/events/archive"
	"reprise.dev/reprise/batch/events/source"
	"reprise.dev/reprise/ledger/sleep"
)

// A replay that worked on a stale archive would undo what the consumer has booked since the last pull. So a runner
// reads the sources before it plans a replay, and again before an apply writes. Where it cannot, it says so and goes
// on: the writer then leaves the rows that may hold more than the archive.

const (
	// catchUpFor is how long a runner waits for a process that follows a source, or for an open transaction there.
	catchUpFor   = 5 * time.Second
	catchUpEvery = 100 * time.Millisecond
	// For this long after a source could not be read, a job pulls once and does not wait. Else every job would be slow.
	impatientFor = time.Minute
)

// catchingUp lets one job at a time read the sources.
type catchingUp struct {
	sync.Mutex
	gaveUp time.Time
}

func (r *Runner) catchUpToPlan(ctx context.Context) error {
	for _, rule := range r.store.Rules() {
		if rule.IsStep { // The rows of a repair file come from no source.
			return nil
		}
	}
	now, err := r.store.Now(ctx)
	if err != nil {
		return err
	}
	return r.catchUp(ctx, func() ([]archive.UnreadSource, error) { return archive.UnreadSince(ctx, r.pool, now) })
}

func (r *Runner) catchUpToWrite(ctx context.Context, apply string) error {
	return r.catchUp(ctx, func() ([]archive.UnreadSource, error) {
		return archive.UnreadBeforeWrite(ctx, r.pool, apply)
	})
}

// catchUp pulls the unread sources that this host has, and waits for those that another process follows. A source that
// was never pulled is none of them, because its first pull pins its settings.
func (r *Runner) catchUp(ctx context.Context, findUnread func() ([]archive.UnreadSource, error)) error {
	r.catching.Lock()
	defer r.catching.Unlock()
	isImpatient := time.Since(r.catching.gaveUp) < impatientFor
	deadline := time.Now().Add(catchUpFor)
	unread, err := findUnread()
	for err == nil && len(unread) > 0 {
		r.pull(ctx, r.pullable(unread))
		if unread, err = findUnread(); err != nil || len(unread) == 0 {
			break
		}
		if isImpatient {
			return nil
		}
		mayCatchUp := slices.ContainsFunc(unread, func(s archive.UnreadSource) bool {
			return !s.HasFailed && (s.IsFollowed || len(r.pullable([]archive.UnreadSource{s})) > 0)
		})
		if !mayCatchUp || time.Now().After(deadline) || !sleep.For(ctx, catchUpEvery) {
			r.catching.gaveUp = time.Now()
			for _, s := range unread {
				r.log.Warn("the source cannot be read to its end, so the archive may lack events", "source", s.Name)
			}
			return ctx.Err()
		}
	}
	return err
}

// pullable returns this host's sources among the unread ones, unless another process has them.
func (r *Runner) pullable(unread []archive.UnreadSource) []*source.Source {
	return slices.DeleteFunc(slices.Clone(r.sources), func(own *source.Source) bool {
		return !slices.ContainsFunc(unread, func(s archive.UnreadSource) bool {
			return s.Name == own.Name && !s.IsFollowed
		})
	})
}
