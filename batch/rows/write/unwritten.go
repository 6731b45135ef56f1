package write

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record"
)

// A person can list the events that a replay has counted as changing no state. For that, their positions are kept in
// the transaction that counts them.

const keepUnwrittenSQL = `
	insert into reprocessamento_evento (execucao_id, destino, primeira, particao, posicoes)
	values ($1, $2, $3, $4, $5)`

func keepUnwritten(ctx context.Context, tx pgx.Tx, execution string, outcome record.Outcome, partition *int,
	positions []int64,
) error {
	if len(positions) == 0 {
		return nil
	}
	slices.Sort(positions)
	if _, err := tx.Exec(ctx, keepUnwrittenSQL, execution, outcome, positions[0], partition, positions); err != nil {
		return fmt.Errorf("keep which events are %s: %w", outcome, err)
	}
	return nil
}

// KeepStateless keeps which events of a chunk lead to no state: those of other types, and those of which the handler
// says so.
func KeepStateless(ctx context.Context, tx pgx.Tx, execution string, partition int, chunk []projection.Event) error {
	var other, unchanged []int64
	for i := range chunk {
		switch event := &chunk[i]; event.Fate {
		case projection.Passed:
			other = append(other, event.Position)
		case projection.Stateless:
			unchanged = append(unchanged, event.Position)
		}
	}
	if err := keepUnwritten(ctx, tx, execution, record.OtherType, &partition, other); err != nil {
		return err
	}
	return keepUnwritten(ctx, tx, execution, record.Unchanged, &partition, unchanged)
}
