package locks_test

import (
	"context"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"golang.org/x/sync/errgroup"

	"reprise.dev/reprise/schema/internal/locks"
	"reprise.dev/reprise/schema/pgtest"
)

// TestTake_GivesWay: consumers that hold one table and ask for the other look for a deadlock before the longest
// attempt would end. None may find one.
func TestTake_GivesWay(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	if _, err := pool.Exec(t.Context(), `create table a (); create table b ()`); err != nil {
		t.Fatal(err)
	}
	const soon = `set local deadlock_timeout = '800ms';`
	working, stop := context.WithCancel(t.Context())
	var consumers errgroup.Group
	for _, transaction := range []string{`table a; select pg_sleep(0.05); table b`, `table b; select pg_sleep(0.05); table a`} {
		consumers.Go(func() error {
			for working.Err() == nil {
				if _, err := pool.Exec(t.Context(), soon+transaction); err != nil {
					return err
				}
			}
			return nil
		})
	}
	for pool.Stat().AcquireCount() < 10 {
		time.Sleep(10 * time.Millisecond)
	}
	err := pgx.BeginFunc(t.Context(), pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(t.Context(), soon); err != nil {
			return err
		}
		return locks.Take(t.Context(), tx, []string{"a", "b"})
	})
	t.Log("these consumers leave no gap, so it may give up:", err)
	stop()
	if err := consumers.Wait(); err != nil {
		t.Error(err)
	}
}
