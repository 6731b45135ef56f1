package statement

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/batch/teamcode/teamsql"
	"reprise.dev/reprise/ledger"
)

// A foreign key says that rows belong to a planned one, however many they are. It may also delete rows of which the
// file says nothing.

// foreignKey leads from a table that the statement may write to another, or to the same.
type foreignKey struct {
	ChildOID, ParentOID uint32
	// Child is quoted and has its schema. Columns and Targets are lists in SQL.
	Child, Columns, Targets string
	// Cascades says that a delete in the parent deletes rows here. IsNamed says that the statement's own code does too.
	Cascades, IsNamed bool
}

const foreignKeysSQL = `
	select conrelid, confrelid, format('%s.%I', relnamespace::regnamespace, relname),
		(select string_agg(quote_ident(attname), ', ' order by place) from unnest(conkey) with ordinality key(number, place)
			join pg_attribute on attrelid = conrelid and attnum = number),
		(select string_agg(quote_ident(attname), ', ' order by place) from unnest(confkey) with ordinality key(number, place)
			join pg_attribute on attrelid = confrelid and attnum = number),
		confdeltype = 'c', coalesce(relname = any(@deleted::name[]), false)
	from pg_constraint join pg_class on pg_class.oid = conrelid
	where contype = 'f' and conparentid = 0 and (@is_any::boolean or relname = any(@written::name[]))`

// readForeignKeys takes the result of [Statement.reachedCode].
func readForeignKeys(ctx context.Context, q db.Querier, tables *reach, code []string) ([]foreignKey, error) {
	var deleted []string
	for _, text := range code {
		all := teamsql.Lex(text)
		for at, token := range all {
			if token.Is("from") && all.At(at-1).Is("delete") {
				deleted = append(deleted, bareTableAt(all, at+1))
			}
		}
	}
	return db.Collect(ctx, q, pgx.RowToStructByPos[foreignKey], foreignKeysSQL,
		pgx.StrictNamedArgs{"written": tables.written, "is_any": tables.mayWriteAny, "deleted": deleted})
}

// sumOf adds up the partitions of a table.
func sumOf(writes []tableWrites, rootOID uint32) (sum tableWrites) {
	for _, table := range writes {
		if table.RootOID == rootOID {
			sum.Root = table.Root
			sum.Inserted += table.Inserted
			sum.Changed += table.Changed
			sum.Deleted += table.Deleted
		}
	}
	return sum
}

// countCascades returns how many rows cascades have deleted, by table. ownRows is the number that the server has
// reported, which lacks those rows.
func (r *reach) countCascades(writes []tableWrites, ownRows int64) map[uint32]int64 {
	byTable := map[uint32]int64{}
	for _, key := range r.foreignKeys {
		deleted := sumOf(writes, key.ChildOID).Deleted
		switch {
		case !key.Cascades || deleted == 0 || sumOf(writes, key.ParentOID).Deleted == 0:
		case !key.IsNamed:
			byTable[key.ChildOID] = deleted
		case key.ChildOID == key.ParentOID && r.isCountedByTag && deleted > ownRows:
			byTable[key.ChildOID] = deleted - ownRows
		}
	}
	return byTable
}

// judgeCascades looks at every transaction, because the rows of a canary may have no children.
func (s *Statement) judgeCascades(ctx context.Context, work transactionWork, results []Result) error {
	var ownRows int64
	for _, result := range results {
		ownRows += result.Rows
	}
	var described []string
	for table, rows := range s.environment.reach.Load().countCascades(results[0].writes, ownRows) {
		described = append(described, sumOf(results[0].writes, table).describe(rows))
	}
	if described == nil || s.watch.hasCascaded {
		return nil
	}
	if len(work.attempts) > 1 {
		return errTooManyEffects // The finding has to name the row whose children they are.
	}
	slices.Sort(described)
	err := s.judge(ctx, work.tx, s.findingAt(slips.Cascade, work.attempts[0], strings.Join(described, ", ")))
	s.watch.hasCascaded = err == nil
	return err
}

// childrenSQL counts the rows that refer to some planned rows, apart by whether this transaction has written them.
const childrenSQL = `
	select json_build_array(count(*) filter (where not is_written), count(*) filter (where is_written))
	from (select %s as is_written from %s where (%s) in (select %s from %s)) children`

// plannedSQL is the part of a query, from its table on, that finds the rows whose ids $1 has.
func (o originOfID) plannedSQL() string {
	return fmt.Sprintf("%s %s where (%s) = any($1)", o.table, o.alias, o.expression)
}

// plannedIDs returns the parameter of [originOfID.plannedSQL] for an effect.
func (s *Statement) plannedIDs(attempt ledger.Attempt) []byte {
	var ids []string
	for _, row := range s.plannedRows(attempt.Content) {
		ids = append(ids, row.Get("id").String())
	}
	return teamsql.ListOfIDs(ids)[0]
}

// countTiedRows returns, by table, how many of a canary's written rows refer to its planned rows, or were deleted by a
// cascade, which has a doubt of its own. A count that cannot be had is 0.
func (s *Statement) countTiedRows(ctx context.Context, work transactionWork, result Result) (map[uint32]int64, error) {
	tables := s.environment.reach.Load()
	writes := result.writes
	tied := tables.countCascades(writes, result.Rows)
	ids := s.plannedIDs(work.attempts[0])
	for _, key := range tables.foreignKeys {
		written := sumOf(writes, key.ChildOID)
		if key.ParentOID != tables.originOfID.rootOID || written.Inserted+written.Changed == 0 {
			continue
		}
		countSQL := func(isWritten string) string {
			return fmt.Sprintf(childrenSQL, isWritten, key.Child, key.Columns, key.Targets,
				tables.originOfID.plannedSQL())
		}
		before := gjson.GetBytes(s.askOutside(ctx, work.pool, countSQL("false"), ids), "0")
		now, err := s.askIfAllowed(ctx, work.tx.Conn().PgConn(), countSQL("age(xmin) <= 0"), ids)
		if err != nil {
			return nil, err
		}
		if now != nil && before.Exists() {
			changed := min(written.Changed, before.Int()-gjson.GetBytes(now, "0").Int())
			inserted := min(written.Inserted, gjson.GetBytes(now, "1").Int())
			tied[key.ChildOID] = max(tied[key.ChildOID], changed+inserted)
		}
	}
	return tied, nil
}

const isParentSQL = `select (%s) in (select %s from %s) from json_populate_record(null::%s, $2::json) reprise_parent`

// isParent reports whether a planned row of the transaction's one effect refers to a row of its own table.
func (s *Statement) isParent(ctx context.Context, work transactionWork, row json.RawMessage) bool {
	tables := s.environment.reach.Load()
	origin := tables.originOfID
	return slices.ContainsFunc(tables.foreignKeys, func(key foreignKey) bool {
		if key.ChildOID != origin.rootOID || key.ParentOID != origin.rootOID {
			return false
		}
		sql := fmt.Sprintf(isParentSQL, key.Targets, key.Columns, origin.plannedSQL(), origin.table)
		return string(s.askOutside(ctx, work.pool, sql, s.plannedIDs(work.attempts[0]), row)) == "t"
	})
}
