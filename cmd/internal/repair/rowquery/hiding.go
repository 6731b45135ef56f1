package rowquery

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/provider/statement"
	"reprise.dev/reprise/batch/teamcode/teamsql"
)

const (
	tableWithPartsSQL = `
		with recursive part(relation) as (
			select @table::oid union select inhrelid from part join pg_inherits on inhparent = relation)
		select relname::text from part join pg_class on oid = relation where relkind <> 'v'`
	// callsReaderSQL finds the team's functions that may read tables, which no plan shows.
	callsReaderSQL = `
		select exists (select from pg_proc called
			where proname = any(@names::name[]) and provolatile <> 'i' and pronamespace <> 'pg_catalog'::regnamespace
				and not exists (select from pg_depend where classid = called.tableoid and objid = called.oid and deptype = 'e'))`
)

// MayLoseRowsTo reports whether statements that run for one row may take another row out of the query. That is ruled
// out if, of all that the query reads, they write only the table of its id, and if it reads that table once and without
// an aggregate. withoutID are those of them that do not go by the id, and so may write other rows of that table too.
func (q Query) MayLoseRowsTo(ctx context.Context, pool *pgxpool.Pool, statements, withoutID []string) (bool, error) {
	isWritten, err := writtenBy(ctx, pool, statements)
	if err != nil || isWritten == nil {
		return false, err
	}
	var plan teamsql.Step
	var tableOfID uint32
	err = teamsql.Rehearse(ctx, pool, func(_ *teamsql.Session, tx pgx.Tx) error {
		described, err := teamsql.Describe(ctx, tx, "select id"+q.from())
		if err != nil {
			return err
		}
		tableOfID = described.Fields[0].TableOID
		plan, err = teamsql.Explain(ctx, tx, "select *"+q.from())
		return err
	})
	if err != nil {
		return false, explained(err)
	}
	var callsReader bool
	err = pool.QueryRow(ctx, callsReaderSQL, pgx.StrictNamedArgs{"names": q.calledNames()}).Scan(&callsReader)
	if err != nil || callsReader {
		return callsReader, err
	}
	ownTables, err := db.Collect(ctx, pool, pgx.RowTo[string], tableWithPartsSQL, pgx.StrictNamedArgs{"table": tableOfID})
	if err != nil {
		return false, err
	}
	isWrittenWithoutID, err := writtenBy(ctx, pool, withoutID)
	writesNeighbours := isWrittenWithoutID != nil && slices.ContainsFunc(ownTables, isWrittenWithoutID)
	return writesNeighbours || readsOtherRows(plan, ownTables, isWritten), err
}

// writtenBy returns nil if the statements write nothing.
func writtenBy(ctx context.Context, pool *pgxpool.Pool, statements []string) (func(table string) bool, error) {
	var written []string
	for _, text := range statements {
		parsed, err := statement.Parse(text)
		if err != nil {
			return nil, err
		}
		tables, mayWriteAny, err := parsed.WrittenTables(ctx, pool)
		if err != nil || mayWriteAny {
			return func(string) bool { return true }, err
		}
		written = append(written, tables...)
	}
	if len(written) == 0 {
		return nil, nil
	}
	return func(table string) bool { return slices.Contains(written, table) }, nil
}

func (q Query) calledNames() (names []string) {
	all := teamsql.Lex(string(q))
	for at, token := range all {
		if all.At(at + 1).Is("(") {
			names = append(names, token.Name())
		}
	}
	return names
}

// combiningSteps are the steps of a plan whose result for one row depends on others.
var combiningSteps = []string{"Aggregate", "WindowAgg", "Group", "Unique", "SetOp", "Recursive Union", "CTE Scan"}

// readsOtherRows reports whether what a plan returns for one row depends on written rows other than that one.
// ownTables has the table of the id, with its partitions. It is empty for an id that is computed or comes from a view.
func readsOtherRows(plan teamsql.Step, ownTables []string, isWritten func(string) bool) bool {
	scans := map[string]int{}
	for step := range plan.All() {
		if step.Relation != "" {
			scans[step.Relation]++
		}
	}
	for table, times := range scans {
		isOwn := slices.Contains(ownTables, table) || len(scans) == 1
		if isWritten(table) && (times > 1 || !isOwn) {
			return true
		}
	}
	for step := range plan.All() {
		if !slices.Contains(combiningSteps, step.Type) {
			continue
		}
		// The plan of a common table expression hangs elsewhere, so any table may be beneath its scan.
		inputs := step
		if step.CTE != "" {
			inputs = plan
		}
		for input := range inputs.All() {
			if input.Relation != "" && isWritten(input.Relation) {
				return true
			}
		}
	}
	return false
}
