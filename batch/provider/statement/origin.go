package statement

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"reprise.dev/reprise/schema/lazy"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/teamcode/teamsql"
)

// originOfID says how the query of a repair file makes its id from a row of one table. It is empty for an id that has
// several tables as its source, or none.
type originOfID struct {
	rootOID uint32
	// table is quoted. In expression it has the name alias.
	table, alias, expression string
	// columns has the words of that expression.
	columns []string
	// mayGroupRows says that one id may stand for several rows of the table.
	mayGroupRows bool
}

const (
	rootOfTableSQL = `
		select root::oid, format('%s.%I', relnamespace::regnamespace, relname)
		from coalesce(pg_partition_root(to_regclass($1)), to_regclass($1)) root join pg_class on oid = root`
	columnOfTableSQL = `
		select attrelid::regclass::text, quote_ident(attname) from pg_attribute join pg_class on pg_class.oid = attrelid
		where attrelid = $1::oid and attnum = $2::int and relkind in ('r', 'p')`
)

// readOriginOfID takes the columns and the plan of the query.
func readOriginOfID(ctx context.Context, tx pgx.Tx, fields []pgconn.FieldDescription, plan teamsql.Step) (
	origin originOfID, err error,
) {
	at := slices.IndexFunc(fields, func(field pgconn.FieldDescription) bool { return field.Name == "id" })
	if at < 0 {
		return origin, nil
	}
	origin.alias = "reprise_origin"
	err = tx.QueryRow(ctx, columnOfTableSQL, pgx.QueryExecModeExec, int64(fields[at].TableOID),
		int64(int16(fields[at].TableAttributeNumber))).Scan(&origin.table, &origin.expression)
	if db.IsNoRows(err) { // The id is computed, or comes through a view.
		origin = originInPlan(plan, at)
	} else if err != nil {
		return originOfID{}, err
	}
	if origin.table == "" {
		return originOfID{}, nil
	}
	for _, token := range teamsql.Lex(origin.expression) {
		origin.columns = append(origin.columns, token.Name())
	}
	for step := range plan.All() {
		isGrouping := slices.Contains([]string{"Aggregate", "Group", "Unique", "SetOp"}, step.Type)
		origin.mayGroupRows = origin.mayGroupRows || isGrouping
	}
	err = tx.QueryRow(ctx, rootOfTableSQL, pgx.QueryExecModeExec, origin.table).Scan(&origin.rootOID, &origin.table)
	return origin, err
}

// numberOfPartition is what a plan adds to the alias of a table for each of its partitions.
var numberOfPartition = lazy.Regexp(`_[0-9]+$`)

// originInPlan takes the place of the id among the columns.
func originInPlan(plan teamsql.Step, at int) (origin originOfID) {
	top := plan
	for len(top.Output) == 0 && len(top.Plans) > 0 {
		top = top.Plans[0]
	}
	if at >= len(top.Output) {
		return origin
	}
	tokens := teamsql.Lex(top.Output[at])
	var aliases []string
	for i, token := range tokens {
		if token.Kind == teamsql.NumberedParameter {
			return origin // It stands for a subquery.
		}
		if tokens.At(i+1).Is(".") && !slices.Contains(aliases, token.Name()) {
			aliases = append(aliases, token.Name())
		}
	}
	// A plan over one table leaves the alias out.
	for step := range plan.All() {
		for _, alias := range []string{step.Alias, numberOfPartition().ReplaceAllString(step.Alias, "")} {
			isSource := len(aliases) == 0 || slices.Equal(aliases, []string{alias})
			if step.Relation != "" && isSource && origin.table == "" {
				origin = originOfID{
					table: pgx.Identifier{step.Schema, step.Relation}.Sanitize(), expression: top.Output[at],
					alias: pgx.Identifier{alias}.Sanitize(),
				}
			}
		}
	}
	return origin
}

// idOfRow returns the id that the query would give a row of the id's table, as JSON, or nil.
func (s *Statement) idOfRow(ctx context.Context, conn *pgconn.PgConn, image json.RawMessage) ([]byte, error) {
	origin := s.environment.reach.Load().originOfID
	const idSQL = `select to_jsonb(%s) from json_populate_record(null::%s, $1::json) %s`
	return s.askIfAllowed(ctx, conn, fmt.Sprintf(idSQL, origin.expression, origin.table, origin.alias), image)
}
