package write

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/rows/giveway"
	"reprise.dev/reprise/batch/rows/teamrows"
)

// An approved apply repairs the values that its simulation has shown as wrong, even if events without a state have
// raised their row's version since. The row keeps that version. Only the handler can tell such events, and it must not
// run while rows are locked. So a batch that is written at once rolls back if it has met such a row, and is then
// written stepwise.

// approvedSimulations returns the simulation from which the apply was approved, if there is one.
func (t *writerTurn) approvedSimulations() []string {
	if t.simulation == "" {
		return nil
	}
	return []string{t.simulation}
}

// requireNoRaised returns [stepwise.ErrNeeded] if a write may have passed over a raised row.
func (t *writerTurn) requireNoRaised(ctx context.Context, tx pgx.Tx, states []*projection.Event) error {
	newer := []string{}
	for _, final := range states {
		if final.Fate == projection.Newer {
			newer = append(newer, final.Order)
		}
	}
	mayBeRaised, err := t.rows.MayBeRaised(ctx, tx, t.approvedSimulations(), newer)
	if mayBeRaised {
		return errStepsNeeded
	}
	return err
}

// raiseStates gives the states of a batch's raised rows the versions of those rows. It leaves a row that may hold an
// event which the archive lacks.
func (t *writerTurn) raiseStates(ctx context.Context, tx pgx.Tx, batch *keyBatch) error {
	raised, err := t.rows.Raised(ctx, tx, t.approvedSimulations(), keysOf(batch.keys))
	if err != nil || len(raised) == 0 {
		return err
	}
	for i, final := range batch.states {
		if final == nil || !final.Leads() {
			continue
		}
		row, isRaised := raised[final.Order]
		if isRaised && row.StateVersion == final.Version && row.IsRepairable {
			batch.states[i] = row.State
		}
	}
	batch.guard = t.guardRaised(ctx, tx, batch.guard, raised)
	return nil
}

// guardRaised extends a guard to the raised rows. Their states were made from their values before they were locked,
// so writing one would undo an edit that somebody has made since. Such a row counts as busy, and is read anew later.
func (t *writerTurn) guardRaised(ctx context.Context, tx pgx.Tx, guard giveway.Guard,
	raised map[string]teamrows.RaisedRow,
) giveway.Guard {
	return func(table *state.Table, keys []string) ([]string, error) {
		busy, err := guard(table, keys)
		if err != nil {
			return nil, err
		}
		isBusy := setOf(busy)
		toWrite := map[string]teamrows.RaisedRow{}
		for _, key := range keys {
			if row, isRaised := raised[key]; isRaised && !isBusy[key] {
				toWrite[key] = row
			}
		}
		unwritable, err := t.rows.LockRaised(ctx, tx, t.approvedSimulations(), toWrite)
		return append(busy, unwritable...), err
	}
}
