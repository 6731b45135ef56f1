package table

import (
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/ledger/sleep"
	"reprise.dev/reprise/schema/bilingual"
)

// An insert and nextval both hold this lock until their transaction is visible or gone. Every role sees all locks.
const writersSQL = `
	with locks as materialized (table pg_locks)
	select distinct l.virtualtransaction as id, l.pid, coalesce(
		(select concat_ws(', ', a.usename, nullif(a.application_name, ''), date_trunc('second', a.xact_start))
			from pg_stat_activity a where a.pid = l.pid),
		(select min(p.gid) from locks x join pg_prepared_xacts p on p.transaction = x.transactionid
			where x.virtualtransaction = l.virtualtransaction), '') as name
	from locks l
	where l.mode = 'RowExclusiveLock' and l.relation = any($1::text::oid[])
		and l.database = (select oid from pg_database where datname = current_database())
	order by 1`

// writer is an open transaction that may hold a number.
type writer struct {
	ID, Name string
	PID      *int32 // nil: it is prepared
}

func (w writer) blocks() error {
	if w.PID == nil {
		return bilingual.Errorf("waits for the prepared transaction %q, which may still commit an earlier row",
			"espera a transação preparada %q, que ainda pode gravar uma linha anterior", w.Name)
	}
	return bilingual.Errorf("waits for the transaction of process %d (%s), which may still commit an earlier row",
		"espera a transação do processo %d (%s), que ainda pode gravar uma linha anterior", *w.PID, w.Name)
}

// stillOpen returns those of the earlier writers that have not ended. One that seems gone may have been prepared, which
// can change its id; so can a restart of the server after that.
func stillOpen(earlier, now []writer) []writer {
	among := func(list []writer, w writer) bool {
		return slices.ContainsFunc(list, func(o writer) bool {
			return o.ID == w.ID || o.PID == nil && w.PID == nil && o.Name == w.Name
		})
	}
	gone := slices.ContainsFunc(earlier, func(w writer) bool { return w.PID != nil && !among(now, w) })
	return slices.DeleteFunc(now, func(w writer) bool { return !among(earlier, w) && (!gone || w.PID != nil) })
}

func (r *reader) readWriters(ctx context.Context) ([]writer, error) {
	return db.Collect(ctx, r.tx, pgx.RowToStructByName[writer], writersSQL, r.table.Locks)
}

// outlast drops the writers of the round that have ended. It gives them a second at first: most end within it.
func (r *reader) outlast(ctx context.Context) error {
	for pause := 2 * time.Millisecond; len(r.round.writers) > 0; pause *= 2 {
		now, err := r.readWriters(ctx)
		if err != nil {
			return err
		}
		r.round.writers = stillOpen(r.round.writers, now)
		if len(r.round.writers) == 0 || time.Since(r.round.began) > time.Second || !sleep.For(ctx, pause) {
			break
		}
	}
	return ctx.Err()
}
