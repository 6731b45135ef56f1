package giveway_test

import (
	"testing"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/rows/giveway"
	"reprise.dev/reprise/schema/pgtest"
)

func TestP24_Watch_EndsALargeGroupThatTurnsSlow(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	var ofStatement error
	err := pgx.BeginFunc(t.Context(), pool, func(tx pgx.Tx) error {
		var pid int32
		if err := tx.QueryRow(t.Context(), `select pg_backend_pid()`).Scan(&pid); err != nil {
			return err
		}
		return giveway.Watch(t.Context(), pool, tx, pid, 200, func() error {
			_, ofStatement = tx.Exec(t.Context(), `select pg_sleep(20)`)
			return ofStatement
		})
	})
	if !giveway.Met(err) || ofStatement == nil {
		t.Errorf("the group ends with %v, and its statement with %v", err, ofStatement)
	}
}
