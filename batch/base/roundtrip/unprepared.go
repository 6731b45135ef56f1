// Package roundtrip saves round trips to the database. They are most of a short command's time when the server is in
// another zone.
package roundtrip

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
)

// Unprepared returns a querier for small statements that a command runs only once or twice. By default pgx spends a
// round trip on preparing each statement that a connection has not seen. The values travel as text, as they do behind
// a pooler.
func Unprepared(q db.Querier) db.Querier { return unprepared{q} }

type unprepared struct{ to db.Querier }

// Query implements [db.Querier].
func (u unprepared) Query(ctx context.Context, sql string, args ...any) (pgx.Rows, error) {
	return u.to.Query(ctx, sql, append([]any{pgx.QueryExecModeExec}, args...)...)
}

// QueryRow implements [db.Querier].
func (u unprepared) QueryRow(ctx context.Context, sql string, args ...any) pgx.Row {
	return u.to.QueryRow(ctx, sql, append([]any{pgx.QueryExecModeExec}, args...)...)
}
