package write

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record"
)

// Keep stores the results of a chunk. It only appends: the newest state of each order is determined later, for all
// events together.
func Keep(ctx context.Context, tx pgx.Tx, r *Target, partition int, chunk []projection.Event) error {
	return keepInShards(ctx, tx, r, partition, chunk, r.Borders, 0)
}

// keepInShards splits the results at some borders, into the shards from firstShard on.
func keepInShards(ctx context.Context, tx pgx.Tx, target *Target, partition int, chunk []projection.Event,
	borders Borders,
	firstShard int,
) error {
	type shardArrays struct {
		orders   []string
		versions []int64
		// integers has the states of a table with a single integer.
		integers []int64
		// values has the states of any other table.
		values []string
		// positions lets an apply list the events that changed nothing.
		positions []int64
		// instants has the times for a simulation's timeline, in Unix microseconds.
		instants []int64
	}
	parts := borders.shardCount()
	// The second half is for deletions. They have no values, so they cannot share the arrays of other results.
	kept := make([]shardArrays, 2*parts)
	for i := range chunk {
		if event := &chunk[i]; event.Leads() {
			shard := borders.shardOf(event.Order)
			if event.Delete {
				shard += parts
			}
			arrays := &kept[shard]
			arrays.orders = append(arrays.orders, event.Order)
			version := event.Version
			if !target.Table.Folds() { // An event may carry an earlier state.
				version = event.StateVersion()
			}
			arrays.versions = append(arrays.versions, version)
			switch {
			case event.Delete:
			case event.Values == "":
				arrays.integers = append(arrays.integers, event.Value)
			default:
				arrays.values = append(arrays.values, event.Values)
			}
			if target.Mode == record.Apply {
				arrays.positions = append(arrays.positions, event.Position)
			} else if !target.Table.Folds() {
				// A fold gets no times, because its state may have the version of another event.
				arrays.instants = append(arrays.instants, event.At.UnixMicro())
			}
		}
	}
	var rows [][]any
	for shard, arrays := range kept {
		if len(arrays.orders) > 0 {
			rows = append(rows, []any{
				target.Execution, partition, firstShard + shard%parts, arrays.orders, arrays.versions, arrays.integers,
				arrays.values, arrays.positions,
				arrays.instants,
			})
		}
	}
	if len(rows) == 0 {
		return nil
	}
	_, err := tx.CopyFrom(ctx, pgx.Identifier{"reprocessamento_projetado"},
		[]string{"execucao_id", "particao", "parte", "pedidos", "versoes", "depois", "valores", "posicoes", "instantes"},
		pgx.CopyFromRows(rows))
	if err != nil {
		return fmt.Errorf("store the results of events: %w", err)
	}
	return nil
}

// OpenPartSQL locks a shard that no other process is folding. The row lock is the lease.
const OpenPartSQL = `
	select parte from reprocessamento_parte where execucao_id = $1 and not concluida
	order by parte limit 1 for update skip locked`
