package deploy

import (
	"cmp"
	"context"
	"errors"

	"reprise.dev/reprise/batch/judge/internal/rotation"
	"reprise.dev/reprise/batch/judge/internal/silence"
	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/record"
)

// lookBeyondDays looks for what the check of a day cannot see: a live consumer that has gone silent, and rows that have
// gone wrong without an event. It reports whether it queued a check.
func (w *Watcher) lookBeyondDays(ctx context.Context, round Round, watched *watchedHandler,
	newComparer func() (*past.Comparer, error),
) (queued bool, err error) {
	unheard := silence.Listen(ctx, w.Pool, watched.Watch, round.Since, newComparer)
	handler, err := w.Reader.Handlers().Get(watched.Handler)
	if err == nil && handler.State() != nil && (round.Yield == nil || round.Yield(ctx)) {
		rows := rotation.Rotation{
			Watch: watched.Watch, Pool: w.Pool, Reader: w.Reader, Queue: w.Queue,
			Schedules: watched.schedules, Zone: watched.zone,
			Tolerance: *cmp.Or(w.tolerances[watched.schedules[0]], &record.Tolerance{}), NewComparer: newComparer,
			PostponedAt: &watched.rotationPostponedAt,
		}
		queued, err = rows.Tend(ctx)
	}
	return queued, errors.Join(unheard, err)
}
