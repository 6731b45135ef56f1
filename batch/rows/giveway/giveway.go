// Package giveway keeps Reprise out of the way of the application that owns a table.
//
// A transaction that waits for one row while it holds others makes the application queue up behind those, and can make
// it the victim of a deadlock. So Reprise writes in short batches, and a batch that meets a locked row rolls back at
// once. [Try] then writes the batch without the busy keys, and its caller tries those again later.
//
// Suppose the application holds the row of key B, and a batch has A, B and C. The first attempt fails at B. The second
// one locks A and C, skips B, and commits. If B is not held itself, but a row that it refers to, the second attempt
// fails too. Then the batch is halved until B stands alone.
package giveway

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/teamcode/teamsql"
	"reprise.dev/reprise/schema"
)

const (
	// PostgreSQL cannot skip the locks that a foreign key, a unique index or a trigger takes, so these have a time
	// limit. It is far below the usual deadlock_timeout, and long enough for another session to extend a file.
	indirectWait = 25 * time.Millisecond
	// A transaction that holds no row yet may queue for one. Otherwise it would never get a row that is always in use.
	firstRowWait = 100 * time.Millisecond
)

// Way is how a transaction deals with rows that may be in use.
type Way int

// The ways, in the order in which [Try] takes them.
const (
	Hope  Way = iota // leave out no key; this costs nothing while no row is in use
	Claim            // lock the rows that are free, and leave out the keys of the others
	yield            // leave out all keys
)

// Guard prepares a transaction to write some keys, and returns those that it must leave out. A transaction calls it
// once, after it has taken Reprise's own locks, and before it locks a row of the team.
type Guard func(t *state.Table, keys []string) (busy []string, err error)

// errCancelled ends a transaction whose watch has seen it wait.
var errCancelled = errors.New("the transaction gave way to a lock")

// ErrOvertaken ends a transaction that may have overwritten what another has written meanwhile. It counts as a lock.
var ErrOvertaken = errors.New("the transaction gave way to another write")

// InTx runs a transaction that writes a table, and gives way: once it has called its guard, a lock ends it with an
// error that [Met] knows. Its statements that write the table go through [teamsql.Writer].
func InTx(ctx context.Context, pool *pgxpool.Pool, table *state.Table, way Way, write func(pgx.Tx, Guard) error) error {
	session, err := teamsql.SessionOf(ctx, pool)
	if err != nil {
		return err
	}
	var reachesTrigger bool
	if err := pool.QueryRow(ctx, triggersSQL, table.Tables()).Scan(&reachesTrigger); err != nil {
		return err
	}
	var beginner db.Beginner = pool
	if reachesTrigger && session.IsStrict() {
		beginner = strictBeginner{pool: pool, isolation: session.Isolation}
	}
	return db.InTx(ctx, beginner, func(tx pgx.Tx) error {
		if reachesTrigger {
			schema.ResetBeforeReuse(tx.Conn())
		}
		g := guarded{pool: pool, tx: tx, way: way, reachesTrigger: reachesTrigger}
		guard := func(t *state.Table, keys []string) ([]string, error) { return g.guard(ctx, t, keys) }
		err := write(session.ForWriting(tx), guard)
		if g.watch == nil {
			return err
		}
		if err == nil { // deferred triggers would otherwise run in the commit, which must not be cancelled
			_, err = tx.Exec(ctx, session.EnterSQL()+"; set constraints all immediate; "+session.LeaveSQL())
		}
		return cmp.Or(g.watch.stop(), err)
	})
}

// guarded is a transaction of [InTx].
type guarded struct {
	pool           *pgxpool.Pool
	tx             pgx.Tx
	way            Way
	reachesTrigger bool
	watch          *watch // nil: lock_timeout limits its waits
}

func (g *guarded) guard(ctx context.Context, t *state.Table, keys []string) (busy []string, err error) {
	if g.way == yield {
		return keys, nil
	}
	if g.way == Claim && len(keys) == 1 {
		if err := g.limitWait(ctx, firstRowWait); err != nil {
			return nil, err
		}
		if _, err := g.tx.Exec(ctx, t.Await, keys[0]); err != nil {
			return nil, err
		}
	}
	limit := indirectWait
	if g.reachesTrigger {
		var pid int32 // A pooler tells the client another one.
		if err := g.tx.QueryRow(ctx, `select pg_backend_pid()`).Scan(&pid); err != nil {
			return nil, err
		}
		limit, g.watch = 0, startWatch(ctx, g.pool, g.tx, pid, indirectWait)
	}
	if err := g.limitWait(ctx, limit); err != nil || g.way == Hope {
		return nil, err
	}
	return db.Collect(ctx, g.tx, pgx.RowTo[string], t.Claim, keys)
}

func (g *guarded) limitWait(ctx context.Context, most time.Duration) error {
	_, err := g.tx.Exec(ctx, fmt.Sprintf("set local lock_timeout = %d", most.Milliseconds()))
	return err
}

// Met reports whether a statement failed because it met a lock of another transaction, or lost a conflict with one. A
// trigger that raises the code of a lock has its own reasons, which must not be hidden behind a busy row.
func Met(err error) bool {
	var pg *pgconn.PgError
	if !errors.As(err, &pg) {
		return errors.Is(err, errCancelled) || errors.Is(err, ErrOvertaken)
	}
	hasMetLock := pg.Code == pgerrcode.LockNotAvailable && pg.Routine != "exec_stmt_raise"
	return hasMetLock || teamsql.IsConflict(err)
}

// Write writes the first n items of a batch with [InTx].
type Write func(n int, way Way) error

// Try calls write until it meets no lock, and returns how many of the n items that call took. It is at least one, whose
// key may have been left out.
func Try(n int, write Write) (taken int, err error) {
	if err := write(n, Hope); !Met(err) {
		return n, err
	}
	return TryClaiming(n, write)
}

// TryClaiming is [Try] for a statement that would wait for its rows unless they are claimed first.
func TryClaiming(n int, write Write) (taken int, err error) {
	for ; n > 0; n /= 2 {
		if err := write(n, Claim); !Met(err) {
			return n, err
		}
	}
	return 1, write(1, yield)
}
