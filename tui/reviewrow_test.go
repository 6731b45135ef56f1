package tui

import (
	"testing"
	"time"

	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/tuitest"
)

// queue is the review queue, after its rows were read.
func queue(t *testing.T, uncertain int) (*rig, func(keys ...string)) {
	t.Helper()
	r := newRig(t, rigOptions{world: tuitest.Options{Uncertain: uncertain}})
	r.open(screen.Review, "")
	press := func(keys ...string) {
		r.press(keys...)
		r.advance(time.Second)
	}
	press()
	return r, press
}

// TestReview_RowSaysWhatWouldBeSentNow: at 80 columns the row has the order, the answer, the amount, and the current
// amount if it differs, all untruncated.
func TestReview_RowSaysWhatWouldBeSentNow(t *testing.T) {
	r, _ := queue(t, 0)
	r.sees("P-1042  no answer    R$ 47.13 → R$ 471.30 ", "P-1043  no answer    R$ 47.13 ")
}

// TestReview_Sort: the whole queue is sorted, not only the part in memory, and marks stay.
func TestReview_Sort(t *testing.T) {
	r, press := queue(t, 900)
	r.resize(109, 24) // A narrower list has no room for the age.
	r.sees("AGE↓")
	press("s")
	r.sees("ORDER↑")
	press("G")
	r.sees("▌ P-1941")
	press("g", " ", "s")
	r.sees("AMOUNT↓", "▌ P-1940", "1 marked")
	press("G")
	r.sees("▌ P-1045", "1 marked") // the smallest
	press("s")
	press("g")
	r.sees("AGE↓", "▌●P-1042", "1 marked")
	press("w", "s") // of one reason
	r.sees("ORDER↑")
}

// TestReview_Groups: the queue folds into kinds and reasons; one opens, and esc folds it again. Nothing is decided that
// is not on the screen.
func TestReview_Groups(t *testing.T) {
	r, press := queue(t, 0)
	press("v")
	r.sees("REASON", "EFFECTS", "OLDEST", "result lost")
	press("c")
	r.seesNot("Confirm that")
	press("enter")
	r.sees("AMOUNT", "─ Uncertain and refused effects /")
	press("esc")
	r.sees("EFFECTS", "OLDEST")
	press("esc")
	r.sees("AMOUNT", "1/42")
}

func TestReview_DecisionLog(t *testing.T) {
	r, press := queue(t, 0)
	press("L")
	r.sees("Nothing was decided yet.")
	press("esc", "c", `"seen in the log"`, "enter", "enter", "L")
	r.sees("confirmed", "revisor_a", "seen in the log", "ev-1042:notificar-vendedor")
	press("c") // nothing is decided here
	r.seesNot("Confirm that")
	press("esc")
	r.sees("▌ P-1043")
}
