package tui

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/facts"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/tuitest"
)

// repairSource makes the fake store's running apply the inner replay of a repair file, and notes what is done to it.
type repairSource struct {
	*tuitest.Store
	commands *[]string
}

const innerApply = "aplicar-2026-10-14-v2"

func asInner(r record.Replay) record.Replay {
	r.Handler = "coupon"
	r.Scope = record.Scope{LastPos: new(int64(-2e15))}
	return r
}

func (s repairSource) Replays(ctx context.Context, q query.Replays) ([]record.Replay, error) {
	p, err := s.Progress(ctx, innerApply)
	if !q.FoldsRepairs || !q.Before.IsZero() {
		return nil, err
	}
	return []record.Replay{p.Replay}, err
}

func (s repairSource) Progress(ctx context.Context, id string) (record.Progress, error) {
	p, err := s.Store.Progress(ctx, id)
	p.Replay = asInner(p.Replay)
	return p, err
}

func (s repairSource) Repairs(ctx context.Context, names ...string) ([]status.Repair, error) {
	one, err := s.Repair(ctx, names[0])
	return []status.Repair{one}, err
}

func (s repairSource) Repair(ctx context.Context, name string) (status.Repair, error) {
	p, err := s.Progress(ctx, innerApply)
	canary := asInner(record.Replay{ID: "canary", Mode: record.Apply, State: record.Partial})
	return status.Repair{Name: name, State: status.RepairRunning, Rows: 300, Replays: []record.Replay{
		p.Replay,
		canary,
	}, Steps: []status.RepairStep{
		{Name: "refund", Planned: 300, Done: 98, Sums: facts.Sums{{Member: "cents", Total: "7310"}}},
		{Name: "mail", Per: "email", MayGrow: true},
	}}, err
}

func (repairSource) RepairRows(_ context.Context, _ string, after *status.RepairRow, _ int) ([]status.RepairRow,
	error,
) {
	if after != nil {
		return nil, nil
	}
	return []status.RepairRow{{ID: "7\x1b[2J", Outcomes: map[string]string{"refund": "undone", "mail": "uncertain"}}}, nil
}

func (s repairSource) note(command string, args ...any) error {
	*s.commands = append(*s.commands, strings.TrimSpace(fmt.Sprintln(append([]any{command}, args...)...)))
	return nil
}

func (s repairSource) Pause(_ context.Context, id string) error  { return s.note("pause", id) }
func (s repairSource) Cancel(_ context.Context, id string) error { return s.note("cancel", id) }

func (s repairSource) SetRates(_ context.Context, id string, rows, calls int64) error {
	return s.note("rates", id, rows, calls)
}

func TestRepair_IsOneJob(t *testing.T) {
	for _, opens := range [][]string{nil, {"enter"}} {
		commands := new([]string)
		r := newRig(t, rigOptions{data: func(store *tuitest.Store) Data { return repairSource{store, commands} }})
		r.advance(2 * time.Second)
		r.press(opens...)
		r.advance(2 * time.Second)
		r.sees("coupon", "98 of 300", "202 not sent yet", "cents 7,310", "one for each email: none planned so far")
		r.seesNot("partition", "already correct", "000,000")
		r.press("p")
		r.sees("repair coupon")
		r.press("y", "x", "y", "t", "enter", `"40"`, "ctrl+s", "a")
		r.sees("Not now")
		want := []string{"pause " + innerApply, "cancel " + innerApply, "cancel canary", "rates " + innerApply + " 0 40"}
		if !slices.Equal(*commands, want) {
			t.Errorf("the commands were %q, want %q", *commands, want)
		}
	}
}

func TestRepair_ListsItsRowsAlsoForAWatcher(t *testing.T) {
	commands := new([]string)
	r := newRig(t, rigOptions{Options: Options{ReadOnly: true}, data: func(store *tuitest.Store) Data {
		return repairSource{store, commands}
	}})
	r.open(screen.Progress, innerApply)
	r.advance(2 * time.Second)
	r.press("v")
	r.advance(2 * time.Second)
	r.sees("refund", "undone", "uncertain")
	r.press("v")
	r.sees("Inner replays", innerApply, "canary")
	r.press("t", "p", "y")
	if len(*commands) > 0 {
		t.Errorf("a watcher has done %q", *commands)
	}
}

// ratesSource can only throttle.
type ratesSource struct {
	*tuitest.Store
	rates *[]int64
}

func (s ratesSource) SetRates(_ context.Context, _ string, rows, calls int64) error {
	*s.rates = []int64{rows, calls}
	return nil
}

func TestProgress_Throttle(t *testing.T) {
	rates := new([]int64)
	r := newRig(t, rigOptions{data: func(store *tuitest.Store) Data { return ratesSource{store, rates} }})
	r.open(screen.Progress, innerApply)
	r.advance(time.Second)
	r.press("t", `"2.5"`, "ctrl+s")
	r.sees("a whole number")
	r.press("esc", ":", `"throttle"`, "enter", `"500"`, "enter", `"20"`, "ctrl+s")
	r.sees("at most 500 rows a second")
	if !slices.Equal(*rates, []int64{500, 20}) {
		t.Errorf("the rates are %v", *rates)
	}
}
