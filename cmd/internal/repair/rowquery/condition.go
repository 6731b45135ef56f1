package rowquery

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/teamcode/teamsql"
)

// columnListSQL names the types as the team's SQL has to. A domain is replaced, because a planned row may lack a column
// that must not be null.
const columnListSQL = `
	select string_agg(format('%I %s', name, format_type(coalesce(nullif(typbasetype, 0), oid), -1)), ', ')
	from unnest(@names::text[], @types::oid[]) described(name, type) join pg_type on oid = type`

// Matching returns the indexes of those of some stored rows for which a condition holds. The condition is the team's
// SQL. It has the query's columns with their types, and may read tables.
func (q Query) Matching(ctx context.Context, pool *pgxpool.Pool, condition string, rows []json.RawMessage) (
	indexes []int, err error,
) {
	fields, err := q.describe(ctx, pool)
	if err != nil {
		return nil, err
	}
	var names []string
	var types []int64
	for _, field := range fields {
		names = append(names, field.Name)
		types = append(types, int64(field.DataTypeOID))
	}
	var columns string
	err = teamsql.Rehearse(ctx, pool, func(_ *teamsql.Session, tx pgx.Tx) error {
		return tx.QueryRow(ctx, columnListSQL, pgx.QueryExecModeExec, pgx.StrictNamedArgs{"names": names, "types": types}).
			Scan(&columns)
	})
	if err != nil {
		return nil, err
	}
	var list strings.Builder
	for _, row := range rows {
		list.WriteString("," + string(row))
	}
	stored := "[" + strings.TrimPrefix(list.String(), ",") + "]"
	sql := "select reprise_place - 1 from jsonb_array_elements($1::jsonb) with ordinality reprise_stored(reprise_cells, " +
		"reprise_place), jsonb_to_record(reprise_cells) planned(" + columns + ") where (" + teamsql.Trim(condition) + "\n)"
	limits := teamsql.SQL{Text: limitsSQL, Args: []any{"10min"}}
	err = teamsql.Read(ctx, pool, limits, func(_ *teamsql.Session, conn *pgx.Conn) error {
		result := conn.PgConn().ExecParams(ctx, sql, [][]byte{[]byte(stored)}, nil, nil, nil).Read()
		indexes = nil
		for _, cells := range result.Rows {
			if index, err := strconv.Atoi(string(cells[0])); err == nil && index >= 0 && index < len(rows) {
				indexes = append(indexes, index)
			}
		}
		return result.Err
	})
	return indexes, explained(err)
}

// OrderBy returns the words of the query's own "order by", or "" if only a subquery has one.
func (q Query) OrderBy() string {
	all := teamsql.Lex(teamsql.Trim(string(q)))
	begin := endOfPart(all, 0, []string{"order"})
	var words []string
	for _, token := range all[begin:endOfPart(all, begin, []string{"limit", "offset", "fetch"})] {
		words = append(words, token.Text)
	}
	return strings.Join(words, " ")
}

// WithNulls returns the query with further columns that are null. types has the name of a type for each column.
func (q Query) WithNulls(types map[string]string) Query {
	columns := []string{"reprise_row.*"}
	for _, name := range slices.Sorted(maps.Keys(types)) {
		columns = append(columns, "null::"+pgx.Identifier{types[name]}.Sanitize()+" as "+pgx.Identifier{name}.Sanitize())
	}
	return Query("select " + strings.Join(columns, ", ") + q.from())
}
