// Package retention clears the rows of removed simulations, in short transactions.
package retention

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/roundtrip"
)

// Rows of a batch.
const (
	narrow = 10_000
	wide   = 20 // each holds the arrays of a whole chunk
)

// tables have rows of replays. Partitions go first: that fences off a slice of a cancelled simulation.
var tables = []struct {
	name  string
	batch int64
}{
	{"reprocessamento_particao", narrow},
	{"reprocessamento_parte", narrow},
	{"reprocessamento_checkpoint", narrow},
	{"reprocessamento_diff", narrow},
	{"reprocessamento_divergencia", narrow},
	{"reprocessamento_falha", narrow},
	{"reprocessamento_dobrado", narrow},
	{"reprocessamento_ritmo", narrow},
	{"reprocessamento_efeito", wide},
	{"reprocessamento_evento", wide},
	{"reprocessamento_projetado", wide},
}

const (
	// While this row is locked, the id cannot pass to a new replay.
	holdSQL = `
		select from reprocessamento_remocao
		where execucao_id = $1 and not exists (select from reprocessamento where id = $1) for update`
	batchSQL = `
		delete from %[1]s where ctid = any(array(select ctid from %[1]s where execucao_id = $1 limit $2))
			and execucao_id is not distinct from $1`
	doneSQL    = `delete from reprocessamento_remocao where execucao_id = $1`
	pendingSQL = `select execucao_id from reprocessamento_remocao limit 1000`
)

// Clear deletes the rows of a removed simulation and returns their number. progress may be nil.
func Clear(ctx context.Context, pool *pgxpool.Pool, id string, progress func(rows int64)) (rows int64, err error) {
	for _, table := range tables {
		for n := table.batch; n == table.batch; {
			if n, err = batch(ctx, pool, id, table.name, table.batch); err != nil {
				return rows, fmt.Errorf("remove %s from %s: %w", id, table.name, err)
			}
			if rows += n; n > 0 && progress != nil {
				progress(rows)
			}
		}
	}
	if _, err := pool.Exec(ctx, doneSQL, id); err != nil {
		return rows, fmt.Errorf("remove %s: %w", id, err)
	}
	return rows, nil
}

func batch(ctx context.Context, pool *pgxpool.Pool, id, table string, most int64) (rows int64, err error) {
	err = db.InTx(ctx, pool, func(tx pgx.Tx) error {
		tag, err := tx.Exec(ctx, holdSQL, id)
		if err != nil || tag.RowsAffected() == 0 {
			return err
		}
		// Only a plain index scan stops at the limit and skips what earlier batches deleted.
		if _, err := tx.Exec(ctx, indexScanSQL); err != nil {
			return err
		}
		tag, err = tx.Exec(ctx, fmt.Sprintf(batchSQL, table), id, most)
		rows = tag.RowsAffected()
		return err
	})
	return rows, err
}

const indexScanSQL = `select set_config('enable_seqscan', 'off', true), set_config('enable_bitmapscan', 'off', true)`

// ClearAll is [Clear] for all removed simulations that still have rows.
func ClearAll(ctx context.Context, pool *pgxpool.Pool) error {
	ids, err := db.Collect(ctx, roundtrip.Unprepared(pool), pgx.RowTo[string], pendingSQL)
	if err != nil {
		return fmt.Errorf("removed simulations: %w", err)
	}
	for _, id := range ids {
		_, failed := Clear(ctx, pool, id, nil)
		err = errors.Join(err, failed)
	}
	return err
}
