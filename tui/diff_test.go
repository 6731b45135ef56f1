package tui

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/tuitest"
)

func TestDiff_SortsFiltersAndPages(t *testing.T) {
	r := newRig(t, rigOptions{world: tuitest.Options{Orders: 20_000}})
	r.open(screen.Diff, "simular-2026-10-14")
	r.sees("|DELTA|↓", "Changed and new orders")
	r.press("O")
	r.advance(time.Second)
	r.sees("ORDER↑", "▌ P-10")
	r.press("O")
	r.advance(time.Second)
	r.sees("ORDER↓")
	r.press("A")
	r.advance(time.Second)
	r.sees("AFTER↓")
	r.press("D") // by size, then the largest increase, then the largest decrease
	r.advance(time.Second)
	r.sees("|DELTA|↓")
	r.press("D")
	r.advance(time.Second)
	r.sees(" DELTA↓")
	r.press("D")
	r.advance(time.Second)
	r.sees(" DELTA↑")
	r.press("c", "D")
	r.advance(time.Second)
	r.sees("|DELTA|↓", "All orders")
	r.press("G")
	r.advance(time.Second)
	r.sees("▌ P-", "new")
	r.press("g", "c")
	r.advance(time.Second)
	r.sees("New orders of simular-2026-10-14")
	r.seesNot("=")
	r.press("/", `"P-12"`)
	r.advance(time.Second)
	r.press("enter")
	r.advance(time.Second)
	r.sees("/P-12", "P-12")
	r.press("esc")
	r.advance(10 * time.Second)
	r.sees("Changed and new orders")
	for range 2000 {
		r.press("pgdown")
		if r.app.screen().Subject() == "" {
			t.Fatal("lost the subject")
		}
	}
	if most := r.store.MostRows(); most > 181 {
		t.Fatalf("read %d rows at once", most)
	}
}

func TestDiff_CountsOrders(t *testing.T) {
	r := newRig(t, rigOptions{})
	r.open(screen.Diff, "simular-2026-10-14")
	r.sees("Changed and new orders", "1/4,695")
	r.press("c")
	r.advance(time.Second)
	r.sees("All orders", "1/4,812")
	r.press("G")
	r.advance(time.Second)
	r.sees("4,812/4,812")
	r.press("/", `"P-10"`, "enter") // there is no count for a prefix
	r.advance(time.Second)
	r.seesNot("4,812 in all", "/4,812")
	r.press("esc", "c", "c", "c")
	r.advance(time.Second)
	r.sees("Changed orders", "1/4,558")
}

func TestDiff_Export(t *testing.T) {
	r := newRig(t, rigOptions{})
	r.open(screen.Diff, "simular-2026-10-14")
	file := filepath.Join(t.TempDir(), "out.csv")
	r.press(":", `"export csv `+file+`"`, "enter")
	r.sees("written")
	info, err := os.Stat(file)
	if err != nil || info.Size() == 0 || info.Mode().Perm() != 0o600 {
		t.Fatalf("%v %v", info, err)
	}
	r.press(":", `"export json `+file+`"`, "enter")
	r.sees("exists already")
	r.press("t")
	r.advance(time.Second)
	r.press("e")
	r.sees("Export a list of", "sent-otherwise-simular-2026-10-14.csv")
	told := filepath.Join(t.TempDir(), "told.json")
	r.press("right", "tab", `"`+told+`"`, "ctrl+s")
	r.sees("written")
	if raw, err := os.ReadFile(told); err != nil || !strings.Contains(string(raw), `"WouldSend"`) {
		t.Fatalf("%s, %v", raw, err)
	}
}

// wideMoney is a diff with an order whose change exceeds 64 bits.
type wideMoney struct{ *tuitest.Store }

func TestDiff_Beyond64Bits(t *testing.T) {
	r := newRig(t, rigOptions{w: 200, h: 40, data: func(s *tuitest.Store) Data { return wideMoney{s} }})
	r.open(screen.Diff, "simular-2026-10-14")
	r.sees("↑ +R$ 180,000,000,000,000,000.00", "↓ -R$ 180,000,000,000,000,000.00", " -R$ 90,000,000,000,000,000.00")
}

func (wideMoney) Diff(_ context.Context, q record.DiffQuery) ([]record.DiffRow, error) {
	if q.After != nil {
		return nil, nil
	}
	low, high := int64(-9_000_000_000_000_000_000), int64(9_000_000_000_000_000_000)
	return []record.DiffRow{{OrderID: "P-1", Before: &low, After: high}, {OrderID: "P-2", Before: &high, After: low}},
		nil
}
