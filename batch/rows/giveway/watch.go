package giveway

import (
	"cmp"
	"context"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
)

// A trigger with "exception when others" catches the error of a lock_timeout. It would skip its work in silence, or
// make the row look refused. So where a write can reach a trigger, another connection watches the transaction, and
// cancels a statement that waits. That handler does not catch a cancellation, and the transaction rolls back even if
// another does.

// triggersSQL follows the tables $1 to their partitions, and to the tables that their foreign keys' actions write.
// A check or a default that calls a function of the team counts as a trigger, also that of a column's domain.
const triggersSQL = `
	with recursive reached(relation) as (
		select unnest($1::text[]::regclass[])::oid
		union
		select next.relation from reached, lateral (
			select inhrelid from pg_inherits where inhparent = reached.relation
			union all
			select tgconstrrelid from pg_trigger join pg_constraint k on k.oid = tgconstraint
			where tgrelid = reached.relation and k.confrelid = tgrelid
				and array[k.confdeltype, k.confupdtype]::text[] && '{c,n,d}') next(relation))
	select exists (select from reached join pg_trigger on tgrelid = relation where not tgisinternal)
		or exists (select from reached join pg_constraint k on k.conrelid = relation and k.contype = 'c'
			join pg_depend d on d.classid = k.tableoid and d.objid = k.oid and d.refclassid = 'pg_proc'::regclass)
		or exists (select from reached join pg_attrdef k on k.adrelid = relation
			join pg_depend d on d.classid = k.tableoid and d.objid = k.oid and d.refclassid = 'pg_proc'::regclass)
		or exists (select from reached join pg_attribute on attrelid = relation and attnum > 0
			join pg_type declared on declared.oid = atttypid
			join pg_type domain on domain.oid in (declared.oid, declared.typelem) and domain.typtype = 'd', lateral (
				select domain.tableoid, domain.oid
				union all
				select tableoid, oid from pg_constraint where contypid in (domain.oid, domain.typbasetype)) part
			join pg_depend on classid = part.tableoid and objid = part.oid and refclassid = 'pg_proc'::regclass)`

const blockedSQL = `select cardinality(pg_blocking_pids($1)) > 0`

// cancelSQL spares a process that no longer waits: its transaction gives way all the same when its statement ends.
// $2 says that it is overdue.
const cancelSQL = `select pg_cancel_backend($1) where $2::boolean or cardinality(pg_blocking_pids($1)) > 0`

// blindFor is how long a look may take, for instance for want of a connection. A transaction that cannot be watched
// gives way too, before anybody's deadlock_timeout of a second is over.
const blindFor = 500 * time.Millisecond

// A large group was sized by the items before it. If its own are far slower, it must not hold its rows for all of them.
const (
	largestUntimedGroup = 16
	longestLargeGroup   = 500 * time.Millisecond
)

// watch is the look-out for one transaction.
type watch struct {
	stopped chan struct{}
	ended   chan error // errCancelled if the transaction has waited, or the error of a look
	// dueAt is zero for a transaction that may take any time.
	dueAt time.Time
}

func (w *watch) isOverdue() bool { return !w.dueAt.IsZero() && time.Now().After(w.dueAt) }

// sighting is the result of one look.
type sighting struct {
	blocked bool
	err     error
}

// Watch runs a team's own SQL for some items, and cancels it if it waits for a lock. Then it returns an error that [Met]
// knows, and the caller must roll the SQL back. pid is the process of the transaction, which has no lock_timeout.
func Watch(ctx context.Context, pool *pgxpool.Pool, tx pgx.Tx, pid int32, items int, run func() error) error {
	patience := indirectWait
	if items == 1 {
		patience = firstRowWait
	}
	var dueAt time.Time
	if items > largestUntimedGroup {
		dueAt = time.Now().Add(longestLargeGroup)
	}
	w := startWatchUntil(ctx, pool, tx, pid, patience, dueAt)
	err := run()
	return cmp.Or(w.stop(), err)
}

func startWatch(ctx context.Context, pool *pgxpool.Pool, tx pgx.Tx, pid int32, patience time.Duration) *watch {
	return startWatchUntil(ctx, pool, tx, pid, patience, time.Time{})
}

func startWatchUntil(ctx context.Context, pool *pgxpool.Pool, tx pgx.Tx, pid int32, patience time.Duration,
	dueAt time.Time,
) *watch {
	w := &watch{stopped: make(chan struct{}), ended: make(chan error, 1), dueAt: dueAt}
	session := tx.Conn().PgConn()
	go func() {
		err := w.awaitLock(ctx, pool, pid, patience)
		for over := err == nil; !over; over = w.isOverIn(indirectWait) {
			w.cancel(ctx, pool, session, pid) // it is repeated, since it may be lost, or fall between two statements
		}
		w.ended <- err
	}()
	return w
}

// cancel ends the statement of the watched transaction. Some proxies drop the protocol's request for that, so another
// connection asks the server. The request is only for the case that there is no such connection, or no such right.
//
// The watch ends only after this call, and the transaction after the watch. So no later statement is hit.
func (w *watch) cancel(ctx context.Context, pool *pgxpool.Pool, session *pgconn.PgConn, pid int32) {
	asking, stopAsking := context.WithTimeout(ctx, indirectWait)
	defer stopAsking()
	conn, err := pool.Acquire(asking)
	if err == nil {
		waiting, stopWaiting := context.WithTimeout(ctx, blindFor/2)
		defer stopWaiting()
		_, err = conn.Exec(waiting, cancelSQL, pid, w.isOverdue())
		conn.Release()
	}
	if err != nil {
		requesting, stopRequesting := context.WithTimeout(ctx, blindFor)
		defer stopRequesting()
		_ = session.CancelRequest(requesting)
	}
}

// awaitLock returns why the transaction must give way; nil if the watch is stopped first.
func (w *watch) awaitLock(ctx context.Context, pool *pgxpool.Pool, pid int32, patience time.Duration) error {
	for wasBlocked := false; !w.isOverIn(patience / 2); {
		// The look is not waited for at the end: it may need the connection that the transaction is about to free.
		look := make(chan sighting, 1)
		go func() {
			var s sighting
			s.err = pool.QueryRow(ctx, blockedSQL, pid).Scan(&s.blocked)
			look <- s
		}()
		select {
		case <-w.stopped:
			return nil
		case <-time.After(blindFor):
			return errCancelled
		case s := <-look:
			if s.err != nil {
				return s.err
			}
			// One sighting may be a moment's wait for another session that extends a file.
			if (s.blocked && wasBlocked) || w.isOverdue() {
				return errCancelled
			}
			wasBlocked = s.blocked
		}
	}
	return nil
}

// isOverIn waits for a while, and reports whether the watch is stopped.
func (w *watch) isOverIn(d time.Duration) bool {
	select {
	case <-w.stopped:
		return true
	case <-time.After(d):
		return false
	}
}

// stop ends the watch, so that no cancellation follows. It returns why the transaction must roll back, if it must.
func (w *watch) stop() error {
	close(w.stopped)
	return <-w.ended
}
