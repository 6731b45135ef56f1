package teamsql

import (
	"context"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// SQL is a statement with its arguments.
type SQL struct {
	Text string
	Args []any
}

// mostConflicts is how often a query is tried at once after a conflict with another transaction.
const mostConflicts = 5

// Read lends a connection for a team's query. Its transaction has the role's settings and those of limits, and is
// rolled back. After a conflict with another transaction, read is called again.
//
// The query cannot share a batch with those, because pgx prepares all statements of a batch before it runs the first.
func Read(ctx context.Context, pool *pgxpool.Pool, limits SQL, read func(*Session, *pgx.Conn) error) error {
	session, err := SessionOf(ctx, pool)
	if err != nil {
		return err
	}
	for tries := 1; ; tries++ {
		// The pool closes a connection that is still in its transaction.
		err := pool.AcquireFunc(ctx, func(conn *pgxpool.Conn) error {
			// Unlike that of pgx, this Exec does not depend on standard_conforming_strings.
			defer func() { _ = conn.Conn().PgConn().Exec(ctx, "rollback").Close() }()
			var batch pgx.Batch
			batch.Queue("begin isolation level " + string(session.Isolation))
			batch.Queue(limits.Text, limits.Args...)
			batch.Queue(session.EnterSQL())
			if err := conn.SendBatch(ctx, &batch).Close(); err != nil {
				return err
			}
			return read(session, conn.Conn())
		})
		if !IsConflict(err) || tries == mostConflicts {
			return err
		}
	}
}
