package deploy

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/change"
	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/accepted"
	"reprise.dev/reprise/batch/internal/arrival"
	"reprise.dev/reprise/batch/internal/check"
	"reprise.dev/reprise/batch/internal/past"
	"reprise.dev/reprise/batch/internal/roundtrip"
	"reprise.dev/reprise/ledger"
)

// Round is one look at all that may be due.
type Round struct {
	Since time.Time                  // what was compared or counted after this is recent enough
	Yield func(context.Context) bool // before each day: false ends the round. It may be nil.

	arrivals arrival.Arrivals // read once, for all handlers
}

// Tend compares the days that are due, concludes, and renews the checks that are outdated. It reports whether it has
// changed something that may give the queue work.
func (w *Watcher) Tend(ctx context.Context, r Round) (moved bool, err error) {
	if !w.Watches() {
		return false, nil
	}
	r.arrivals, err = arrival.Look(ctx, w.Pool) // After an error the round goes on, and counts every day.
	effects := past.NewLedger(w.Pool, w.Rules, w.Log)
	defer effects.Close()
	for _, h := range w.handlers {
		did, failed := w.tend(ctx, r, h, effects)
		moved = moved || did
		if failed != nil {
			err = errors.Join(err, fmt.Errorf("compare the code of %s: %w", h.Handler, failed))
		}
	}
	return moved, err
}

func (w *Watcher) tend(ctx context.Context, r Round, h *watchedHandler, effects *ledger.Ledger) (
	moved bool, err error,
) {
	v, err := w.read(ctx, roundtrip.Unprepared(w.Pool), h)
	if db.IsNoRows(err) { // other runners have newer code
		return false, nil
	}
	if err != nil {
		return false, err
	}
	moved, err = w.Store.Redeploy(ctx, h.Handler, w.Loaded)
	if err != nil || moved {
		return moved, err // the night's check goes first
	}
	if !v.isAtRest(r) {
		comparer, err := w.comparerOf(ctx, h, effects)
		if err != nil {
			return false, err
		}
		done, err := w.compareDays(ctx, r, v, comparer)
		if errors.Is(err, errDataChanged) {
			return true, nil
		}
		if err != nil || !done {
			return false, err
		}
		moved, err = w.conclude(ctx, h)
		if err != nil {
			return false, err
		}
	}
	for _, name := range h.schedules {
		outdated, err := check.Outdated(ctx, w.Pool, name, h.Handler, h.Days, r.Since, r.arrivals)
		if err != nil {
			return moved, err
		}
		for _, id := range outdated {
			queued, err := w.Store.RecheckUnder(ctx, id, w.tolerances[name])
			if err != nil {
				return moved, err
			}
			moved = moved || queued
		}
	}
	return moved, w.tidy(ctx, h)
}

// isAtRest reports whether a round has nothing to store, compare or conclude for a version.
func (v codeVersion) isAtRest(r Round) bool {
	isDue := func(d dueDay) bool { return d.need != needsNothing }
	if v.LacksValues || v.State == change.Open || slices.ContainsFunc(v.dueDays(r), isDue) {
		return false
	}
	return v.isRecorded(v.nextState(v.finding().Differences)) && len(v.daysToRefer()) == 0
}

// comparerOf prepares the comparison of a handler. It first stores the values of acceptances that have none yet: those
// of an earlier release, or of a host without the handler's table.
func (w *Watcher) comparerOf(ctx context.Context, h *watchedHandler, effects *ledger.Ledger) (*past.Comparer, error) {
	handler, err := w.Store.Handlers().Get(h.Handler)
	if err != nil {
		return nil, err
	}
	table, err := w.Store.Table(ctx, handler)
	if err != nil {
		return nil, err
	}
	err = db.InTx(ctx, w.Pool, func(tx pgx.Tx) error {
		return accepted.StoreValues(ctx, tx, h.Handler, handler.Types(), table, nil)
	})
	return &past.Comparer{
		Pool: w.Pool, Ledger: effects, Handler: handler, Handlers: w.Store.Handlers(), Table: table, Rules: w.Rules,
	}, err
}
