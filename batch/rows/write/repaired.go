package write

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/rows/giveway"
	"reprise.dev/reprise/batch/rows/repaired"
)

// leaveRepaired fails the keys of a batch whose rows are as a repair file has written them.
func (t *writerTurn) leaveRepaired(ctx context.Context, tx pgx.Tx, batch *keyBatch) (err error) {
	if !batch.hasRepairFiles {
		return nil
	}
	batch.repairSteps, err = repaired.CountRecentSteps(ctx, tx, t.target.Table)
	if err != nil {
		return err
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

// giveWayToRepair rolls a batch back if a repair file has written the table since
// [writerTurn.leaveRepaired] looked. No row was locked then, so the write may have replaced the repair's value.
func (t *writerTurn) giveWayToRepair(ctx context.Context, tx pgx.Tx, batch *keyBatch) error {
	isWritten := func(final *projection.Event) bool { return final != nil && final.Fate == projection.Written }
	if !batch.hasRepairFiles || !slices.ContainsFunc(batch.states, isWritten) {
		return nil
	}
	steps, err := repaired.CountRecentSteps(ctx, tx, t.target.Table)
	if err == nil && steps != batch.repairSteps {
		return giveway.ErrOvertaken
	}
	return err
}
