package write

import (
	"context"
	"fmt"

	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/slips"
)

// rowKeeper is the handler of a repair file, whose events stand for rows that others may change at any time.
type rowKeeper interface {
	// FindLeft returns the positions of those events that must not go on. Only an apply asks the team's tables.
	FindLeft(ctx context.Context, positions []int64, isOfApply bool) (
		isLeft map[int64]bool, watched map[int64]slips.WatchedRow, err error)
}

// findLeftRows treats such events as it treats those of a deleted row: their effects are superseded.
func findLeftRows(ctx context.Context, target *Target, chunk []projection.Event) error {
	keeper, keepsRows := target.Handler.(rowKeeper)
	if !keepsRows {
		return nil
	}
	var positions []int64
	for i := range chunk {
		if len(chunk[i].Effects) > 0 {
			positions = append(positions, chunk[i].Position)
		}
	}
	if len(positions) == 0 {
		return nil
	}
	isLeft, watched, err := keeper.FindLeft(ctx, positions, target.Mode == record.Apply)
	if err != nil {
		return fmt.Errorf("ask for the rows of %s again: %w", target.Handler.Name(), err)
	}
	for i := range chunk {
		chunk[i].RowMarked = isLeft[chunk[i].Position]
		chunk[i].Watched = watched[chunk[i].Position]
	}
	return nil
}
