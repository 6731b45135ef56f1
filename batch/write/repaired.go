package write

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/internal/rows/repaired"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/projection"
)

// leaveRepaired fails the keys of a batch whose rows are as a repair file has written them.
func (t *writerTurn) leaveRepaired(ctx context.Context, tx pgx.Tx, batch *keyBatch) error {
	if !t.hasRepairFiles {
		return nil
	}
	states := slices.DeleteFunc(slices.Clone(batch.states), func(final *projection.Event) bool {
		return final == nil || final.Fate == projection.Poison
	})
	authors, err := repaired.Authors(ctx, tx, t.target.Handler.Name(), t.target.Table, states)
	for _, final := range states {
		if repair := authors[final.Order]; repair != "" {
			final.Fate = projection.Poison
			final.Reason = message.RowOfRepair(repair)
		}
	}
	return err
}
