package write_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/rows/write"
	"reprise.dev/reprise/batch/store/revert"
)

// hold runs a statement of the application, and keeps its locks until the transaction ends.
func (s *site) hold(sql string) pgx.Tx {
	s.Helper()
	tx, err := s.pool.Begin(s.Context())
	s.must(err)
	s.Cleanup(func() { _ = tx.Rollback(context.Background()) })
	_, err = tx.Exec(s.Context(), sql)
	s.must(err)
	return tx
}

// turn gives an apply one turn without a time limit, and returns its end with the last reason for waiting.
func (s *site) turn(r *write.Target) (end write.TurnEnd, why string) {
	s.Helper()
	end, err := s.writer.WriteShards(s.Context(), r, write.Turn{
		Over: func() bool { return false },
		Tell: func(m message.Message) error { why = m.String(); return nil },
	})
	s.must(err)
	return end, why
}

// revertUntilBusy reverts the last apply, and interrupts that once it has tried its busy rows several times.
func (s *site) revertUntilBusy() (why string) {
	s.Helper()
	ctx, interrupt := context.WithCancel(s.Context())
	defer interrupt()
	named := 0
	_, _, err := s.commands(s.pool).RevertWatched(ctx, fmt.Sprint(s.applies), func(p revert.Progress) {
		if why = p.Waiting.String(); why != "" {
			if named++; named > 4 {
				interrupt()
			}
		}
	})
	if !errors.Is(err, context.Canceled) {
		s.Fatalf("the revert ended beside a busy row: %v", err)
	}
	return why
}

func (s *site) wantValues(want string) {
	s.Helper()
	if got := s.text(`select string_agg(id || n, ' ' order by id) from conta`); got != want {
		s.Fatalf("the rows are %s, want %s", got, want)
	}
}

// timeouts collects the statements that have waited for a lock in vain.
type timeouts struct {
	mu         sync.Mutex
	statements []string
}

type statementKey struct{}

func (*timeouts) TraceQueryStart(ctx context.Context, _ *pgx.Conn, data pgx.TraceQueryStartData) context.Context {
	return context.WithValue(ctx, statementKey{}, data.SQL)
}

func (w *timeouts) TraceQueryEnd(ctx context.Context, _ *pgx.Conn, data pgx.TraceQueryEndData) {
	pg, failed := errors.AsType[*pgconn.PgError](data.Err)
	if failed && strings.Contains(pg.Message, "lock timeout") {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.statements = append(w.statements, fmt.Sprint(ctx.Value(statementKey{})))
	}
}

// traceTimeouts gives the site a pool whose waits are collected.
func (s *site) traceTimeouts() *timeouts {
	waited, config := new(timeouts), s.pool.Config()
	config.ConnConfig.Tracer = waited
	var err error
	s.pool, err = pgxpool.NewWithConfig(s.Context(), config)
	s.must(err)
	s.Cleanup(s.pool.Close)
	s.writer = write.New(s.pool, 1000, slog.New(slog.DiscardHandler))
	return waited
}

// shapes are the tables that take different statements.
var shapes = map[string]func(*testing.T) *site{
	"plain":         func(t *testing.T) *site { return newSite(t, `n int`) },
	"unique column": func(t *testing.T) *site { return withCode(t) },
	"fold": func(t *testing.T) *site {
		s := newSite(t, `n int`)
		s.table.Fold = true
		return s
	},
	"deletions": func(t *testing.T) *site {
		s := newSite(t, `n int`)
		s.wantFailed(s.live(s.event("Z", 1, remove)))
		return s
	},
	"child rows": func(t *testing.T) *site { return withLines(t, "sku") },
}

// withCode has a unique column that the handler writes, and never changes.
func withCode(t *testing.T) *site {
	s := newSite(t, `n int, codigo text unique`)
	s.table.Columns = append(s.table.Columns, replay.Column{Name: "codigo"})
	return s
}

// setEach archives an event for each of the keys A, B and C, and returns the first position.
func (s *site) setEach(version, n int) int64 {
	for _, key := range []string{"A", "B", "C"} {
		s.event(key, version, fmt.Sprintf(`{"set":%d,"more":{"codigo":%q,"linhas":[{"sku":"a","q":%[1]d}]}}`, n, key))
	}
	return s.last - 2
}

// TestP24_BusyRow: apply, revert and live consumer go past a row that the application holds, or stop before it. None of
// them waits for it with another row in hand.
func TestP24_BusyRow(t *testing.T) {
	t.Parallel()
	for name, shape := range shapes {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := shape(t)
			waited := s.traceTimeouts()
			s.wantFailed(s.live(s.setEach(1, 1)))
			const holdB = `update conta set n = n where id = 'B'`

			app := s.hold(holdB)
			r, _ := s.project(s.setEach(2, 2))
			if end, why := s.turn(r); end != write.Held || !strings.Contains(why, "the row of B in conta") {
				t.Fatalf("the turn ended with %d: %q", end, why)
			}
			s.wantValues("A2 B1 C2")
			s.must(app.Commit(t.Context()))
			if end, why := s.turn(r); end != write.NoShardLeft || why != "" {
				t.Fatalf("once the row is free, the turn ended with %d: %q", end, why)
			}
			s.wantValues("A2 B2 C2")
			if got := s.text(`select (escritos, iguais, mais_novos, concluida) from reprocessamento_parte`); got != "(3,0,0,t)" {
				t.Errorf("the shard counts %s, want three written events", got)
			}

			app = s.hold(holdB)
			if why := s.revertUntilBusy(); !strings.Contains(why, "the row of B in conta") {
				t.Errorf("the revert waits with %q", why)
			}
			s.wantValues("A1 B2 C1")
			s.must(app.Commit(t.Context()))
			s.wantRevert(3, 0)

			app = s.hold(holdB)
			r, chunk := s.read(s.setEach(3, 3))
			for _, want := range []int{1, 0} {
				n, _, err := s.writer.FollowFree(t.Context(), r, chunk)
				if err != nil || n != want {
					t.Fatalf("the live consumer wrote %d events, want %d: %v", n, want, err)
				}
				chunk = chunk[n:]
			}
			s.wantValues("A3 B1 C1")
			s.must(app.Commit(t.Context()))
			s.must(s.writer.Follow(t.Context(), r, chunk))
			s.wantValues("A3 B3 C3")

			for _, statement := range waited.statements {
				if statement != r.Table.Await {
					t.Errorf("this statement waited for a lock: %s", statement)
				}
			}
		})
	}
}

// totals has a trigger count the rows of each value in another table.
func totals(timing, handler string) string {
	return fmt.Sprintf(`
		create table soma (n int primary key, vezes int); insert into soma values (1, 0), (2, 0), (3, 0);
		create function some_um() returns trigger language plpgsql as $$
			begin update soma set vezes = vezes + 1 where n = new.n; return null; %s end $$;
		create constraint trigger some_um after insert on conta %s for each row execute function some_um()`, handler, timing)
}

const holdTotal = `update soma set vezes = 0 where n = 2`

// TestP24_IndirectLock: PostgreSQL has no way to skip these locks.
func TestP24_IndirectLock(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ tables, holds string }{
		"the row that it refers to": {
			`create table pai (n int primary key); insert into pai values (1), (2), (3);
				alter table conta add foreign key (n) references pai`,
			`select from pai where n = 2 for update`,
		},
		"a check that catches all errors": {
			`create table pai (n int primary key); insert into pai values (1), (2), (3);
				create function existe(valor int) returns boolean language plpgsql as 'begin
					perform from pai where n = valor for share; return found; exception when others then return false; end';
				alter table conta add check (existe(n))`,
			`select from pai where n = 2 for update`,
		},
		"a row that is being inserted":        {`select`, `insert into conta values ('B', 0, 0)`},
		"a row that a trigger writes":         {totals("", ""), holdTotal},
		"a trigger that catches all errors":   {totals("", "exception when others then return null;"), holdTotal},
		"a trigger that raises its own error": {totals("", "exception when others then raise 'no total';"), holdTotal},
		"a trigger that catches a cancel":     {totals("", "exception when query_canceled then return null;"), holdTotal},
		"a trigger that runs at the commit":   {totals("initially deferred", ""), holdTotal},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newSite(t, `n int`)
			s.exec(c.tables)
			for i, key := range []string{"A", "B", "C"} {
				s.event(key, 1, set(i+1))
			}
			app := s.hold(c.holds)
			r, _ := s.project(1)
			if end, why := s.turn(r); end != write.Held || !strings.Contains(why, "the row of B") {
				t.Fatalf("the turn ended with %d: %q", end, why)
			}
			s.wantValues("A1 C3")
			s.must(app.Commit(t.Context()))
			s.turn(r)
			s.wantValues("A1 B2 C3")
			if c.holds == holdTotal && s.text(`select array_agg(vezes) from soma`) != "{1,1,1}" {
				t.Error("the trigger has not counted each row once")
			}
		})
	}
}

// A transaction gives way also if no connection is left for its watch.
func TestP24_Unwatched(t *testing.T) {
	t.Parallel()
	s := newSite(t, `n int`)
	s.exec(totals("", ""))
	r, _ := s.project(s.event("B", 1, set(2)))
	s.hold(holdTotal)
	config := s.pool.Config()
	config.MaxConns, config.MinConns = 1, 0
	single, err := pgxpool.NewWithConfig(t.Context(), config)
	s.must(err)
	defer single.Close()
	s.writer = write.New(single, 1000, slog.New(slog.DiscardHandler))
	if end, why := s.turn(r); end != write.Held || !strings.Contains(why, "the row of B") {
		t.Errorf("the turn ended with %d: %q", end, why)
	}
}

func TestP24_BusyChildRow(t *testing.T) {
	t.Parallel()
	s := withLines(t, "sku")
	s.wantFailed(s.live(s.setEach(1, 1)))
	app := s.hold(`update linha set separada = true where conta = 'B'`)
	r, _ := s.project(s.setEach(2, 2))
	if end, why := s.turn(r); end != write.Held || !strings.Contains(why, "the row of B") {
		t.Fatalf("the turn ended with %d: %q", end, why)
	}
	s.wantLines("A:a2 B:a1 C:a2")
	s.must(app.Commit(t.Context()))
	s.turn(r)
	s.wantLines("A:a2 B:a2! C:a2")
}

// TestP24_OrdinaryLocks: an update does not conflict with a transaction that inserts a reference to its row.
func TestP24_OrdinaryLocks(t *testing.T) {
	t.Parallel()
	for name, shape := range shapes {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := shape(t)
			s.exec(`create table nota (conta text references conta)`)
			s.wantFailed(s.live(s.setEach(1, 1)))
			s.hold(`insert into nota values ('B')`)
			r, _ := s.project(s.setEach(2, 2))
			if end, why := s.turn(r); end != write.NoShardLeft {
				t.Fatalf("the apply waits: %s", why)
			}
			s.wantValues("A2 B2 C2")
			s.wantRevert(3, 0)
			r, chunk := s.read(s.setEach(3, 3))
			if n, _, err := s.writer.FollowFree(t.Context(), r, chunk); err != nil || n != 3 {
				t.Fatalf("the live consumer wrote %d of 3 events: %v", n, err)
			}
			s.wantValues("A3 B3 C3")
		})
	}
}

// A row whose unique value changes is written with it, and a row with a newer version is not written at all.
func TestP7_UniqueColumn(t *testing.T) {
	t.Parallel()
	s := withCode(t)
	s.eachWay(func(write func(int64) map[string]string) {
		s.event("C", 5, `{"set":5,"more":{"codigo":null}}`)
		s.exec(`insert into conta values ('A', 0, 0, 'a'), ('B', 0, 0, 'b'), ('C', 5, 5, null)`)
		first := s.event("A", 1, `{"set":1,"more":{"codigo":"a"}}`)
		s.event("B", 1, `{"set":1,"more":{"codigo":"B"}}`)
		s.event("C", 1, `{"set":1,"more":{"codigo":null}}`)
		s.wantFailed(write(first))
		s.wantRows("(A,1,1,a) (B,1,1,B) (C,5,5,)")
	})
}
