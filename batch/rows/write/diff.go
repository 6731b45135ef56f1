package write

import (
	"context"

	"github.com/jackc/pgx/v5"
	"golang.org/x/sync/errgroup"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/record"
)

const lockPartitionsSQL = `
	select c.execucao_id from reprocessamento_particao c join reprocessamento r on r.id = c.execucao_id
	where r.id = $1 and r.estado = 'executando' and r.geracao = $2
	for update of c`

// Diff computes the diff of a simulation shard by shard, on separate connections with one snapshot. It replaces the
// results of an earlier attempt; concurrent attempts take turns by locking the rows of the partitions, which no other
// statement needs by now. The replay's own row stays free for heartbeats and commands.
func (w *Writer) Diff(ctx context.Context, tx pgx.Tx, run record.Replay, table *state.Table) error {
	tag, err := tx.Exec(ctx, lockPartitionsSQL, run.ID, run.Generation)
	if err != nil || tag.RowsAffected() == 0 {
		return err
	}
	err = db.LongTx(ctx, w.pool, func(other pgx.Tx) error {
		_, err := other.Exec(ctx, forgetDiffSQL, run.ID)
		return err
	})
	if err != nil {
		return err
	}
	var snapshot string
	if err := tx.QueryRow(ctx, `select pg_export_snapshot()`).Scan(&snapshot); err != nil {
		return err
	}
	borders, err := ReadBorders(ctx, tx, run.ID)
	if err != nil {
		return err
	}
	return w.inParts(ctx, borders.shardCount(), func(part pgx.Tx, shard int) error {
		if _, err := part.Exec(ctx, "set transaction snapshot '"+snapshot+"'"); err != nil {
			return err
		}
		if err := db.RaiseLimits(ctx, part); err != nil {
			return err
		}
		if err := db.DisableSeqScan(ctx, part); err != nil {
			return err
		}
		_, err := part.Exec(ctx, table.Diff, run.ID, shard)
		return err
	})
}

const forgetDiffSQL = `delete from reprocessamento_diff where execucao_id = $1`

// partsAtOnce is how many shards of a diff are computed in parallel: each sorts in its own memory.
const partsAtOnce = 2

// inParts runs fn for every shard, each in a transaction of its own that can import a snapshot.
func (w *Writer) inParts(ctx context.Context, parts int, compute func(tx pgx.Tx, part int) error) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(partsAtOnce)
	for n := range parts {
		group.Go(func() error {
			return pgx.BeginTxFunc(ctx, w.pool, pgx.TxOptions{IsoLevel: pgx.RepeatableRead},
				func(tx pgx.Tx) error { return compute(tx, n) })
		})
	}
	return group.Wait()
}
