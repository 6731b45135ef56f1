package statement

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/teamcode/teamsql"
	"reprise.dev/reprise/ledger"
)

// A canary shows what a statement has done. The statement gets one more returned column for that. A subquery in it
// still sees the table as it was when the statement began, so one run gives both images of a row, without a trigger.

const (
	imageColumn = "reprise_images"
	mostImages  = 5
)

// changes is what a statement has done for one effect.
type changes struct {
	// These are of the statement's own table, as it names it. That is empty for a merge or the call of a function.
	tableImages
	// Others has the rows that a step has written in other ways, as far as they can be found.
	Others []tableImages `json:",omitempty"`
	// Written has every table that it wrote, also through triggers and functions, except its own.
	Written []string
}

// target is the table that a statement writes.
type target struct {
	verb, table, alias string
	hasReturning       bool
}

// targetOf reads the head of an insert, update or delete, which may follow a with. Any other has no table.
func targetOf(all teamsql.Tokens) (found target) {
	depth := 0
	for i, token := range all {
		switch {
		case token.Is("("):
			depth++
		case token.Is(")"):
			depth--
		case depth > 0:
		case found.verb != "":
			found.hasReturning = found.hasReturning || token.Is("returning")
		case token.Is("select", "merge"):
			return target{}
		case token.Is("insert", "update", "delete"):
			found.verb = token.Name()
			found.table, found.alias = tableAt(all, i+1)
		}
	}
	return found
}

func tableAt(all teamsql.Tokens, at int) (table, alias string) {
	for all.At(at).Is("into", "from", "only") {
		at++
	}
	table = all.At(at).Text
	for all.At(at + 1).Is(".") {
		at += 2
		table += "." + all.At(at).Text
	}
	next := all.At(at + 1)
	switch {
	case next.Is("as"):
		return table, all.At(at + 2).Text
	case next.Name() == "", next.Is("set", "using", "where", "returning", "values", "select", "default", "overriding", "with"):
		return table, all.At(at).Text
	}
	return table, next.Text
}

// sameKeySQL returns the condition that the row "reprise_old" has the primary key of the row $2, in the table $1.
const sameKeySQL = `
	select coalesce(string_agg(format('reprise_old.%1$I = %2$s.%1$I', attname, $2::text), ' and '), 'false')
	from pg_catalog.pg_index join pg_catalog.pg_attribute on attrelid = indrelid and attnum = any(indkey)
	where indrelid = pg_catalog.to_regclass($1) and indisprimary`

// qualifiedSQL names a table with its schema, so that no common table expression of that name can hide it.
const qualifiedSQL = `
	select coalesce((select format('%s.%I', relnamespace::regnamespace, relname) from pg_catalog.pg_class
		where oid = pg_catalog.to_regclass($1)), $1)`

// writesSQL counts the rows that the session has written in each table but $1.
const writesSQL = `
	select coalesce(json_object_agg(relname, n_tup_ins + n_tup_upd + n_tup_del), '{}')
	from pg_catalog.pg_stat_xact_user_tables
	where n_tup_ins + n_tup_upd + n_tup_del > 0 and relid is distinct from pg_catalog.to_regclass(nullif($1, ''))`

// askAsRole returns the one value of a query in which names mean what they mean to the statement.
func (s *Statement) askAsRole(ctx context.Context, conn *pgconn.PgConn, sql string, args ...[]byte) ([]byte, error) {
	session := s.environment.session.Load()
	var batch pgconn.Batch
	batch.ExecParams(session.EnterSQL(), nil, nil, nil, nil)
	batch.ExecParams(sql, args, nil, nil, nil)
	batch.ExecParams(session.LeaveSQL(), nil, nil, nil, nil)
	replies, err := conn.ExecBatch(ctx, &batch).ReadAll()
	if err != nil {
		return nil, err
	}
	return replies[1].Rows[0][0], nil
}

// withImages returns the statement with its further column. It is nil if the statement has no table.
func (s *Statement) withImages(ctx context.Context, conn *pgconn.PgConn, written target) (*Statement, error) {
	// A statement that the server refuses in this form runs a second time.
	if written.table == "" || s.environment.deeds.Load().actsOutside {
		return nil, nil
	}
	sameKey, err := s.askAsRole(ctx, conn, sameKeySQL, []byte(written.table), []byte(written.alias))
	if err != nil {
		return nil, err
	}
	table, err := s.askAsRole(ctx, conn, qualifiedSQL, []byte(written.table))
	if err != nil {
		return nil, err
	}
	before := fmt.Sprintf("(select to_json(reprise_old.*) from %s reprise_old where %s limit 1)", table, sameKey)
	after := "to_json(" + written.alias + ".*)"
	if written.verb == "delete" {
		before = after
		after = "null::json"
	}
	joint := " returning "
	if written.hasReturning {
		joint = ", "
	}
	shown := &Statement{sql: fmt.Sprintf("%s%sjson_build_object('Before', %s, 'After', %s) as %s",
		s.runningSQL(), joint, before, after, imageColumn)}
	shown.environment.session.Store(s.environment.session.Load())
	return shown, nil
}

// executeShown is [Statement.execute] for one effect after the other, with the changes of each.
func (s *Statement) executeShown(ctx context.Context, conn *pgconn.PgConn, values [][]gjson.Result,
) (results []Result, err error) {
	written := targetOf(s.tokens)
	shown, err := s.withImages(ctx, conn, written)
	if err != nil {
		return nil, err
	}
	for i := range values {
		before, err := s.askAsRole(ctx, conn, writesSQL, append([]byte{}, written.table...))
		if err != nil {
			return nil, err
		}
		result, err := s.executeEither(ctx, conn, shown, values[i])
		if err != nil {
			return nil, err
		}
		after, err := s.askAsRole(ctx, conn, writesSQL, append([]byte{}, written.table...))
		if err != nil {
			return nil, err
		}
		own, err := s.readOwnRows(ctx, conn, written.table, result)
		if err != nil {
			return nil, err
		}
		result.shown = changes{tableImages: own, Written: grownCounts(before, after)}
		results = append(results, result)
	}
	return results, nil
}

// report hands the changes of each effect to whoever shows them.
func (s *Statement) report(attempts []ledger.Attempt, results []Result) {
	for i := 0; s.ShowChanges != nil && i < len(results); i++ {
		changed, _ := json.Marshal(results[i].shown) // The database has written its images.
		s.ShowChanges(attempts[i].Key, changed)
	}
}

// executeEither runs the statement with images. If that is refused or returns no row, as with a rule, a trigger that
// routes, or a column that the role may not read, it is taken back, and the plain statement decides.
func (s *Statement) executeEither(ctx context.Context, conn *pgconn.PgConn, shown *Statement, values []gjson.Result) (
	Result, error,
) {
	if shown != nil {
		if err := conn.Exec(ctx, "savepoint images").Close(); err != nil {
			return Result{}, err
		}
		results, err := shown.execute(ctx, conn, [][]gjson.Result{values})
		if err == nil && results[0].Rows > 0 {
			return results[0], conn.Exec(ctx, "release images").Close()
		}
		if err != nil && !teamsql.AboutSQL(err) {
			return Result{}, err
		}
		if err := conn.Exec(ctx, "rollback to images; release images").Close(); err != nil {
			return Result{}, err
		}
	}
	results, err := s.execute(ctx, conn, [][]gjson.Result{values})
	if err != nil {
		return Result{}, err
	}
	return results[0], nil
}

func grownCounts(before, after []byte) (names []string) {
	earlier := gjson.ParseBytes(before).Map()
	for name, count := range gjson.ParseBytes(after).Map() {
		if count.Int() > earlier[name].Int() {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}
