package write

import (
	"context"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/rows/giveway"
	"reprise.dev/reprise/batch/rows/repaired"
)

// collectRepaired finds the rows that repair files have written, so that as few as possible are merely suspected.
func (t *writerTurn) collectRepaired(ctx context.Context) error {
	return db.LongTx(ctx, t.pool, func(tx pgx.Tx) error {
		return repaired.Collect(ctx, tx, t.target.Handler.Name(), t.target.Table, nil)
	})
}

// leaveRepaired fails the keys of a batch whose rows a repair file has written, or may have.
func (t *writerTurn) leaveRepaired(ctx context.Context, tx pgx.Tx, batch *keyBatch) (err error) {
	if !batch.hasRepairFiles {
		return nil
	}
	handler := t.target.Handler.Name()
	table := t.target.Table
	batch.repairSteps, err = repaired.CountRecentSteps(ctx, tx, table)
	if err != nil {
		return err
	}
	finals := map[string]*projection.Event{}
	for _, final := range batch.pendingStates() {
		finals[final.Order] = final
	}
	changing, err := t.rows.Differing(ctx, tx, finals)
	if err != nil || len(changing) == 0 {
		return err
	}
	for i, row := range changing {
		changing[i].AfterVersion = new(finals[row.OrderID].StateVersion())
	}
	authors, suspects, err := repaired.Authors(ctx, tx, handler, table, changing)
	var accepted map[string]*int64
	if err == nil && len(suspects) > 0 {
		accepted, err = t.readAccepted(ctx, tx, record.AcceptRepair, slices.Collect(maps.Keys(suspects)))
	}
	for key, final := range finals {
		if _, isAccepted := accepted[key]; authors[key] != "" {
			final.Fate = projection.Poison
			final.Reason = message.RowOfRepair(authors[key])
		} else if suspects[key] != "" && !isAccepted {
			final.Fate = projection.Poison
			final.Reason = message.MayBeOfRepair(suspects[key])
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
