package deploy

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/roundtrip"
	"reprise.dev/reprise/batch/handler/accepted"
	"reprise.dev/reprise/batch/judge/check"
	"reprise.dev/reprise/batch/judge/internal/arrival"
	"reprise.dev/reprise/batch/judge/internal/silence"
	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/ledger"
)

// Round has the options for one call of [Watcher.Tend].
type Round struct {
	// Since prevents repeated work. A day that was compared or counted after this time is not due for another routine
	// comparison or count.
	Since time.Time
	// Yield is called before each day, and ends the round by returning false. It may be nil.
	Yield func(context.Context) bool

	// arrivals says which hours of the archive have gained events. It is read once for all handlers.
	arrivals arrival.Arrivals
}

// Tend compares the days that are due, updates the findings of deploys, and queues outdated checks again. It reports
// whether the runner may have new work as a result.
func (w *Watcher) Tend(ctx context.Context, round Round) (hasNewWork bool, err error) {
	if !w.Watches() {
		return false, nil
	}
	// round.arrivals shows which days may have new events, so that the round can skip the other days. This is only an
	// optimization. If Look fails, the round goes on and counts the events of every day.
	round.arrivals, err = arrival.Look(ctx, w.Pool)
	effects := past.NewLedger(w.Pool, w.Rules, w.Log)
	defer effects.Close()
	for _, watched := range w.handlers {
		did, failed := w.tendHandler(ctx, round, watched, effects)
		hasNewWork = hasNewWork || did
		if failed != nil {
			err = errors.Join(err, fmt.Errorf("compare the code of %s: %w", watched.Handler, failed))
		}
	}
	return hasNewWork, err
}

func (w *Watcher) tendHandler(ctx context.Context, round Round, watched *watchedHandler, effects *ledger.Ledger) (
	hasNewWork bool, err error,
) {
	v, err := w.readCurrentVersion(ctx, roundtrip.Unprepared(w.Pool), watched)
	// There is no row if this process does not have the handler's current code.
	if db.IsNoRows(err) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	hasNewWork, err = w.Queue.Redeploy(ctx, watched.Handler, w.Loaded)
	if err != nil || hasNewWork {
		// Scheduled replays that were queued with the old code have just been switched to the new code, or cancelled.
		// The runner deals with them first, and the comparison waits for a later round.
		return hasNewWork, err
	}
	newComparer := sync.OnceValues(func() (*past.Comparer, error) { return w.comparerOf(ctx, watched, effects) })
	if !v.isAtRest(round) {
		comparer, err := newComparer()
		if err != nil {
			return false, err
		}
		// An acceptance from a host without the handler's configuration has not stored its values yet. That may have
		// to wait for a new trace of the consumer.
		err = db.InTx(ctx, w.Pool, func(tx pgx.Tx) error {
			return accepted.StoreValues(ctx, tx, watched.Handler, comparer.Handler.Types(), comparer.Table, nil)
		})
		if err != nil {
			err = message.NewError(message.Of(err)) // For a pass this is a failure, and no refusal.
			return false, errors.Join(err, silence.Listen(ctx, w.Pool, watched.Watch, round.Since, newComparer))
		}
		done, err := w.compareDays(ctx, round, v, comparer)
		if errors.Is(err, errDataChanged) {
			return true, nil
		}
		if err != nil || !done {
			return false, err
		}
		var outdated string
		hasNewWork, outdated, err = w.concludeChange(ctx, watched)
		if err == nil && outdated != "" {
			err = w.removeSimulation(ctx, outdated)
		}
		if err != nil {
			return false, err
		}
	}
	hasQueued, err := w.queueOutdatedChecks(ctx, round, watched)
	hasNewWork = hasNewWork || hasQueued
	if err != nil {
		return hasNewWork, err
	}
	if !hasNewWork {
		hasNewWork, err = w.lookBeyondDays(ctx, round, watched, newComparer)
	}
	return hasNewWork, errors.Join(err, w.removeObsolete(ctx, watched))
}

func (w *Watcher) queueOutdatedChecks(ctx context.Context, round Round, watched *watchedHandler) (
	hasQueued bool, err error,
) {
	for _, name := range watched.schedules {
		outdated, err := check.Outdated(ctx, w.Pool, name, watched.Handler, watched.Days, round.Since, round.arrivals)
		if err != nil {
			return hasQueued, err
		}
		for _, id := range outdated {
			queued, err := w.Queue.RecheckUnder(ctx, id, w.tolerances[name])
			if err != nil {
				return hasQueued, err
			}
			hasQueued = hasQueued || queued
		}
	}
	return hasQueued, nil
}

// isAtRest reports whether a round can skip the comparison of this version. It can if no day needs work, all accepted
// values are stored, and the finding is up to date and not open.
func (v codeVersion) isAtRest(round Round) bool {
	isDue := func(d dueDay) bool { return d.need != needsNothing }
	if v.LacksValues || v.State == change.Open || slices.ContainsFunc(v.dueDays(round), isDue) {
		return false
	}
	return v.isRecorded(v.nextState(v.sumUpDays().Differences)) && len(v.daysToRefer()) == 0
}

func (w *Watcher) comparerOf(ctx context.Context, watched *watchedHandler,
	effects *ledger.Ledger,
) (*past.Comparer, error) {
	handler, err := w.Reader.Handlers().Get(watched.Handler)
	if err != nil {
		return nil, err
	}
	table, err := w.Reader.Table(ctx, handler)
	return &past.Comparer{
		Pool: w.Pool, Ledger: effects, Handler: handler, Handlers: w.Reader.Handlers(), Table: table, Rules: w.Rules,
	}, err
}
