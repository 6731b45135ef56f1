package db

import (
	"context"

	"github.com/jackc/pgx/v5"
)

// Collect reads all rows of a statement with row, such as [pgx.RowToStructByName].
func Collect[T any](ctx context.Context, q Querier, row pgx.RowToFunc[T], sql string, args ...any) ([]T, error) {
	rows, err := q.Query(ctx, sql, args...)
	if err != nil {
		return nil, err
	}
	return pgx.CollectRows(rows, row)
}

// One reads a single row into a struct by column names; see [IsNoRows].
func One[T any](ctx context.Context, q Querier, sql string, args ...any) (one T, err error) {
	rows, err := q.Query(ctx, sql, args...)
	if err != nil {
		return one, err
	}
	return pgx.CollectExactlyOneRow(rows, pgx.RowToStructByName[T])
}

// Pairs reads the rows of a statement with two columns, key and value.
func Pairs[K comparable, V any](ctx context.Context, q Querier, sql string, args ...any) (map[K]V, error) {
	rows, err := q.Query(ctx, sql, args...)
	if err != nil {
		return nil, err
	}
	pairs := map[K]V{}
	for rows.Next() {
		var key K
		var value V
		if err := rows.Scan(&key, &value); err != nil {
			rows.Close()
			return nil, err
		}
		pairs[key] = value
	}
	return pairs, rows.Err()
}

// Exec runs a statement whose rows do not matter.
func Exec(ctx context.Context, q Querier, sql string, args ...any) error {
	rows, err := q.Query(ctx, sql, args...)
	if err != nil {
		return err
	}
	rows.Close()
	return rows.Err()
}
