package schema_test

import (
	"context"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/pgtest"
)

// TestPlans_ChangedTypeReadOnce, by a query or by a batch, and not once on each connection that had prepared the
// statement.
func TestPlans_ChangedTypeReadOnce(t *testing.T) {
	t.Parallel()
	const sql = `select array_agg(pedido_id) from comissao`
	for name, read := range map[string]func(*pgxpool.Conn) error{
		"query": func(conn *pgxpool.Conn) error {
			var orders []string
			return conn.QueryRow(context.Background(), sql).Scan(&orders)
		},
		"batch": func(conn *pgxpool.Conn) error {
			batch := &pgx.Batch{}
			batch.Queue(`select 1`)
			batch.Queue(sql).QueryRow(func(row pgx.Row) error {
				var orders []string
				return row.Scan(&orders)
			})
			return conn.SendBatch(context.Background(), batch).Close()
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			testAChangedTypeIsFoundOutOnce(t, read)
		})
	}
}

func testAChangedTypeIsFoundOutOnce(t *testing.T, read func(*pgxpool.Conn) error) {
	t.Helper()
	const conns = 8
	pool, err := schema.Open(t.Context(), pgtest.NewURL(t), schema.Options{MaxConns: conns})
	if err != nil {
		t.Fatal(err)
	}
	defer pool.Close()
	refused := 0
	onAll := func() {
		taken := make([]*pgxpool.Conn, conns)
		for i := range taken {
			if taken[i], err = pool.Acquire(context.Background()); err != nil {
				t.Fatal(err)
			}
			if err := read(taken[i]); err != nil {
				t.Log(err)
				refused++
			}
		}
		for _, conn := range taken {
			conn.Release()
		}
	}
	onAll()
	if _, err := pool.Exec(t.Context(), `alter table comissao alter column pedido_id type varchar`); err != nil {
		t.Fatal(err)
	}
	onAll()
	onAll()
	prepared := pool.Config().ConnConfig.DefaultQueryExecMode == pgx.QueryExecModeCacheStatement
	if prepared && refused != 1 || refused > 1 {
		t.Errorf("%d statements were refused", refused)
	}
}

// A function in PL/pgSQL keeps its plans for the whole session, so only another connection gets past this error.
func TestPlans_ChangedTypeInsideAFunction(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	connection, err := pool.Acquire(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer connection.Release()
	const insertSQL = `insert into notes values ('a')`
	_, err = connection.Exec(t.Context(), `
		create table notes (body text);
		create function check_note() returns trigger language plpgsql as $$
		begin perform length(new.body); return new; end $$;
		create trigger check_note before insert on notes for each row execute function check_note();
		`+insertSQL+`;
		alter table notes alter column body type varchar;
		commit;
		`+insertSQL)
	if !schema.StalePlan(err) {
		t.Fatalf("want an obsolete plan: %#v", err)
	}
	connection.Release()
	if kept := pool.Stat().IdleConns(); kept > 0 {
		t.Errorf("the pool has kept %d connections", kept)
	}
	_, err = pool.Exec(t.Context(), `select from notes where 1`)
	if err == nil || schema.StalePlan(err) {
		t.Errorf("another mismatch of types counts as an obsolete plan: %v", err)
	}
}
