package db

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
)

// ForEachPage reads the result of a query through a cursor, so that a result of any size is read once. visit may run
// other statements in the transaction.
func ForEachPage[Row any](ctx context.Context, tx pgx.Tx, query string, args any, visit func([]Row) error) error {
	if _, err := tx.Exec(ctx, `declare pages no scroll cursor for `+query, args); err != nil {
		return err
	}
	const pageRows = 5000
	for isFull := true; isFull; {
		// The cursor has other columns for each query, so the statement must not be prepared.
		page, err := Collect(ctx, tx, pgx.RowToStructByName[Row], fmt.Sprintf(`fetch %d from pages`, pageRows),
			pgx.QueryExecModeSimpleProtocol)
		if err == nil && len(page) > 0 {
			err = visit(page)
		}
		if err != nil {
			return err
		}
		isFull = len(page) == pageRows
	}
	_, err := tx.Exec(ctx, `close pages`)
	return err
}
