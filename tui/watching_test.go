package tui

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/tui/internal/screen"
)

// TestReadOnly: no key changes any data, and the dashboard shows the reason.
func TestReadOnly(t *testing.T) {
	r := newRig(t, rigOptions{Options: Options{ReadOnly: true}, w: 120, h: 40})
	r.advance(time.Second)
	r.sees("read-only")
	r.press("down", "p", "enter")
	r.sees("this dashboard is read-only (--read-only)")
	r.press("esc")
	r.open(screen.Review, "")
	r.press("c", `"seen"`, "enter", "enter")
	r.sees("read-only (--read-only)")
	if r.commanded(); len(r.decisions("ev-1042:notificar-vendedor")) != 0 {
		t.Fatal("decided")
	}
}

// reads are the methods of [Data] that change nothing.
var reads = strings.Fields(`Now Identity Status Effects Events Replays ReplayCount FiringCount FailureCount
	Progress Failures Handlers Preview PreviewOf Diff DiffTotals ExportDiff ExportDivergences Divergences Compare
	Explain Event About Uncertain UncertainCounts UncertainByKey Occurrences Decisions Thread DecisionLog Firings
	NextFirings Hosts Kinds Timeline RowHolders Repairs Repair RepairRows NeedsReceipt Verdicts`)

// TestReadOnly_EveryCommand: all that does more than read is refused.
func TestReadOnly_EveryCommand(t *testing.T) {
	refuses, data := reflect.ValueOf(watching{}), reflect.TypeFor[Data]()
	for i := range data.NumMethod() {
		name := data.Method(i).Name
		if slices.Contains(reads, name) {
			continue
		}
		m := refuses.MethodByName(name)
		var args []reflect.Value
		for j := range m.Type().NumIn() {
			if !m.Type().IsVariadic() || j < m.Type().NumIn()-1 {
				args = append(args, reflect.Zero(m.Type().In(j)))
			}
		}
		out := m.Call(args) // accepted calls have no data source, and panic
		if err, _ := out[len(out)-1].Interface().(error); err == nil {
			t.Errorf("%s is carried out", name)
		}
	}
}
