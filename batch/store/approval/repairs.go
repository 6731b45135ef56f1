package approval

import (
	"context"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/rows/repaired"
	"reprise.dev/reprise/schema/bilingual"
)

// leaveRepairedRows adds the rows that a repair file has written to what an approval leaves out. The apply would leave
// them anyway, but would then end partial.
func (s Approver) leaveRepairedRows(ctx context.Context, preview *record.ApprovalPreview, accepted []string) error {
	simulation := preview.Simulation
	if simulation.Summary == nil || simulation.Summary.Changed == 0 {
		return nil
	}
	var mayExist bool
	if err := s.Pool.QueryRow(ctx, "select "+repaired.MayExistSQL).Scan(&mayExist); err != nil || !mayExist {
		return err
	}
	table, err := s.tableOf(ctx, simulation)
	if err != nil || table == nil {
		return err
	}
	var rows record.OfRepairs
	err = db.LongTx(ctx, s.Pool, func(tx pgx.Tx) (err error) {
		rows, err = repaired.InSimulation(ctx, tx, simulation, table, mostEditedKeys)
		return err
	})
	switch {
	case err != nil || rows.Count == 0:
	case slices.Contains(accepted, record.AcceptRepair):
		preview.Warnings = append(preview.Warnings, message.Of(bilingual.Errorf(
			"this takes back what repair %s has written; rows: %d", "isto desfaz o que o reparo %s gravou; linhas: %d",
			strings.Join(rows.Repairs, ", "), rows.Count)))
	default:
		preview.Warnings = append(preview.Warnings, rows.AsRows())
		preview.Sheet.Hold(record.HeldBack{Reason: record.HoldRepaired, Count: rows.Count, Repairs: rows.Repairs})
		preview.Sheet.IsUpperBound = rows.Count > int64(len(rows.Keys))
		preview.LeftOut.Orders = slices.Compact(slices.Sorted(slices.Values(append(rows.Keys,
			preview.LeftOut.Orders...))))
	}
	return err
}

// releaseRepairedRows lets a new apply rewrite those rows, if its approver has chosen so.
func (s Approver) releaseRepairedRows(ctx context.Context, tx pgx.Tx, apply record.Replay, accepted []string) error {
	if !slices.Contains(accepted, record.AcceptRepair) {
		return nil
	}
	table, err := s.tableOf(ctx, apply)
	if err != nil || table == nil {
		return err
	}
	return repaired.Release(ctx, tx, apply, table)
}

// warnOfForestalled names the repairs that may have sent some of the effects.
func warnOfForestalled(preview *record.ApprovalPreview) {
	var effects record.OfRepairs
	for _, held := range preview.Sheet.Held {
		if held.Reason == record.HoldForestalled {
			effects.Count += held.Count
			effects.Repairs = slices.Compact(slices.Sorted(slices.Values(append(effects.Repairs, held.Repairs...))))
		}
	}
	if effects.Count > 0 {
		preview.Warnings = append(preview.Warnings, effects.AsEffects())
	}
}
