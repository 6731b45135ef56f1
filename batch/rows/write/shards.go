package write

import (
	"context"
	"fmt"
	"math"
	"math/bits"
	"slices"
	"sort"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
)

// Borders split the orders of a replay into shards by the bytes of their ids. One writer at a time has a shard in
// memory, and its rows are neighbours in the indexes. The borders are the first orders of all shards but the first.
// They are fixed with the scope, and affect speed only.
type Borders []string

const (
	// partEvents is roughly the smallest number of events that is worth a shard.
	partEvents = 16_384
	mostParts  = 1024
	// SampledEvery says that one in so many events goes into the sample for [BordersFor].
	SampledEvery = 1024
)

// partsFor returns the number of shards for so many events. Each shard costs a statement, and each chunk of events a
// row for each shard, so a larger replay has more and larger shards.
func partsFor(events int64) int {
	size := max(partEvents, int64(16*math.Sqrt(float64(events))))
	return min(1<<bits.Len64(uint64(max(events-1, 0)/size)), mostParts)
}

// BordersFor chooses borders that split a sample of the events evenly.
func BordersFor(events int64, sample []string) Borders {
	parts := partsFor(events)
	slices.Sort(sample)
	borders := make(Borders, 0, parts-1)
	for i := 1; i < parts && len(sample) > 0; i++ {
		borders = append(borders, sample[i*len(sample)/parts])
	}
	return slices.Compact(borders)
}

// shardOf returns the number of an order's shard.
func (b Borders) shardOf(order string) int {
	return sort.Search(len(b), func(i int) bool { return b[i] > order })
}

func (b Borders) shardCount() int { return len(b) + 1 }

// InsertParts stores the borders of a replay. Shard 0 begins with the empty id, before all others.
func InsertParts(ctx context.Context, tx pgx.Tx, execution string, b Borders) error {
	firsts := append([]string{""}, b...)
	_, err := tx.CopyFrom(ctx, pgx.Identifier{"reprocessamento_parte"}, []string{"execucao_id", "parte", "pedido_de"},
		pgx.CopyFromSlice(len(firsts), func(i int) ([]any, error) { return []any{execution, i, firsts[i]}, nil }))
	if err != nil {
		return fmt.Errorf("parts of %s: %w", execution, err)
	}
	return nil
}

// ReadBorders reads the borders that InsertParts stored.
func ReadBorders(ctx context.Context, q db.Querier, execution string) (Borders, error) {
	borders, err := db.Collect(ctx, q, pgx.RowTo[string], `
		select pedido_de from reprocessamento_parte where execucao_id = $1 and parte > 0 and parte < $2
		order by parte`, execution, lastPart)
	if err != nil {
		return nil, fmt.Errorf("parts of %s: %w", execution, err)
	}
	return borders, nil
}
