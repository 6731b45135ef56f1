package write

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/replay"
)

// leaveDoubtful fails the keys of a batch whose rows would get other values from a history that is in doubt.
func (t *writerTurn) leaveDoubtful(ctx context.Context, tx pgx.Tx, batch *keyBatch) error {
	if t.histories == nil {
		return nil
	}
	var keys []string
	for _, final := range batch.states {
		if final != nil && final.Fate != projection.Poison {
			keys = append(keys, final.Order)
		}
	}
	doubts, err := t.histories.Examine(ctx, tx, keys)
	if err != nil {
		return err
	}
	doubted := map[string]*projection.Event{}
	for _, final := range batch.states {
		if final == nil {
			continue
		}
		if doubt, isDoubted := doubts[final.Order]; isDoubted && !doubt.IsWeak {
			doubted[final.Order] = final
		}
	}
	if len(doubted) == 0 {
		return nil
	}
	_, given := projection.GivenBy(t.target.Table, doubted)
	differing, err := db.Collect(ctx, tx, pgx.RowToStructByName[replay.DiffRow], t.target.Table.Wrong, given...)
	for _, row := range differing {
		if hasRow := row.BeforeVersion != nil; hasRow {
			doubted[row.OrderID].Fate = projection.Poison
			doubted[row.OrderID].Reason = doubts[row.OrderID].Reason()
		}
	}
	return err
}
