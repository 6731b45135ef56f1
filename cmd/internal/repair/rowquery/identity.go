package rowquery

import (
	"context"
	"encoding/json"
	"slices"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/teamcode/teamsql"
)

// unstableOutput is what a plan computes from a row's place, which changes when other rows go or the row is written.
var unstableOutput = lazy.Regexp(`\b(row_number|rank|dense_rank)\(\)|\bctid\b|\bxmin\b|count\(\*\) OVER`)

const isTableSQL = `select exists (select from pg_class where oid = $1 and relkind <> 'v')`

// UnstableID returns what the id is made of, if that may name another row at the next reading. Otherwise it returns "".
func (q Query) UnstableID(ctx context.Context, pool *pgxpool.Pool) (source string, err error) {
	err = teamsql.Rehearse(ctx, pool, func(_ *teamsql.Session, tx pgx.Tx) error {
		described, err := teamsql.Describe(ctx, tx, "select id"+q.from())
		if err != nil {
			return err
		}
		origin := described.Fields[0]
		var isOfTable bool
		err = tx.QueryRow(ctx, isTableSQL, pgx.QueryExecModeExec, int64(origin.TableOID)).Scan(&isOfTable)
		if isStored := isOfTable && int16(origin.TableAttributeNumber) > 0; err != nil || isStored {
			return err
		}
		// The planner drops the columns that neither the id nor a condition needs.
		plan, err := teamsql.Explain(ctx, tx, "select id"+q.from())
		var outputs []string
		for step := range plan.All() {
			outputs = append(outputs, step.Output...)
		}
		source = unstableOutput().FindString(strings.Join(outputs, ", "))
		return err
	})
	return source, explained(err)
}

// exactTypes have one spelling for each value, unless a collation says otherwise.
var exactTypes = []uint32{
	pgtype.TextOID, pgtype.VarcharOID, pgtype.Int2OID, pgtype.Int4OID, pgtype.Int8OID, pgtype.UUIDOID, pgtype.BoolOID,
	pgtype.DateOID,
}

const (
	hasLooseCollationSQL = `select exists (select from pg_collation where not collisdeterministic)`
	typeNameSQL          = `select pg_catalog.format_type($1::oid, -1)`
)

// EqualSpellings returns the sets of those values that a column takes for equal, such as two cases of a citext. Each
// set keeps the sequence of the values. read is called only for a column that may have such values.
func (q Query) EqualSpellings(ctx context.Context, pool *pgxpool.Pool, column Column,
	read func() ([]json.RawMessage, error),
) (sets [][]json.RawMessage, err error) {
	mayDiffer := !slices.Contains(exactTypes, column.TypeOID)
	if !mayDiffer {
		err = pool.QueryRow(ctx, hasLooseCollationSQL).Scan(&mayDiffer)
	}
	if err != nil || !mayDiffer {
		return nil, err
	}
	values, err := read()
	if err != nil || len(values) == 0 {
		return nil, err
	}
	list, _ := json.Marshal(values) // The database has written them.
	limits := teamsql.SQL{Text: limitsSQL, Args: []any{"10min"}}
	err = teamsql.Read(ctx, pool, limits, func(_ *teamsql.Session, conn *pgx.Conn) (err error) {
		var typeName string
		err = conn.QueryRow(ctx, typeNameSQL, pgx.QueryExecModeExec, int64(column.TypeOID)).Scan(&typeName)
		if err != nil {
			return err
		}
		// The union gives the values the column's collation.
		sql := "select jsonb_agg(spelling order by place) from (select " + pgx.Identifier{column.Name}.Sanitize() +
			" as value, null::jsonb as spelling, 0 as place" + q.from() + " where false union all select value, spelling, " +
			"place from jsonb_array_elements($1::text::jsonb) with ordinality given(spelling, place), jsonb_to_record(" +
			"jsonb_build_object('value', spelling)) typed(value " + typeName + ")) spelled group by value having count(*) > 1"
		sets, err = db.Collect(ctx, conn, pgx.RowTo[[]json.RawMessage], sql, pgx.QueryExecModeExec, string(list))
		return err
	})
	// A type without an equality, or one that the column did not have when a value was planned, leaves the bytes.
	if teamsql.AboutSQL(err) || teamsql.AboutValues(err) {
		return nil, nil
	}
	return sets, err
}
