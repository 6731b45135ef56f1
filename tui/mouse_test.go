package tui

import (
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/tui/internal/screen"
)

// TestMouse: the wheel moves, a click selects a row, another one opens it, and a click on a tab opens its screen.
func TestMouse(t *testing.T) {
	r := newRig(t, rigOptions{})
	r.open(screen.Replays, "")
	click := func(x, y int) {
		r.send(tea.MouseClickMsg{X: x, Y: y, Button: tea.MouseLeft})
		r.send(tea.MouseReleaseMsg{X: x, Y: y, Button: tea.MouseLeft})
		r.advance(time.Second)
	}
	r.sees("▌ ○ queued")
	click(20, 6)
	r.sees("▌ ✓ done       simular-2026-10-14")
	r.send(tea.MouseWheelMsg{Button: tea.MouseWheelUp})
	r.sees("▌ ○ queued")
	click(20, 6)
	click(20, 6)
	r.sees("simular-2026-10-14", "─ Account")
	click(45, 1)
	r.sees("─ Uncertain and refused effects")
	click(4, 1)
	r.sees("NEXT STEP")
	click(10, 9) // Two of the entries above it have two lines.
	r.sees("▌▲ aplicar-2026-10-14-v1 ended")
	r.press("?")
	click(20, 6) // a dialog has the screen
	r.sees("On this screen")
}
