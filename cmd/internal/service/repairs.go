package service

import (
	"context"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/cmd/internal/flags"
)

// These let the dashboard show a repair file as one job.

func (d Service) Repairs(ctx context.Context, names ...string) ([]status.Repair, error) {
	return d.RepairCache.Repairs(ctx, d.App.Pool, names...)
}

func (d Service) Repair(ctx context.Context, name string) (status.Repair, error) {
	return d.RepairCache.Repair(ctx, d.App.Pool, name)
}

func (d Service) RepairRows(ctx context.Context, name string, after *status.RepairRow, most int) ([]status.RepairRow,
	error,
) {
	return status.ReadRepairRows(ctx, d.App.Pool, name, after, most)
}

// SetRates slows an apply. A rate of 0 is no limit.
func (d Service) SetRates(ctx context.Context, id string, rowsPerSecond, callsPerSecond int64) error {
	rates := flags.Throttle{Rows: &rowsPerSecond, Calls: &callsPerSecond}
	_, err := rates.ApplyTo(ctx, d.Store, record.Replay{ID: id})
	return err
}
