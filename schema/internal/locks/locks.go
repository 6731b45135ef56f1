// Package locks takes exclusive locks on tables that other programs use in an unknown order, without a deadlock.
//
// A session looks for a deadlock once, when it has waited for deadlock_timeout, and aborts itself if it finds one. A
// session that is not waiting at that moment is part of none. So a transaction that holds a lock waits for another only
// until well before anybody's next look. Then it frees all, and begins again with the table that it did not get.
package locks

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// Patience is how long tables in use are waited for.
const Patience = 10 * time.Second

// pause lets the sessions that waited behind an attempt do their work; after a shorter attempt it is as short.
const pause = 200 * time.Millisecond

// waits bound the wait for each table but the first, attempt by attempt. Many short attempts find a gap between
// transactions that use the tables in opposite orders, and a long one outlasts a slow transaction.
var waits = strings.Fields("20ms 20ms 20ms 100ms 20ms 20ms 20ms 1s")

// tablesSQL finds the tables that $1 names, with their partitions. SCHEMA.* stands for all tables of a schema.
const tablesSQL = `
	select c.oid, w.n, c.relispartition
	from unnest($1::text[]) with ordinality w(name, n), pg_namespace s, pg_class root, pg_class c
	where s.oid = root.relnamespace and c.relkind in ('r', 'p') and root.oid = coalesce(pg_partition_root(c.oid), c.oid)
		and (w.name in (s.nspname || '.' || root.relname, s.nspname || '.*')
			or w.name = root.relname and pg_table_is_visible(root.oid))`

// A table that this role may not lock is one that it cannot alter either.
const lockableSQL = `
	select oid::text from (` + tablesSQL + `) t where has_table_privilege(oid, 'update, delete, truncate')
	order by n, relispartition`

const orderSQL = `select set_config('reprise.tables', $1::text[]::text, true), set_config('reprise.wait', $2, true)`

// attemptSQL runs on the server, so that no delay of the network prolongs a wait. The first wait outlasts
// deadlock_timeout, because only then does the server cancel an autovacuum that is in the way.
const attemptSQL = `
do $$
declare
    look constant interval := current_setting('deadlock_timeout');
    before constant text := current_setting('lock_timeout');
    wait interval := least(look + interval '1 second', interval '10 seconds');
    next regclass;
begin
    foreach next in array current_setting('reprise.tables')::oid[] loop
        perform set_config('lock_timeout', greatest(1, (extract(epoch from wait) * 1000)::int)::text, true);
        execute format('lock table only %s in access exclusive mode %s', next, case when wait <= '0' then 'nowait' end);
        select least(least(min(waitstart), clock_timestamp()) + look * 0.5 - clock_timestamp(),
            current_setting('reprise.wait')::interval)
        into wait from pg_locks where not granted and waitstart > clock_timestamp() - look * 1.5
            and pid in (select pid from pg_locks join pg_database d on d.oid = database
                where d.datname = current_database());
    end loop;
    perform set_config('lock_timeout', before, true);
exception when lock_not_available or deadlock_detected then
    raise lock_not_available using message = format('table %s', next), table = next::oid;
end
$$`

// Take locks those of the tables that exist, until tx ends. It must not hold a lock on a table yet.
func Take(ctx context.Context, tx pgx.Tx, tables []string) error {
	rows, _ := tx.Query(ctx, lockableSQL, tables) // the rows have the error
	order, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		return fmt.Errorf("list the tables to lock: %w", err)
	}
	for n, end := 0, time.Now().Add(Patience); ; n++ {
		began := time.Now()
		if _, err := tx.Exec(ctx, orderSQL, order, waits[n%len(waits)]); err != nil {
			return fmt.Errorf("lock the tables: %w", err)
		}
		err := try(ctx, tx, attemptSQL)
		busy := inUse(err)
		if busy == nil || time.Now().After(end) {
			return err
		}
		order = slices.DeleteFunc(order, func(oid string) bool { return oid == busy.TableName })
		order = slices.Insert(order, 0, busy.TableName)
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(min(pause, time.Since(began))):
		}
	}
}

// Exec runs statements that seldom need the locks. It takes them only if the statements would have to wait.
func Exec(ctx context.Context, tx pgx.Tx, tables []string, statements string) error {
	if err := try(ctx, tx, "set local lock_timeout = '1ms';\n"+statements); inUse(err) == nil {
		return err
	}
	if err := Take(ctx, tx, tables); err != nil {
		return err
	}
	return try(ctx, tx, "set local lock_timeout = '"+Patience.String()+"';\n"+statements)
}

// try runs statements after a savepoint, so that a failure frees their locks.
func try(ctx context.Context, tx pgx.Tx, statements string) error {
	return pgx.BeginFunc(ctx, tx, func(savepoint pgx.Tx) error {
		return savepoint.Conn().PgConn().Exec(ctx, statements).Close()
	})
}

// inUse returns the server's error if a lock was not to be had, else nil.
func inUse(err error) *pgconn.PgError {
	if said, ok := errors.AsType[*pgconn.PgError](err); ok && said.Code == pgerrcode.LockNotAvailable {
		return said
	}
	return nil
}
