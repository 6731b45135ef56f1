package rowquery

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/teamcode/teamsql"
)

// ColumnChanges has the columns that an earlier text of a query computed in another way. A condition that only narrows
// or widens the query changes none.
type ColumnChanges struct {
	// ByExpression have other expressions. ByValues have the same, but differ in a row that both texts find.
	ByExpression, ByValues []string
	// HasCommonRows says that there is such a row, so that ByValues rests on evidence.
	HasCommonRows bool
}

// ChangedColumns compares the query with an earlier text of it.
func (q Query) ChangedColumns(ctx context.Context, pool *pgxpool.Pool, earlier Query) (ColumnChanges, error) {
	var changes ColumnChanges
	now, err := q.describe(ctx, pool)
	if err != nil {
		return changes, err
	}
	then, err := earlier.describe(ctx, pool)
	// The earlier text may no longer fit the tables, and then only its words can be compared.
	stillRuns := err == nil
	if err != nil && !errors.Is(err, record.ErrUsage) {
		return changes, err
	}
	definedNow := definitionsOf(q)
	definedThen := definitionsOf(earlier)
	for _, field := range now {
		at := slices.IndexFunc(then, func(other pgconn.FieldDescription) bool { return other.Name == field.Name })
		hasOtherOrigin := at >= 0 && originOf(then[at]) != originOf(field)
		hasOtherWords := !slices.Equal(definedNow.of(field.Name), definedThen.of(field.Name))
		isPlainColumn := at >= 0 && field.TableOID != 0
		isNew := stillRuns && at < 0
		if hasOtherOrigin || (hasOtherWords && !isPlainColumn && !isNew) {
			changes.ByExpression = append(changes.ByExpression, field.Name)
		}
	}
	if !stillRuns {
		return changes, nil
	}
	differs, err := q.compareValues(ctx, pool, earlier)
	if errors.Is(err, record.ErrUsage) {
		return changes, nil
	}
	changes.HasCommonRows = len(differs) > 0
	for _, column := range slices.Sorted(maps.Keys(differs)) {
		if differs[column] && !slices.Contains(changes.ByExpression, column) {
			changes.ByValues = append(changes.ByValues, column)
		}
	}
	return changes, err
}

// originOf names the column of a table from which a field comes unchanged. It is zero for any expression.
func originOf(field pgconn.FieldDescription) [2]uint32 {
	return [2]uint32{field.TableOID, uint32(field.TableAttributeNumber)}
}

// compareValues says of each column whether it differs in a row that both texts find. It runs them in one snapshot, so
// that nobody's edit of a row passes for a change of the query.
func (q Query) compareValues(ctx context.Context, pool *pgxpool.Pool, earlier Query) (
	differs map[string]bool, err error,
) {
	rowsOf := func(query Query) string {
		return "(select reprise_row.id::text, to_jsonb(reprise_row.*) as cells" + query.from() + ")"
	}
	sql := "select jsonb_object_agg(key, differs) from (select key, bool_or(new.cells -> key <> value) is true as differs from " +
		rowsOf(q) + " new join " + rowsOf(earlier) + " old using (id), jsonb_each(old.cells) group by key) compared"
	limits := teamsql.SQL{Text: limitsSQL, Args: []any{"0"}}
	err = teamsql.Read(ctx, pool, limits, func(_ *teamsql.Session, conn *pgx.Conn) error {
		result := conn.PgConn().ExecParams(ctx, sql, nil, nil, nil, nil).Read()
		if result.Err != nil || result.Rows[0][0] == nil {
			return result.Err
		}
		return json.Unmarshal(result.Rows[0][0], &differs)
	})
	return differs, explained(err)
}
