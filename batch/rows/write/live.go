package write

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/rows/giveway"
	"reprise.dev/reprise/batch/teamcode/teamsql"
	"reprise.dev/reprise/ledger/sleep"
)

// Follow writes the states of a live consumer's chunk, guarded by version and without storing previous values. The
// events of keys whose state the database refuses become poison. It tries a busy row again until ctx ends.
func (w *Writer) Follow(ctx context.Context, r *Target, chunk []projection.Event) error {
	for len(chunk) > 0 {
		written, busy, err := w.FollowFree(ctx, r, chunk)
		if err != nil {
			return err
		}
		chunk = chunk[written:]
		if len(busy) > 0 {
			sleep.For(ctx, time.Second)
		}
	}
	return nil
}

// errNeedsLater rolls back the beginning of a chunk, because its later events may lift a refusal.
var errNeedsLater = errors.New("a state depends on later events")

// FollowFree is [Writer.Follow] for one short transaction, which ends before the first event whose row is busy. It
// returns how many events it has written. If that is none, busy has the keys that are in the way.
func (w *Writer) FollowFree(ctx context.Context, target *Target, chunk []projection.Event) (
	written int, busy []string, err error,
) {
	sizer := w.sizerOf(target.Table)
	write := func(n int, way giveway.Way) error {
		batch := &liveBatch{keyBatch{way: way, together: true}, n < len(chunk)}
		return w.followBatch(ctx, target, chunk[:n], batch, sizer)
	}
	for size := eventsOfKeys(chunk, sizer.Size()); ; {
		written, err = giveway.TryClaiming(size, write)
		if errors.Is(err, errNeedsLater) {
			busy, err = busyKeysOf(write(len(chunk), giveway.Claim), slices.Collect(maps.Keys(newestOf(chunk))))
			if len(busy) > 0 {
				return 0, busy, nil
			}
			return len(chunk), nil, err
		}
		busy, err = busyKeysOf(err, nil)
		if len(busy) == 0 {
			return written, nil, err
		}
		if written == 1 {
			return 0, busy, nil
		}
		// The first event is tried alone even if its row is busy, because it may then queue for that row.
		isBusy := setOf(busy)
		free := slices.IndexFunc(chunk, func(p projection.Event) bool { return p.Leads() && isBusy[p.Order] })
		size = max(free, 1)
	}
}

// liveBatch is the beginning of a live consumer's chunk, or all of it.
type liveBatch struct {
	keyBatch
	// partial says that more events of the chunk follow.
	partial bool
}

// eventsOfKeys returns how many events at the start of a chunk write no more than so many keys.
func eventsOfKeys(chunk []projection.Event, most int) int {
	keys := map[string]bool{}
	for i := range chunk {
		if p := &chunk[i]; p.Leads() {
			keys[p.Order] = true
			if len(keys) > most {
				return i
			}
		}
	}
	return len(chunk)
}

// followBatch writes events with one statement if it can, and otherwise stepwise. It sets their fates if it succeeds.
func (w *Writer) followBatch(ctx context.Context, target *Target, chunk []projection.Event, batch *liveBatch,
	sizer *giveway.Sizer,
) error {
	attempted := slices.Clone(chunk)
	write := func(steps bool) error {
		return giveway.InTx(ctx, w.pool, target.Table, batch.way, func(tx pgx.Tx, guard giveway.Guard) error {
			copy(attempted, chunk)
			batch.guard = guard
			return w.followInTx(ctx, tx, target, attempted, batch, steps)
		})
	}
	err := errStepsNeeded
	if target.Table.Follow != "" && !target.Table.SetsUnique() {
		err = write(false)
	}
	if needsSteps(err) {
		err = write(true)
	}
	if err == nil {
		copy(chunk, attempted)
		sizer.Observe(len(batch.states), time.Since(batch.locked))
	}
	return err
}

// followInTx writes the final state of each key in the caller's transaction, and gives every event its fate.
func (w *Writer) followInTx(ctx context.Context, tx pgx.Tx, target *Target, chunk []projection.Event, batch *liveBatch,
	steps bool,
) (err error) {
	if !steps {
		if err := Bypass(ctx, tx, target.Table); err != nil {
			return err
		}
	}
	states := chunk
	history := historyOf(chunk)
	if target.Table.Folds() {
		states, history, err = w.followFold(ctx, tx, target, chunk)
		if err != nil {
			return err
		}
	}
	final := newestOf(states)
	batch.states = slices.Collect(maps.Values(final))
	batch.history = history
	if len(final) > 0 {
		if err := writeFollowed(ctx, tx, target.Table, batch, final, steps); err != nil {
			return fmt.Errorf("write state: %w", err)
		}
	}
	for i := range chunk {
		event := &chunk[i]
		last := final[event.Order]
		isKeyRefused := last != nil && last.Fate == projection.Poison
		isStatelessInFold := event.Fate == projection.Stateless && target.Table.Folds()
		sharesFateOfKey := event == last || event.Leads() || isStatelessInFold
		switch {
		case isKeyRefused && sharesFateOfKey:
			event.Fate = projection.Poison
			event.Reason = last.Reason
			event.Effects = nil
		case !event.Leads() || event == last:
		case !target.Table.Folds():
			event.Fate = projection.Newer
		case last != nil && last.Fate == projection.Written:
			event.Fate = projection.Written
		default:
			event.Fate = projection.Unchanged
		}
	}
	return nil
}

// writeFollowed writes final states, stepwise or with one statement. It fails if one of their rows is busy.
func writeFollowed(ctx context.Context, tx pgx.Tx, table *state.Table, batch *liveBatch,
	final map[string]*projection.Event,
	steps bool,
) error {
	if steps {
		if err := Begin(ctx, tx, table); err != nil {
			return err
		}
	}
	if _, err := batch.freeStates(table); err != nil {
		return err
	}
	if !steps {
		return followAtOnce(ctx, tx, table, final)
	}
	writer := StepWriter{Tx: tx, Table: table, History: batch.history, Partial: batch.partial}
	if err := writer.Write(ctx, final); err != nil || len(writer.Dependent) == 0 {
		return err
	}
	return errNeedsLater
}

// followAtOnce writes final states with one statement, and sets their fates.
func followAtOnce(ctx context.Context, tx pgx.Tx, table *state.Table, final map[string]*projection.Event) error {
	for _, p := range final {
		if p.Delete {
			return errStepsNeeded
		}
	}
	_, given := projection.GivenBy(table, final)
	wrote, err := db.Collect(ctx, teamsql.Writer(tx), pgx.RowTo[string], table.Follow, given...)
	if err != nil {
		return err
	}
	rest := maps.Clone(final)
	for _, key := range wrote {
		// A trigger may have changed the key, so the statement may return one that it was not given.
		if p := rest[key]; p != nil {
			p.Fate = projection.Written
			delete(rest, key)
		}
	}
	if len(rest) == 0 {
		return nil
	}
	// The others are right already or superseded, unless a trigger skipped them.
	keys, given := projection.GivenBy(table, rest)
	stored, err := readVersions(ctx, tx, table, keys)
	if err != nil {
		return err
	}
	for key, event := range rest {
		switch {
		case stored[key] < event.Version:
			return errStepsNeeded
		case stored[key] > event.Version:
			event.Fate = projection.Newer
		default:
			event.Fate = projection.Unchanged
		}
	}
	wrong, err := tx.Exec(ctx, table.Wrong, given...)
	if err == nil && wrong.RowsAffected() > 0 {
		return errStepsNeeded
	}
	return err
}
