package tui

import (
	"fmt"
	"testing"
	"time"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/tui/internal/tuitest"
)

// reread shows what a test has changed in the data.
func (r *rig) reread() {
	r.press("ctrl+r")
	r.advance(time.Second)
}

// doubtedRig shows a change that has every part of the evidence, and code that is in doubt.
func doubtedRig(t *testing.T, o Options) (*rig, *deployed) {
	t.Helper()
	r, d := changeRig(t, o)
	d.Doubted, d.Change.Events, d.Omitted = true, 48_190, change.Omitted{Purged: 12, Lag: 3}
	d.Versions[0].Stance = change.Contradicts
	d.Differences.OtherValue = 1204
	d.Differences.Sum(change.Member{Kind: "mail", Name: "total", Count: 1204, Recorded: "120433.5", Computed: "-98211"})
	d.Differences.Sum(change.Member{Kind: "mail", Name: "text", Count: 7})
	d.Differences.Sum(change.Member{Kind: "sms", Name: change.New, Count: 36})
	for i := range d.Differences.Examples {
		d.Differences.Examples[i].Key = fmt.Sprint("P-110", i)
	}
	r.reread()
	return r, d
}

// wrongRowsRig shows the verdict of a check that found wrong states.
func wrongRowsRig(t *testing.T, o Options) (*rig, *checked) {
	t.Helper()
	r, c := checkRig(t, o)
	first, last := tuitest.Noon.Add(-30*time.Hour), tuitest.Noon.Add(-20*time.Hour)
	c.last.Events, c.last.Measure = 48_190, record.Measure{Column: "fee", Unit: "R$", Places: 2}
	c.last.Left = record.Findings{
		Missing: 793, Wrong: 2, Lag: 4, Amount: "-125000", Absolute: "130000", First: &first, Last: &last,
	}
	r.reread()
	return r, c
}

func TestGoldenEvidence(t *testing.T) {
	t.Parallel()
	for _, language := range []string{"en", "pt"} {
		for _, size := range [][2]int{{80, 24}, {120, 40}} {
			compare := func(name string, r *rig, keys ...string) {
				r.resize(size[0], size[1])
				r.press(keys...)
				golden(t, fmt.Sprintf("%s-%dx%d-%s", name, size[0], size[1], language), r.frame())
			}
			r, d := doubtedRig(t, Options{Language: language})
			compare("change", r)
			compare("change-members", r, "r", "up", "right", "down", "right")
			compare("change-trust", r, "esc", "t")
			r.press("esc")
			d.busyNight = true
			r.reread()
			compare("change-among-others", r)
			r, _ = wrongRowsRig(t, Options{Language: language})
			compare("verdict", r)
			compare("verdict-keep", r, "r")
		}
	}
}

func TestP21_Evidence_Scrolls(t *testing.T) {
	r, d := doubtedRig(t, Options{})
	d.busyNight = true
	r.reread()
	r.sees("tab shows more", "r keep    accept the change", "is paused")
	r.seesNot("12 purged events")
	r.press("tab", "G")
	r.sees("12 purged events", "r keep    accept the change")
	r.press("esc", "down")
	r.seesNot("Evidence")
	r.press("up", "tab", "x", `"ok"`, "ctrl+s")
	r.advance(2 * time.Second)
	r.press("down", "enter") // The keys move the list again, once the finding has closed.
	r.sees("Review")
	r.seesNot("NEXT STEP")
}

func TestP21_Evidence_BrokenCode(t *testing.T) {
	r, d := changeRig(t, Options{})
	d.Change = change.Change{Number: 9, Handler: "shop", State: change.Broken, Error: "no such\x1b[2J file"}
	r.reread()
	r.sees("Error", "no such", "deploy a fix", "x later")
	r.seesNot("approve")
}

// TestEvidence_AnyDataAndSize relies on the rig, which refuses a frame with a control character or of another size.
func TestEvidence_AnyDataAndSize(t *testing.T) {
	const hostile = "a\x1b]0;x\a\u202e%s {a|b}\n日本語"
	r, d := doubtedRig(t, Options{Language: "pt"})
	d.Handler = hostile
	d.Differences.Sum(change.Member{Kind: hostile, Name: hostile, Recorded: "1", Computed: hostile, Unit: hostile})
	d.Differences.Examples[0] = change.Example{Key: hostile, Member: hostile, Recorded: hostile}
	for i := range 120 {
		d.Differences.Sum(change.Member{Name: fmt.Sprint("column", i), Count: 1, Recorded: "0.001", Computed: "2"})
	}
	for _, keys := range [][]string{{"tab", "G"}, {"r", "up", "right", "up", "up", "up"}} {
		r.reread()
		r.press(keys...)
		for _, w := range []int{60, 80, 200} {
			for h := 12; h < 50; h += 3 {
				r.resize(w, h)
				r.frame()
			}
		}
	}
}

func TestEvidence_LongSumsAreNotCut(t *testing.T) {
	r, d := changeRig(t, Options{})
	d.Differences.Members[0].Recorded = "1234567890123456789012345678901234567890.25"
	r.reread()
	r.sees("1,234,567,890,123,456,789,012,345,678,901,234,567,890.25", "180.00")
}

func TestEvidence_OneAmountInOneUnit(t *testing.T) {
	r, d := changeRig(t, Options{})
	d.Differences.Sum(change.Member{Kind: "cents", Name: "Fee", Count: 70, Recorded: "-3507", Computed: "35070"})
	d.Differences.Sum(change.Member{Kind: "round", Name: "fee", Count: 70, Recorded: "70", Computed: "350"})
	r.reread()
	r.sees("-R$ 35.07    R$ 350.70", " 70          350")
}
