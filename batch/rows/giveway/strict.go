package giveway

import (
	"context"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// A team's trigger may rely on the isolation of its role, for example when it reads a total and writes it back. A write
// that can reach one therefore gets that isolation.
//
// Reprise's own writers rely on the opposite: after waiting for another writer, they must see what that one has
// committed, such as the tombstone of a deleted key. A strict transaction sees nothing that is committed after its
// first query. So it must wait for the others first, with "lock table", which does not count as a query. Such writes
// go one at a time, which also keeps them from ending each other with conflicts.
const awaitWritersSQL = `lock table estado_apagado in share row exclusive mode`

// strictBeginner begins transactions under "repeatable read" or "serializable".
type strictBeginner struct {
	pool      *pgxpool.Pool
	isolation pgx.TxIsoLevel
}

// Begin implements [db.Beginner].
func (b strictBeginner) Begin(ctx context.Context) (pgx.Tx, error) {
	tx, err := b.pool.BeginTx(ctx, pgx.TxOptions{IsoLevel: b.isolation})
	if err != nil {
		return nil, err
	}
	if _, err := tx.Exec(ctx, awaitWritersSQL); err != nil {
		_ = tx.Rollback(ctx) // It has done nothing.
		return nil, err
	}
	return tx, nil
}
