package write

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/internal/stepwise"
	"reprise.dev/reprise/batch/projection"
)

// An approved apply repairs the values that its simulation has shown as wrong, even if events without a state have
// raised their row's version since. The row keeps that version. Only the handler can tell such events, and it must not
// run while rows are locked. So a batch that is written at once rolls back if it has met such a row, and is then
// written stepwise.

const simulationSQL = `select coalesce((select simulacao_id from reprocessamento where id = $1), '')`

// approvedSimulations returns the simulation from which the apply was approved, if there is one.
func (t *turn) approvedSimulations() []string {
	if t.simulation == "" {
		return nil
	}
	return []string{t.simulation}
}

// requireNoRaised returns [stepwise.ErrNeeded] if a write may have passed over a raised row.
func (t *turn) requireNoRaised(ctx context.Context, tx pgx.Tx, states []*projection.Event) error {
	newer := []string{}
	for _, state := range states {
		if state.Fate == projection.Newer {
			newer = append(newer, state.Order)
		}
	}
	mayBeRaised, err := t.rows.MayBeRaised(ctx, tx, t.approvedSimulations(), newer)
	if mayBeRaised {
		return stepwise.ErrNeeded
	}
	return err
}

// raiseStates gives the states of a batch's raised rows the versions of those rows. It leaves a row that may hold an
// event which the archive lacks.
func (t *turn) raiseStates(ctx context.Context, tx pgx.Tx, b *batch) error {
	raised, err := t.rows.Raised(ctx, tx, t.approvedSimulations(), keysOf(b.keys))
	for i, state := range b.states {
		if state == nil || !state.Leads() {
			continue
		}
		row, isRaised := raised[state.Order]
		if isRaised && row.StateVersion == state.Version && row.IsArchived {
			b.states[i] = row.State
		}
	}
	return err
}
