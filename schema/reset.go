package schema

import (
	"context"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// needsReset is the key of a connection's mark among its custom data.
const needsReset = "reprise.needs_reset"

// resetSQL brings a connection back to the parameters with which it was opened. It keeps its prepared statements.
const resetSQL = `reset role; reset all; discard temp`

// ResetBeforeReuse marks a connection on which an application's SQL may leave settings or temporary tables. A pool of
// [Open] removes them before it lends the connection again. Behind a pooler it cannot, because they are then on a
// connection that other clients have.
func ResetBeforeReuse(conn *pgx.Conn) { conn.PgConn().CustomData()[needsReset] = true }

// resetMarked makes a pool honour [ResetBeforeReuse]. A connection that cannot be reset is replaced.
func resetMarked(config *pgxpool.Config) {
	config.PrepareConn = func(ctx context.Context, conn *pgx.Conn) (isUsable bool, _ error) {
		marks := conn.PgConn().CustomData()
		if marks[needsReset] == nil {
			return true, nil
		}
		delete(marks, needsReset)
		err := conn.PgConn().Exec(ctx, resetSQL).Close()
		// The reset has also undone what the two hooks had set after connecting.
		if err == nil {
			err = config.ConnConfig.AfterConnect(ctx, conn.PgConn())
		}
		if err == nil {
			err = config.AfterConnect(ctx, conn)
		}
		return err == nil, nil
	}
}
