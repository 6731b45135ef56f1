package source

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/events/feed/table"
)

// CheckCursor returns an error if a source cannot use the given column as its cursor for reading a table or view.
func CheckCursor(ctx context.Context, tx pgx.Tx, relation, column string) error {
	return table.Log{Table: relation, Column: column}.Check(ctx, tx)
}

// CheckCursorOfRows is like [CheckCursor], but for a table of business data, such as bills, rather than a log of
// events. It also allows a date column as the cursor.
func CheckCursorOfRows(ctx context.Context, tx pgx.Tx, relation, column string) error {
	return table.Log{Table: relation, Column: column, Ordinary: true}.Check(ctx, tx)
}
