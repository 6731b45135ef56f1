package tui

import (
	"context"
	"slices"
	"testing"
	"time"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/tuitest"
)

func TestApprove_WithLimit(t *testing.T) {
	t.Parallel()
	r := newRig(t, rigOptions{})
	r.open(screen.Diff, "simular-2026-10-14")
	r.press("a", "up", `"x"`, "enter")
	r.sees("✗ effect limit")
	r.press("backspace", `"10"`)
	r.sees("at first only 10 of these 70,585", "type 10 to")
	r.press("pgdown")
	r.sees("at most 10 effects, then it stops; all state is written")
	r.press("enter", `"70585"`, "enter")
	r.sees("Does not match 10.")
	r.press("ctrl+u", `"10"`, "enter", "enter")
	r.open(screen.Progress, "aplicar-2026-10-14-v1") // partial
	r.press("x")
	r.sees("It ended incomplete")
	r.press("y")
	want := []string{"approve simular-2026-10-14 aplicar-2026-10-14 up to 10", "cancel aplicar-2026-10-14-v1"}
	if got := r.store.Commanded(); !slices.Equal(got, want) {
		t.Errorf("commanded %q", got)
	}
}

// withTotals is a database whose diffs have these totals.
type withTotals struct {
	*tuitest.Store
	totals record.DiffTotals
}

func (d withTotals) DiffTotals(context.Context, string) (record.DiffTotals, error) {
	return d.totals, nil
}

func TestDiff_OpensOnItsFindings(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		totals             record.DiffTotals
		first, leave, then string
	}{
		{record.DiffTotals{New: 435, Told: 1}, "New orders of", "c", "All orders of"},
		{record.DiffTotals{Same: 435, Told: 1}, "WOULD", "esc", "Changed orders of"},
	} {
		r := newRig(t, rigOptions{data: func(s *tuitest.Store) Data { return withTotals{s, c.totals} }})
		r.open(screen.Diff, "simular-2026-10-14")
		r.advance(time.Second)
		r.sees(c.first, "P-")
		r.press(c.leave)
		r.advance(time.Minute) // the totals are read again
		r.sees(c.then)
	}
}
