package schema_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/pgtest"
)

const limitsSQL = `
	select concat_ws(' ', current_setting('statement_timeout'), current_setting('idle_in_transaction_session_timeout'),
		current_setting('lock_timeout'), current_setting('jit'))`

func TestPooler_TransactionsHaveTheLimits(t *testing.T) {
	t.Parallel()
	_, url := pgtest.Role(t, pgtest.New(t), `alter role %s set lock_timeout = '7s'`, `alter role %s set jit = on`)
	for _, mode := range []string{"exec", "simple_protocol"} {
		pool := open(t, url+"&pool_max_conns=1&default_query_exec_mode="+mode)
		var got string
		for _, o := range []pgx.TxOptions{{}, {IsoLevel: pgx.RepeatableRead, AccessMode: pgx.ReadOnly}} {
			err := pgx.BeginTxFunc(t.Context(), pool, o, func(tx pgx.Tx) error {
				return tx.QueryRow(t.Context(), limitsSQL).Scan(&got)
			})
			if err != nil || got != "30s 1min 0 off" {
				t.Errorf("%s: %q, %v", mode, got, err)
			}
		}
		if err := pool.QueryRow(t.Context(), limitsSQL).Scan(&got); err != nil || got != "0 0 7s on" {
			t.Errorf("%s leaves %q to the pooler's next client, %v", mode, got, err)
		}
	}
}

func TestPooler_StatementOutsideTransactionEnds(t *testing.T) {
	t.Parallel()
	url := pgtest.NewURL(t)
	pool, err := schema.Open(t.Context(), url+"&default_query_exec_mode=exec",
		schema.Options{StatementTimeout: 2 * time.Second, Lazy: true})
	if err != nil {
		t.Fatal(err)
	}
	defer pool.Close()
	var batch pgx.Batch
	batch.Queue(`select pg_sleep(3600)`)
	_, err = pool.Exec(t.Context(), `select pg_sleep(3600)`)
	for _, err := range []error{err, pool.SendBatch(t.Context(), &batch).Close()} {
		if !errors.Is(err, context.DeadlineExceeded) {
			t.Fatal(err)
		}
	}
	watcher := open(t, url)
	for end, sleeps := time.Now().Add(time.Minute), true; sleeps; time.Sleep(10 * time.Millisecond) {
		err := watcher.QueryRow(t.Context(), `select exists (select from pg_stat_activity
			where datname = current_database() and wait_event = 'PgSleep')`).Scan(&sleeps)
		if err != nil || time.Now().After(end) {
			t.Fatalf("the server still runs the statement: %v", err)
		}
	}
}
