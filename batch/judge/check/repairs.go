package check

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/rows/repaired"
	"reprise.dev/reprise/batch/send/forestalled"
)

// mostNamedKeys is how many rows a verdict names, so that its advice can be a command.
const mostNamedKeys = 20

// nameRepairs adds to a comparison which of its faults a repair file may explain.
func (c *endedCheck) nameRepairs(ctx context.Context, tx pgx.Tx, now *checkComparison) error {
	if !c.hasRepairFiles || !c.isComplete() {
		return nil
	}
	if now.Missing+now.OtherValue+now.Unwanted > 0 {
		effects, err := forestalled.InSimulation(ctx, tx, c.ID)
		if err != nil {
			return err
		}
		effects.Count = min(effects.Count, now.Missing+now.OtherValue+now.Unwanted)
		now.Forestalled = effects.OrNil()
	}
	if c.table == nil {
		return nil
	}
	rows, err := repaired.InSimulation(ctx, tx, c.Replay, c.table, mostNamedKeys)
	rows.Count = min(rows.Count, now.Wrong+now.Absent)
	now.Repaired = rows.OrNil()
	if err == nil && c.isFirstJudgement() {
		err = repaired.ForgetRightRows(ctx, tx, c.Replay)
	}
	if err == nil && now.Wrong+now.Absent > 0 && !now.hasUnlistedFaults {
		// The simulation has not seen the repair's values, so only a new check can name the repair.
		now.hasUnlistedFaults, err = repaired.HasWrittenSince(ctx, tx, c.Replay)
	}
	return err
}
