package tui

import (
	"testing"
	"time"

	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/tui/internal/screen"
)

// TestUndo_LastDecision: z undoes the last decisions from here, one or a bulk of them; then there is nothing left to
// undo.
func TestUndo_LastDecision(t *testing.T) {
	r := newRig(t, rigOptions{})
	r.open(screen.Review, "")
	r.press("z")
	r.sees("Nothing was decided since this dashboard was opened")
	r.press("c", `"seen"`, "enter", "enter", "z")
	r.sees("Undo 1 decision?", `"ev-1042:notificar-vendedor"`, "confirmed", "seen", "decided by mistake")
	r.press("enter", "enter")
	r.sees("ev-1042:notificar-vendedor is uncertain again")
	r.advance(10 * time.Second)
	r.sees("42 to decide")
	if got := r.decisions("ev-1042:notificar-vendedor"); len(got) != 2 || got[1].Undoes != got[0].ID ||
		got[1].Note != "decided by mistake" || got[1].Origin != "bastion-1" {
		t.Fatalf("recorded: %+v", got)
	}
	r.press("z")
	r.sees("Nothing was decided since this dashboard was opened")

	r.press("g", " ", " ", " ", "d", `"ticket 7"`, "enter", "enter")
	r.advance(time.Second)
	r.sees("3 decided")
	r.press("z")
	r.sees("Undo 3 decisions?")
	r.press("enter", "enter")
	r.advance(time.Second)
	r.sees("3 back in the queue")
	r.advance(10 * time.Second)
	r.sees("42 to decide")
}

// TestUndo_FromTheLog: any decision of the log can be undone once. If it is too late, the dashboard says so.
func TestUndo_FromTheLog(t *testing.T) {
	r := newRig(t, rigOptions{w: 120, h: 40})
	r.open(screen.Review, "")
	r.other("ev-1043:notificar-vendedor", ledger.Confirm)
	r.press("L")
	r.advance(time.Second)
	r.press("z")
	r.sees("Undo 1 decision?", `"ev-1043:notificar-vendedor"`, "revisor_b")
	r.press("enter", "enter")
	r.advance(time.Second)
	r.sees("undone", "confirmed (undone)")
	r.press("j", "z")
	r.sees("This was undone already.")
	r.press("esc")
	r.advance(10 * time.Second)
	r.sees("42 to decide")
	r.other("ev-1044:notificar-vendedor", ledger.Resend)
	r.press("L")
	r.advance(time.Second)
	r.press("g", "z")
	if _, err := r.store.Undo(t.Context(), 3, "n", ""); err != nil {
		t.Fatal(err)
	}
	r.press("enter", "enter")
	r.sees("the decision had consequences")
}

// TestAsk_ProviderNow: a requests a look-up for the selected or marked effects, confirms it, and reports effects
// without a look-up.
func TestAsk_ProviderNow(t *testing.T) {
	r := newRig(t, rigOptions{w: 200, h: 50})
	r.open(screen.Review, "")
	r.press("a")
	r.sees("No look-up: ")
	r.press("down", "down", "down", "a") // of another kind
	r.advance(2 * time.Second)
	r.sees("1 effect will be looked up at its provider as soon as a runner is up.", "now, by the next runner")
	r.press("g", " ", " ", " ", " ", "a")
	r.sees("will be looked up at its provider", "4 marked")
}
