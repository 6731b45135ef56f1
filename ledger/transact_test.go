package ledger_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/ledger"
)

// booking returns a write that appends a row for each attempt, and then fails as told for any key.
func booking(t testing.TB, pool *pgxpool.Pool, failure func(key string) error) ledger.Write {
	t.Helper()
	execSQL(t, pool, `create table if not exists booked (key text, content jsonb)`)
	return func(ctx context.Context, tx pgx.Tx, attempts []ledger.Attempt) (answers []json.RawMessage, err error) {
		for _, a := range attempts {
			if _, err := tx.Exec(ctx, `insert into booked values ($1, $2)`, a.Key, a.Content); err != nil {
				return nil, err
			}
			if err := failure(a.Key); err != nil {
				return nil, err
			}
			answers = append(answers, fmt.Appendf(nil, "%q", a.Key))
		}
		return answers, nil
	}
}

func succeeds(string) error { return nil }

func transact(t testing.TB, by *ledger.Transactor, e ledger.Effect, want ledger.Did) {
	t.Helper()
	if out, err := by.Do(t.Context(), e, nil); err != nil || out.Did != want {
		t.Errorf("%s: did %q (%+v, %v), want %q", e.Key(), out.Did, out, err, want)
	}
}

// TestP1_Transact_OnceAmongRivals: two processes write each effect at the same time. Those that fail leave nothing, and
// do not harm the others of their groups.
func TestP1_Transact_OnceAmongRivals(t *testing.T) {
	t.Parallel()
	l, pool := open(t, ledger.Options{})
	write := booking(t, pool, func(key string) error {
		switch {
		case strings.Contains(key, "3:"):
			return errRefused
		case strings.Contains(key, "7:"):
			return errNoRoute
		}
		return nil
	})
	var applied atomic.Int64
	var all sync.WaitGroup
	for _, by := range []*ledger.Transactor{l.Transactor(write), with(t, pool, ledger.Options{}).Transactor(write)} {
		for i := range 200 {
			all.Go(func() {
				out, err := by.Do(t.Context(), effect(fmt.Sprint("ev-", i), ledger.Keep), nil)
				if err != nil {
					t.Error(err)
				} else if out.Did == ledger.DidApply {
					applied.Add(1)
				}
			})
		}
	}
	all.Wait()
	for sql, want := range map[string]int{
		`select count(*) from booked`: 160,
		`select count(*) from efeito_aplicado e where desfecho = 'aplicado' and resultado = to_jsonb(chave)
			and chave in (select key from booked)`: 160,
		`select count(*) from efeito_aplicado where desfecho = 'recusado' and chave like '%3:%'`:               20,
		`select count(*) from efeito_aplicado where livre and not pode_ter_saido and chave like '%7:%'`:        20,
		`select count(*) from (select from efeito_aplicado group by xmin::text having count(*) > 1 limit 1) x`: 1,
	} {
		if n := count(t, pool, sql); n != want {
			t.Errorf("%d, want %d: %s", n, want, sql)
		}
	}
	if n := applied.Load(); n != 160 {
		t.Errorf("%d calls report their effect as applied", n)
	}
}

// deafened loses the reply to one commit.
type deafened struct {
	net.Conn
	armed *atomic.Bool
	deaf  bool
}

func (c *deafened) Write(b []byte) (int, error) {
	c.deaf = strings.Contains(string(b), "commit\x00") && c.armed.Swap(false)
	return c.Conn.Write(b)
}

func (c *deafened) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if c.deaf {
		return 0, errors.Join(net.ErrClosed, c.Close())
	}
	return n, err
}

func TestP1_Transact_LostCommit(t *testing.T) {
	t.Parallel()
	_, pool := open(t, ledger.Options{})
	var armed atomic.Bool
	config := pool.Config()
	dial := config.ConnConfig.DialFunc
	config.ConnConfig.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := dial(ctx, network, address)
		return &deafened{Conn: conn, armed: &armed}, err
	}
	lossy, err := pgxpool.NewWithConfig(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(lossy.Close)
	by := with(t, lossy, ledger.Options{}).Transactor(booking(t, pool, func(string) error {
		armed.Store(true)
		return nil
	}))
	transact(t, by, effect("ev-1", ledger.Keep), ledger.DidApply)
	if n := count(t, pool, `select count(*) from booked`); n != 1 || armed.Load() {
		t.Errorf("%d rows; the commit kept its reply: %v", n, armed.Load())
	}
	transact(t, by, effect("ev-1", ledger.Keep), ledger.DidFind)
}

// TestP1_Transact_LostSession: the session ends between the write and its record. The effect is written again, once.
func TestP1_Transact_LostSession(t *testing.T) {
	t.Parallel()
	l, pool := open(t, ledger.Options{})
	write, tries := booking(t, pool, succeeds), 0
	by := l.Transactor(func(ctx context.Context, tx pgx.Tx, attempts []ledger.Attempt) ([]json.RawMessage, error) {
		answers, err := write(ctx, tx, attempts)
		if tries++; tries == 1 {
			_, _ = tx.Exec(ctx, `select pg_terminate_backend(pg_backend_pid())`)
		}
		return answers, err
	})
	transact(t, by, effect("ev-1", ledger.Keep), ledger.DidApply)
	if n := count(t, pool, `select count(*) from booked`); n != 1 || tries != 2 {
		t.Errorf("%d rows after %d tries", n, tries)
	}
}

// TestP1_Transact_AfterAnotherProvider: a request that may have reached the kind's earlier provider is not repeated as
// a write, although that provider would have known its key.
func TestP1_Transact_AfterAnotherProvider(t *testing.T) {
	t.Parallel()
	l, pool := open(t, ledger.Options{})
	reserve(t, l, effect("ev-1", ledger.Release))
	age(t, pool, time.Hour)
	by, e := l.Transactor(booking(t, pool, succeeds)), effect("ev-1", ledger.Keep)
	transact(t, by, e, ledger.DidUncertain)
	if n := count(t, pool, `select count(*) from booked`); n != 0 {
		t.Errorf("%d rows", n)
	}
	age(t, pool, time.Hour)
	decide(t, l, e.Key(), ledger.Resend)
	transact(t, by, e, ledger.DidApply)
}

func TestP1_Transact_Restored(t *testing.T) {
	t.Parallel()
	l, pool := open(t, ledger.Options{})
	by := l.Transactor(booking(t, pool, succeeds))
	execSQL(t, pool, `select efeito_interrompe()`)
	if _, err := by.Do(t.Context(), effect("ev-1", ledger.Keep), nil); !errors.Is(err, ledger.ErrInterrupted) {
		t.Errorf("error %v", err)
	}
	if n := count(t, pool, `select count(*) from booked`); n != 0 {
		t.Errorf("%d rows", n)
	}
}
