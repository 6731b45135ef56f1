package importer

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/events/archive"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/schema/failpoint"
)

// loader writes into the archive, a parcel in each transaction.
type loader struct {
	archive.Appender
	begin   db.Beginner // the pool; in a dry run, its transaction, which is rolled back
	news    bool        // for live consumers
	release func()      // of the archive's lock, while it is held
}

const prefixesSQL = `select array(select distinct ajustes->>'id_prefix' from fonte where ajustes->>'id_prefix' <> '')`

// readPrefixes lets the loader recognise the export of a source that is imported without the source's prefix.
func (l *loader) readPrefixes(ctx context.Context, q db.Querier) error {
	err := q.QueryRow(ctx, prefixesSQL).Scan(&l.Prefixes)
	if err != nil && !hasCode(err, pgerrcode.InsufficientPrivilege) {
		return fmt.Errorf("read the sources: %w", err)
	}
	return nil
}

func (l *loader) load(ctx context.Context, p parcel) (out []archive.Outcome, err error) {
	if len(p.rows)+len(p.ignoredAt) == 0 {
		return nil, nil
	}
	err = db.InTx(ctx, l.begin, func(tx pgx.Tx) error {
		if out, err = l.Append(ctx, tx, p.rows, l.news); err != nil {
			return err
		}
		return archive.Ignore(ctx, tx, p.ignoredPositions(out))
	})
	if err == nil {
		failpoint.Hit(failpoint.MidImport)
	}
	return out, err
}

// hold locks the archive until [loader.unlock], so that numbers which are given in advance stay free.
func (r *run) hold(ctx context.Context) (err error) {
	if l := r.loader; !l.Held && !l.Dry {
		l.release, err = archive.Hold(ctx, r.pool)
		l.Held = err == nil
	}
	return err
}

func (l *loader) unlock() {
	if l.Held {
		l.release()
		l.Held = false
	}
}

// recognise finds the rows that are archived under other ids, so that they get no new numbers.
func (r *run) recognise(ctx context.Context, f *fileRun, rows []decode.Row) error {
	if aliased, err := r.loader.Aliased(ctx, r.pool, rows); err != nil || !aliased {
		return err
	}
	if !f.source.Piped() { // nobody must wait for a pipe
		if err := r.hold(ctx); err != nil {
			return err
		}
	}
	return pgx.BeginFunc(ctx, r.loader.begin, func(tx pgx.Tx) error {
		out, err := r.loader.Compare(ctx, tx, rows)
		for i, o := range out {
			if !o.New {
				rows[i].Names.Archived = string(o.ID)
			}
		}
		return err
	})
}

func hasCode(err error, code string) bool {
	var pg *pgconn.PgError
	return errors.As(err, &pg) && pg.Code == code
}
