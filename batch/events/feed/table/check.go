package table

import (
	"context"
	"errors"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/schema/bilingual"
)

// Check returns why the table cannot be followed by its column. It reads the catalogue alone.
func (l Log) Check(ctx context.Context, tx pgx.Tx) error {
	_, err := l.describe(ctx, tx)
	return err
}

// Try implements [feed.Log].
func (l Log) Try(ctx context.Context) error {
	opened, err := l.open(ctx, nil, false, 0)
	if err != nil {
		return err
	}
	defer opened.Close()
	r := opened.(*reader)
	return r.explained(db.Snapshot(ctx, r.pool, func(tx pgx.Tx) error {
		t, err := l.describe(ctx, tx)
		if err == nil {
			_, err = tx.Exec(ctx, t.sql(`select t.* from TABLE limit 0`))
		}
		return err
	}))
}

// explained adds the remedy for a missing right: "reprise roles" does not reach another database.
func (r *reader) explained(err error) error {
	said, ok := errors.AsType[*pgconn.PgError](err)
	if !ok || said.Code != pgerrcode.InsufficientPrivilege || r.URL == nil {
		return err
	}
	return bilingual.Errorf("%w: in the source's database, grant select on %s and its sequence to %s",
		"%w: no banco da fonte, conceda select em %s e na sequência dela a %s",
		err, r.Table, r.pool.Config().ConnConfig.User)
}

const relationsSQL = partsSQL + `
	select to_regclass($1)::oid where to_regclass($1) is not null union select seqrelid from sequences`

// Relations returns what a reader must be allowed to read: the table, if it exists, and its sequence.
func (l Log) Relations(ctx context.Context) ([]uint32, error) {
	return db.Collect(ctx, l.Own, pgx.RowTo[uint32], relationsSQL, l.Table, l.Column)
}
