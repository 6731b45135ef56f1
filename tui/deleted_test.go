package tui

import (
	"context"
	"encoding/json"
	"testing"
	"time"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/tuitest"
)

// deleting is a store whose replays delete the first row of each page.
type deleting struct{ *tuitest.Store }

func (s deleting) Diff(ctx context.Context, q record.DiffQuery) ([]record.DiffRow, error) {
	rows, err := s.Store.Diff(ctx, q)
	if len(rows) > 0 {
		rows[0].After, rows[0].AfterState = 0, json.RawMessage("null")
	}
	return rows, err
}

func (s deleting) DiffTotals(ctx context.Context, id string) (record.DiffTotals, error) {
	t, err := s.Store.DiffTotals(ctx, id)
	t.Deleted = 1
	return t, err
}

func TestDiff_Deleted(t *testing.T) {
	t.Parallel()
	for w, total := range map[int]string{80: "1 deleted", 140: "1 of them deleted"} {
		r := newRig(t, rigOptions{w: w, h: 24, data: func(s *tuitest.Store) Data { return deleting{s} }})
		r.open(screen.Diff, "simular-2026-10-14")
		r.advance(time.Second)
		r.sees(total, "  deleted ")
	}
}
