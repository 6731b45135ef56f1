package write

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/stepwise"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/state"
)

// Follow writes the states of a live consumer's chunk, guarded by version and without storing previous values. The
// events of keys whose state the database refuses become poison.
func (w *Writer) Follow(ctx context.Context, r *Target, chunk []projection.Event) error {
	led := slices.Clone(chunk)
	write := func(steps bool) error {
		return db.InTx(ctx, w.pool, func(tx pgx.Tx) error {
			copy(led, chunk)
			return w.follow(ctx, tx, r, led, steps)
		})
	}
	err := stepwise.ErrNeeded
	if r.Table.Follow != "" {
		err = write(false)
	}
	if needsSteps(err) {
		err = write(true)
	}
	if err == nil {
		copy(chunk, led)
	}
	return err
}

func (w *Writer) follow(ctx context.Context, tx pgx.Tx, r *Target, chunk []projection.Event, steps bool) (err error) {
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
	if steps {
		err = (&stepwise.Writer{Tx: tx, Table: r.Table, History: history}).Write(ctx, final)
	} else {
		err = followAtOnce(ctx, tx, r.Table, final)
	}
	if err != nil {
		return fmt.Errorf("write state: %w", err)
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

// followAtOnce writes final states with one statement, and sets their fates.
func followAtOnce(ctx context.Context, tx pgx.Tx, t *state.Table, final map[string]*projection.Event) error {
	if len(final) == 0 {
		return nil
	}
	for _, p := range final {
		if p.Delete {
			return stepwise.ErrNeeded
		}
	}
	_, given := projection.GivenBy(t, final)
	wrote, err := db.Collect(ctx, tx, pgx.RowTo[string], t.Follow, given...)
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
