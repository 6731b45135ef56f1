package tui

import (
	"testing"
	"time"

	"reprise.dev/reprise/tui/internal/screen"
)

// TestSearch_InText: the text with the focus is searched; n and N move between matches, and keep their meaning
// elsewhere.
func TestSearch_InText(t *testing.T) {
	r := newRig(t, rigOptions{})
	r.open(screen.Review, "")
	r.press("enter")
	r.advance(time.Second)
	r.seesNot("confirmadoEm")
	r.press("/", `"CONFIRMADOem"`)
	r.sees("n next, N previous")
	r.press("enter")
	r.sees("confirmadoEm")
	r.press("g", "/", `"pedidoId"`, "enter")
	r.sees(`"valorCentavos": 4713`)
	r.press("n")
	r.sees(`"percentual": 5`) // in the event
	r.press("N")
	r.sees(`"valorCentavos": 4713`)
	r.press("/", `"nowhere"`, "enter")
	r.sees("nowhere is not in this text.")
	r.press("esc", "esc")
	r.open(screen.Replays, "")
	r.press("n")
	r.sees("New replay")
}

// TestHelp_SaysWhatIsImpossible: help names the keys that do nothing now, and when they would.
func TestHelp_SaysWhatIsImpossible(t *testing.T) {
	r := newRig(t, rigOptions{w: 120, h: 50})
	r.open(screen.Progress, "aplicar-2026-10-14-v1")
	r.press("?")
	r.sees("pause: only while it", "approve: only for")
	r.seesNot("resume: only")
}
