package write

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/teamcode/teamsql"
)

// Restored is the result of a revert for some keys. A key that others have changed since the apply is in no field.
type Restored struct {
	Reverted int64
	Stay     []string // still as the apply left them: others have added to them or refer to them, or they are refused
	Refused  []string // those of Stay whose former values the database refuses
}

// Revert restores the rows of some keys from before an apply, in a transaction that [Begin] has prepared. t must be
// freshly read: its foreign keys decide.
func Revert(ctx context.Context, tx pgx.Tx, t *state.Table, execution string, keys []string) (r Restored, err error) {
	if r.Stay, err = lockRevertible(ctx, tx, t, execution, keys); err != nil || len(r.Stay) == 0 {
		return r, err
	}
	done := map[string]bool{}
	restore := func(some []string) error {
		restored, err := restoreRows(ctx, tx, t, execution, some)
		for _, key := range restored {
			done[key] = true
		}
		return err
	}
	refused := func(key string, _ error) error {
		r.Refused = append(r.Refused, key)
		return nil
	}
	err = bisect(ctx, tx, r.Stay, restore, refused)
	r.Reverted = int64(len(done))
	r.Stay = slices.DeleteFunc(r.Stay, func(key string) bool { return done[key] })
	return r, err
}

// RevertAtOnce is [Revert] with one statement, in which rows can trade values under a deferrable constraint. If the
// database refuses one key, all count as refused.
func RevertAtOnce(ctx context.Context, tx pgx.Tx, t *state.Table, execution string, keys []string) (
	r Restored, err error,
) {
	if r.Stay, err = lockRevertible(ctx, tx, t, execution, keys); err != nil {
		return r, err
	}
	var restored []string
	err = attempt(ctx, tx, func() (err error) {
		restored, err = restoreRows(ctx, tx, t, execution, r.Stay)
		return err
	})
	if Refused(err) {
		r.Refused = r.Stay
		return r, nil
	}
	slices.Sort(restored)
	r.Reverted = int64(len(restored))
	r.Stay = slices.DeleteFunc(r.Stay, func(key string) bool {
		_, found := slices.BinarySearch(restored, key)
		return found
	})
	return r, err
}

func restoreRows(ctx context.Context, tx pgx.Tx, t *state.Table, execution string, keys []string) ([]string, error) {
	return db.Collect(ctx, teamsql.Writer(tx), pgx.RowTo[string], state.WithoutWaiting(t.RevertSome), execution, keys)
}

// lockRevertible returns the keys that are as the apply left them. It is a statement of its own, because only one that
// starts after the rows are locked sees every reference to them.
func lockRevertible(ctx context.Context, tx pgx.Tx, t *state.Table, execution string, keys []string) ([]string, error) {
	revertible, err := db.Collect(ctx, tx, pgx.RowTo[string], state.WithoutWaiting(t.RevertibleSome), execution, keys)
	if lock := t.LockChildren(`select unnest($1::text[])`); err == nil && lock != "" {
		_, err = tx.Exec(ctx, state.WithoutWaiting(lock), revertible)
	}
	if err != nil {
		return nil, fmt.Errorf("lock the rows of %s: %w", t.Name, err)
	}
	return revertible, nil
}
