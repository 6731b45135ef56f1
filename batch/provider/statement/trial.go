package statement

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/teamcode/teamsql"
)

// A trial finds out whether the statements for two rows write the same rows of a table. Each runs on the tables as they
// were, and is rolled back. A row that was updated or deleted is no longer at its address, whatever SQL has done that.

// tableWrites counts the rows that were written in one table or partition.
type tableWrites struct {
	// Name is quoted and has its schema. Bare has neither, and Root is the table of a partition.
	Name, Bare, Root  string
	RootOID           uint32
	Inserted, Changed int64
	// Deleted is a part of Changed.
	Deleted int64
	// addresses are those of the rows that may be shared. IsSearchable is false if they cannot be found.
	addresses    []string
	IsSearchable bool
}

const (
	// countWritesSQL lets a trial search a table of up to 256 MB, which takes about a second.
	countWritesSQL = `
		select format('%s.%I', relnamespace::regnamespace, relname), relname::text,
			root::regclass::text, root, inserted, changed, pg_stat_get_xact_tuples_deleted(oid),
			has_table_privilege(oid, 'select') and has_schema_privilege(relnamespace, 'usage')
				and not row_security_active(oid) and greatest(relpages, 0) <= 32768
		from pg_class, coalesce(pg_partition_root(oid)::oid, oid) root, pg_stat_get_xact_tuples_inserted(oid) inserted,
			int8pl(pg_stat_get_xact_tuples_updated(oid), pg_stat_get_xact_tuples_deleted(oid)) changed
		where (@is_any::boolean or relname = any(@names::name[])) and relkind = 'r' and relpersistence <> 't'
			and oid >= 16384 and inserted + changed > 0`
	// markedRowsSQL relies on this: a write that was rolled back leaves its transaction's number in xmax.
	markedRowsSQL  = `select ctid::text from only %s where not xmax = '0' order by abs(age(xmax)::bigint) limit 10000`
	presentRowsSQL = `select ctid::text from only %s where ctid = any($1::text[]::tid[])`
	writtenRowsSQL = `select ctid::text from only %s where age(xmin) <= 0 limit 10000`
	hasAtMostSQL   = `select not exists (select from only %s offset $1)`
	// hasAllOrNoneSQL holds after an update of all rows, and after a delete of them.
	hasAllOrNoneSQL = `select count(*) in (0, $1::bigint) from (select from only %s limit $1::bigint + 1) present`
	// ownRowsSQL is a digest of the rows that were written since the transaction began.
	ownRowsSQL = `select coalesce(sum(hashtextextended((own.*)::text, 0)), 0)::text from only %s own where age(xmin) <= 0`
)

// countWrites returns the tables that some work has written.
func (s *Statement) countWrites(ctx context.Context, tx pgx.Tx, work func() error) ([]tableWrites, error) {
	tables := s.environment.reach.Load()
	count := func() ([]tableWrites, error) {
		return db.Collect(ctx, tx, pgx.RowToStructByPos[tableWrites], countWritesSQL,
			pgx.StrictNamedArgs{"names": tables.written, "is_any": tables.mayWriteAny})
	}
	before, err := count()
	if err == nil {
		err = work()
	}
	if err != nil {
		return nil, err
	}
	after, err := count()
	for i := range after {
		earlier := writesIn(before, after[i].Name)
		after[i].Inserted -= earlier.Inserted
		after[i].Changed -= earlier.Changed
		after[i].Deleted -= earlier.Deleted
	}
	return after, err
}

func writesIn(all []tableWrites, name string) tableWrites {
	if at := slices.IndexFunc(all, func(table tableWrites) bool { return table.Name == name }); at >= 0 {
		return all[at]
	}
	return tableWrites{}
}

func findAddresses(ctx context.Context, tx pgx.Tx, tables []tableWrites, searchSQL string) (err error) {
	for i := 0; err == nil && i < len(tables); i++ {
		if tables[i].IsSearchable {
			tables[i].addresses, err = db.Collect(ctx, tx, pgx.RowTo[string], fmt.Sprintf(searchSQL, tables[i].Name))
		}
	}
	return err
}

// keepAddresses keeps those of each table at which a row is present, or those at which none is.
func keepAddresses(ctx context.Context, tx pgx.Tx, tables []tableWrites, keepsPresent bool) error {
	for i, table := range tables {
		if len(table.addresses) == 0 {
			continue
		}
		present, err := db.Collect(ctx, tx, pgx.RowTo[string], fmt.Sprintf(presentRowsSQL, table.Name), table.addresses)
		if err != nil {
			return err
		}
		slices.Sort(present)
		tables[i].addresses = slices.DeleteFunc(slices.Clone(table.addresses), func(address string) bool {
			_, isPresent := slices.BinarySearch(present, address)
			return isPresent != keepsPresent
		})
	}
	return nil
}

// executeAndUndo returns the tables whose rows were changed, each with those of the
// suspects' addresses that were among them. A statement that is refused changes none.
func (s *Statement) executeAndUndo(ctx context.Context, tx pgx.Tx, values []gjson.Result, suspects []tableWrites) (
	[]tableWrites, error,
) {
	tables, err := s.countWrites(ctx, tx, func() error {
		_, err := s.execute(ctx, tx.Conn().PgConn(), [][]gjson.Result{values})
		return err
	})
	if err != nil && !teamsql.AboutValues(err) {
		return nil, err
	}
	tables = slices.DeleteFunc(tables, func(table tableWrites) bool { return table.Changed == 0 })
	for i := range tables {
		tables[i].addresses = writesIn(suspects, tables[i].Name).addresses
	}
	if err := keepAddresses(ctx, tx, tables, false); err != nil {
		return nil, err
	}
	return tables, tx.Conn().PgConn().Exec(ctx, undoStepSQL).Close()
}

// rehearse is [Statement.executeAndUndo] without the rows that stay away afterwards, which another session has changed.
func (s *Statement) rehearse(ctx context.Context, tx pgx.Tx, values []gjson.Result, suspects []tableWrites) (
	[]tableWrites, error,
) {
	tables, err := s.executeAndUndo(ctx, tx, values, suspects)
	if err != nil {
		return nil, err
	}
	return tables, keepAddresses(ctx, tx, tables, true)
}

// findChangedRows returns the addresses of the rows that the statement changes.
func (s *Statement) findChangedRows(ctx context.Context, tx pgx.Tx, values []gjson.Result) ([]tableWrites, error) {
	tables, err := s.rehearse(ctx, tx, values, nil)
	if err == nil {
		err = findAddresses(ctx, tx, tables, markedRowsSQL)
	}
	if err != nil {
		return nil, err
	}
	return s.rehearse(ctx, tx, values, tables)
}

// tryAndRollBack takes back whatever some work has written. It returns no error if the server has refused that work.
func tryAndRollBack(ctx context.Context, conn *pgconn.PgConn, work func() error) error {
	if err := conn.Exec(ctx, "savepoint reprise_try").Close(); err != nil {
		return err
	}
	if err := work(); err != nil && !teamsql.AboutSQL(err) && !teamsql.AboutValues(err) {
		return err
	}
	return conn.Exec(ctx, "rollback to reprise_try; release reprise_try").Close()
}
