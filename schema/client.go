package schema

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5/pgxpool"
)

// oldestSchema is the oldest one on which package ledger works.
const oldestSchema = 70

// CheckClient is [Check] for a consumer, which is deployed apart from migrations. It accepts schema 70, and every later
// one that says that it serves a client of this version.
func CheckClient(ctx context.Context, pool *pgxpool.Pool) error {
	database, err := versionOf(ctx, pool, ownVersion)
	if err != nil {
		return err
	}
	status := Status{Database: database, Program: Version()}
	if database < oldestSchema {
		return status.Err()
	}
	if status.newer() {
		var oldest int64
		if err := pool.QueryRow(ctx, `select reprise_cliente_minimo()`).Scan(&oldest); err != nil {
			return fmt.Errorf("ask for the oldest client that the database serves (%s): %w", status, err)
		}
		if status.Program < oldest {
			return fmt.Errorf("%w (%s; the oldest client that it serves has %d)", error(ErrNewer), status, oldest)
		}
	}
	return checkLogged(ctx, pool)
}
