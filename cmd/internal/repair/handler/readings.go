package handler

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/cmd/internal/repair/reads"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/ledger"
)

// This file asks providers about a few planned rows: just before their first step, and for a reviewer.

// RecheckLimits returns how many events an apply may take together, and how long their reads may take. Both are 0 for a
// file without reads. The number is at most what the slowest rate allows in two seconds, so that a chunk ends in time.
func (h *Handler) RecheckLimits() (rows int, longest time.Duration) {
	if len(h.File.Reads) == 0 {
		return 0, 0
	}
	if h.File.Steps[0].Per != "" {
		return 1, 3 * time.Minute // Each row of the group is asked for.
	}
	const mostRowsAtOnce = 1024
	rows = mostRowsAtOnce
	longest = 10 * time.Second
	const rowsOfEachCall = 16
	limit := func(rate float64, concurrency int) {
		rows = min(rows, rowsOfEachCall*concurrency)
		if rate > 0 {
			rows = min(rows, max(1, int(2*rate)))
		}
	}
	for _, read := range h.File.Reads {
		limit(read.Provider.Rate, read.Provider.Concurrency)
		longest += read.Provider.Timeout
		if read.Provider.Rate > 0 {
			longest += time.Duration(float64(time.Second) / read.Provider.Rate)
		}
	}
	for _, step := range h.File.Steps {
		if step.Per == "" {
			limit(step.Provider.Rate, step.Provider.Concurrency)
		}
	}
	return rows, longest
}

// TodaysReading is what the reads say of a planned row now.
type TodaysReading struct {
	Row string
	// Planned and Today have the columns of the reads. Today is nil if the row is skipped, or a read has failed.
	Planned, Today json.RawMessage `json:",omitempty"`
	IsSkipped      bool            `json:",omitempty"`
	Reason         string          `json:",omitempty"`
	Failure        *reads.Failure  `json:",omitempty"`
}

// ReadToday runs the reads for the first few rows that some effects belong to. It asks with their planned values,
// because a step may have taken the rows out of the query.
func (h *Handler) ReadToday(ctx context.Context, pool *pgxpool.Pool, keys ...string) ([]TodaysReading, error) {
	const mostRows = 20
	of, err := rowstore.ReadRecord(ctx, pool, h.File.Name, "")
	if err != nil || len(h.File.Reads) == 0 {
		return nil, err
	}
	var ids []string
	for _, key := range keys {
		if id, kind, _ := ledger.SplitKey(key); of.Steps[kind].Signatures != nil {
			ids = rowstore.WithText(ids, id)
		}
	}
	var rows []*rowstore.Event
	err = rowstore.WithReader(ctx, pool, of, func(events rowstore.Reader) error {
		subjects, err := events.WithIDs(ctx, ids...)
		var positions []int64
		for _, subject := range subjects {
			positions = append(positions, subject.Position)
			for _, row := range subject.Members {
				positions = append(positions, row.Position)
			}
		}
		if err == nil {
			rows, err = events.At(ctx, positions[:min(len(positions), mostRows)])
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	rows = slices.DeleteFunc(rows, func(row *rowstore.Event) bool { return row.Values == nil || row.Per != "" })
	var ofQuery []json.RawMessage
	for _, row := range rows {
		ofQuery = append(ofQuery, rowstore.WithoutColumns(row.Values, row.ReadColumns()))
	}
	results, err := h.Asker.Ask(ctx, ofQuery, func(reads.Result) {})
	var readings []TodaysReading
	for i, result := range results {
		reading := TodaysReading{
			Row: rows[i].Label(), Planned: rowstore.OnlyColumns(rows[i].Values, rows[i].ReadColumns()),
			IsSkipped: result.IsSkipped, Reason: result.Reason, Failure: result.Failure,
		}
		if result.IsWanted() {
			reading.Today = rowstore.OnlyColumns(result.Values, result.Columns)
		}
		readings = append(readings, reading)
	}
	return readings, err
}

// typedRows gives a statement the types of the columns that the newest plan has read.
func (h *Handler) typedRows(ctx context.Context) (string, error) {
	pool, err := h.Connect(ctx)
	if err != nil {
		return "", err
	}
	of, err := rowstore.ReadRecord(ctx, pool, h.File.Name, "")
	return string(h.File.Rows.WithNulls(rowstore.WithTextForNulls(of.Lists[rowstore.Rows].ReadColumns))), err
}
