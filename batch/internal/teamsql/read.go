package teamsql

import (
	"context"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/schema"
)

// SQL is a statement with its arguments.
type SQL struct {
	Text string
	Args []any
}

// Read runs a team's query in a transaction of its own, with the settings of limits and the application's names.
//
// The query cannot share a batch with those, because pgx prepares all statements of a batch before it runs the first.
func Read(ctx context.Context, pool *pgxpool.Pool, limits, query SQL, read func(pgx.Rows) error) error {
	conn, err := pool.Acquire(ctx)
	if err != nil {
		return err
	}
	defer conn.Release() // which closes a connection that is still in the transaction
	defer func() { _, _ = conn.Exec(ctx, "rollback") }()
	var batch pgx.Batch
	batch.Queue("begin")
	batch.Queue(limits.Text, limits.Args...)
	batch.Queue(schema.ApplicationNamesSQL)
	if err := conn.SendBatch(ctx, &batch).Close(); err != nil {
		return err
	}
	rows, err := conn.Query(ctx, query.Text, query.Args...)
	if err != nil {
		return err
	}
	defer rows.Close()
	if err := read(rows); err != nil {
		return err
	}
	rows.Close()
	return rows.Err()
}
