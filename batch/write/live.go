package write

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/rows/giveway"
	"reprise.dev/reprise/batch/internal/rows/stepwise"
	"reprise.dev/reprise/batch/internal/teamcode/teamsql"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/state"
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
		if chunk = chunk[written:]; len(busy) > 0 {
			sleep.For(ctx, time.Second)
		}
	}
	return nil
}

// errNeedsLater rolls back the beginning of a chunk, because its later events may lift a refusal.
var errNeedsLater = errors.New("a state depends on later events")

// FollowFree is [Writer.Follow] for one short transaction, which ends before the first event whose row is busy. It
// returns how many events it has written. If that is none, busy has the keys that are in the way.
func (w *Writer) FollowFree(ctx context.Context, r *Target, chunk []projection.Event) (
	written int, busy []string, err error,
) {
	sizer := w.sizerOf(r.Table)
	write := func(n int, way giveway.Way) error {
		return w.followBatch(ctx, r, chunk[:n], &liveBatch{batch{way: way, together: true}, n < len(chunk)}, sizer)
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
		if busy, err = busyKeysOf(err, nil); len(busy) == 0 {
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
	batch
	partial bool // more events of the chunk follow
}

// eventsOfKeys returns how many events at the start of a chunk write no more than so many keys.
func eventsOfKeys(chunk []projection.Event, most int) int {
	keys := map[string]bool{}
	for i := range chunk {
		if p := &chunk[i]; p.Leads() {
			if keys[p.Order] = true; len(keys) > most {
				return i
			}
		}
	}
	return len(chunk)
}

// followBatch writes events with one statement if it can, and otherwise stepwise. It sets their fates if it succeeds.
func (w *Writer) followBatch(ctx context.Context, r *Target, chunk []projection.Event, b *liveBatch,
	sizer *giveway.Sizer,
) error {
	led := slices.Clone(chunk)
	write := func(steps bool) error {
		return giveway.InTx(ctx, w.pool, r.Table, b.way, func(tx pgx.Tx, guard giveway.Guard) error {
			copy(led, chunk)
			b.guard = guard
			return w.follow(ctx, tx, r, led, b, steps)
		})
	}
	err := stepwise.ErrNeeded
	if r.Table.Follow != "" && !r.Table.SetsUnique() {
		err = write(false)
	}
	if needsSteps(err) {
		err = write(true)
	}
	if err == nil {
		copy(chunk, led)
		sizer.Observe(len(b.states), time.Since(b.locked))
	}
	return err
}

func (w *Writer) follow(ctx context.Context, tx pgx.Tx, r *Target, chunk []projection.Event, b *liveBatch, steps bool) (
	err error,
) {
	if !steps {
		if err := stepwise.Bypass(ctx, tx, r.Table); err != nil {
			return err
		}
	}
	states, history := chunk, historyOf(chunk)
	if r.Table.Folds() {
		if states, history, err = w.followFold(ctx, tx, r, chunk); err != nil {
			return err
		}
	}
	final := newestOf(states)
	if b.states, b.history = slices.Collect(maps.Values(final)), history; len(final) > 0 {
		if err := writeFollowed(ctx, tx, r.Table, b, final, steps); err != nil {
			return fmt.Errorf("write state: %w", err)
		}
	}
	for i := range chunk {
		p := &chunk[i]
		switch last := final[p.Order]; {
		case last != nil && last.Fate == projection.Poison &&
			(p == last || p.Leads() || p.Fate == projection.Stateless && r.Table.Folds()):
			p.Fate, p.Reason, p.Effects = projection.Poison, last.Reason, nil
		case !p.Leads() || p == last:
		case !r.Table.Folds():
			p.Fate = projection.Newer
		case last != nil && last.Fate == projection.Written:
			p.Fate = projection.Written
		default:
			p.Fate = projection.Unchanged
		}
	}
	return nil
}

func writeFollowed(ctx context.Context, tx pgx.Tx, t *state.Table, b *liveBatch, final map[string]*projection.Event,
	steps bool,
) error {
	if steps {
		if err := stepwise.Begin(ctx, tx, t); err != nil {
			return err
		}
	}
	if _, err := b.freeStates(t); err != nil {
		return err
	}
	if !steps {
		return followAtOnce(ctx, tx, t, final)
	}
	writer := stepwise.Writer{Tx: tx, Table: t, History: b.history, Partial: b.partial}
	if err := writer.Write(ctx, final); err != nil || len(writer.Dependent) == 0 {
		return err
	}
	return errNeedsLater
}

// followAtOnce writes final states with one statement, and sets their fates.
func followAtOnce(ctx context.Context, tx pgx.Tx, t *state.Table, final map[string]*projection.Event) error {
	for _, p := range final {
		if p.Delete {
			return stepwise.ErrNeeded
		}
	}
	_, given := projection.GivenBy(t, final)
	wrote, err := db.Collect(ctx, teamsql.Writer(tx), pgx.RowTo[string], t.Follow, given...)
	if err != nil {
		return err
	}
	rest := maps.Clone(final)
	for _, key := range wrote {
		if p := rest[key]; p != nil { // a trigger may have changed the key
			p.Fate = projection.Written
			delete(rest, key)
		}
	}
	if len(rest) == 0 {
		return nil
	}
	// The others are right already or superseded, unless a trigger skipped them.
	keys, given := projection.GivenBy(t, rest)
	stored, err := readVersions(ctx, tx, t, keys)
	if err != nil {
		return err
	}
	for key, p := range rest {
		switch {
		case stored[key] < p.Version:
			return stepwise.ErrNeeded
		case stored[key] > p.Version:
			p.Fate = projection.Newer
		default:
			p.Fate = projection.Unchanged
		}
	}
	wrong, err := tx.Exec(ctx, t.Wrong, given...)
	if err == nil && wrong.RowsAffected() > 0 {
		return stepwise.ErrNeeded
	}
	return err
}
