package teamsql

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
)

const (
	typeNamesSQL = `
		select coalesce(string_agg(format_type(type, null), ', ' order by place), '')
		from unnest($1::oid[]) with ordinality as parameter(type, place)`

	namedSQL = `
		select distinct d.refobjid from pg_proc p join pg_depend d on d.classid = p.tableoid and d.objid = p.oid
		where p.pronamespace = pg_my_temp_schema() and p.proname = 'reprise_ensaio'
			and d.refclassid = 'pg_class'::regclass`
)

// Relations returns the tables, views and sequences that SQL names. The database records those for a function, so the
// SQL becomes the body of a temporary one.
func Relations(ctx context.Context, pool *pgxpool.Pool, sql string) (named []uint32, err error) {
	err = Rehearse(ctx, pool, func(_ *Session, tx pgx.Tx) error {
		described, err := Describe(ctx, tx, sql)
		if err != nil {
			return err
		}
		var types string
		if err := tx.QueryRow(ctx, typeNamesSQL, pgx.QueryExecModeExec, described.ParamOIDs).Scan(&types); err != nil {
			return err
		}
		function := fmt.Sprintf("create function pg_temp.reprise_ensaio(%s) returns void begin atomic %s\n; end", types, sql)
		// Unlike Exec, this protocol takes a single statement.
		if _, err := tx.Conn().PgConn().ExecParams(ctx, function, nil, nil, nil, nil).Close(); err != nil {
			return err
		}
		named, err = db.Collect(ctx, tx, pgx.RowTo[uint32], namedSQL, pgx.QueryExecModeExec)
		return err
	})
	return named, err
}
