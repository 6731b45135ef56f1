package engine

import (
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
)

// replayWatcher has what the slices of one process share about their replays: the signal to stop, and how long each
// replay has been delayed.
type replayWatcher struct {
	mu      sync.Mutex
	watched map[string]*watchedReplay
	// failingSince records, for each replay, when a failing provider began to delay it.
	failingSince map[string]time.Time
	// closedUntil has the time until which a rule, such as sending hours, delays each replay.
	closedUntil map[string]time.Time
}

type watchedReplay struct {
	generation   int
	activeSlices int
	stopped      atomic.Bool
}

func newReplayWatcher() *replayWatcher {
	return &replayWatcher{
		watched: map[string]*watchedReplay{}, failingSince: map[string]time.Time{}, closedUntil: map[string]time.Time{},
	}
}

// watch returns a flag that becomes true when the replay's slices must stop. The generation is a counter that rises
// when the replay is queued again, and each generation gets its own flag.
func (w *replayWatcher) watch(id string, generation int) (stopped *atomic.Bool, unwatch func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	watched, ok := w.watched[id]
	if !ok || watched.generation != generation {
		watched = &watchedReplay{generation: generation}
		w.watched[id] = watched
	}
	watched.activeSlices++
	return &watched.stopped, func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		watched.activeSlices--
		if watched.activeSlices == 0 && w.watched[id] == watched {
			delete(w.watched, id)
		}
	}
}

func (w *replayWatcher) stopSlices(id string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if watched, ok := w.watched[id]; ok {
		watched.stopped.Store(true)
	}
}

// noteFailure records that a failure is delaying a replay. It returns the time that has passed since this process first
// recorded the delay.
func (w *replayWatcher) noteFailure(id string) time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	since, ok := w.failingSince[id]
	if !ok {
		w.failingSince[id] = time.Now()
		return 0
	}
	return time.Since(since)
}

func (w *replayWatcher) noteClosedUntil(id string, until time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.closedUntil[id] = until
}

func (w *replayWatcher) clearDelays(id string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.failingSince, id)
	delete(w.closedUntil, id)
}

func (w *replayWatcher) isClosedForLong(id string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return time.Until(w.closedUntil[id]) > time.Minute
}

const watchedReplaysSQL = `select id, estado as state, geracao as generation from reprocessamento where id = any($1)`

func (w *replayWatcher) stopOutdatedSlices(ctx context.Context, pool *pgxpool.Pool) error {
	w.mu.Lock()
	ids := slices.Collect(maps.Keys(w.watched))
	w.mu.Unlock()
	if len(ids) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	type replayRow struct {
		ID         string
		State      record.State
		Generation int
	}
	rows, err := db.Collect(ctx, pool, pgx.RowToStructByName[replayRow], watchedReplaysSQL, ids)
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, row := range rows {
		watched, ok := w.watched[row.ID]
		if ok && (row.State != record.Running || row.Generation != watched.generation) {
			watched.stopped.Store(true)
		}
	}
	return err
}

// Refresh reads the current state of each replay that this process is working on. If a replay was paused, cancelled or
// queued again, Refresh stops its slices.
func (e *Engine) Refresh(ctx context.Context) error { return e.watcher.stopOutdatedSlices(ctx, e.pool) }

// Halt ends the slices of a replay in this process.
func (e *Engine) Halt(id string) { e.watcher.stopSlices(id) }

// ClosedByRule reports whether a rule, such as sending hours, blocks a replay for more than a minute from now.
func (e *Engine) ClosedByRule(id string) bool { return e.watcher.isClosedForLong(id) }
