package source

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/internal/feed/table"
)

// CheckCursor returns why a source could not follow a table or view by a column.
func CheckCursor(ctx context.Context, tx pgx.Tx, relation, column string) error {
	return table.Log{Table: relation, Column: column}.Check(ctx, tx)
}

// CheckCursorOfRows returns why a source could not follow an ordinary table, such as one of bills, by a column. Unlike
// [CheckCursor], it also allows a date.
func CheckCursorOfRows(ctx context.Context, tx pgx.Tx, relation, column string) error {
	return table.Log{Table: relation, Column: column, Ordinary: true}.Check(ctx, tx)
}
