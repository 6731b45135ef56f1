package tui

import (
	"testing"

	"reprise.dev/reprise/tui/internal/screen"
)

func TestApproval_LeavesMarkedRowsOut(t *testing.T) {
	r := newRig(t, rigOptions{})
	r.open(screen.Diff, "simular-2026-10-14")
	copier, _ := r.app.screen().(screen.Copier)
	r.press(" ", " ", "down", " ")
	key := copier.Copy()
	r.sees("1 left out")
	r.press("a")
	r.press("pgdown")
	r.sees("orders: " + key)
	r.press("up", "up", `"nothing"`, "ctrl+s")
	r.sees("It would send only these kinds")
	r.press("ctrl+u", `"notificar-vendedor"`)
	r.sees("Show the new sheet")
	r.press("ctrl+s")
	r.commanded()
	r.sees("notificar-vendedor: 23,736 are left out", "type 46,849 to send them")
	r.press(`"46849"`, "ctrl+s")
	r.commanded("approve simular-2026-10-14 aplicar-2026-10-14 without " + key + " notificar-vendedor")
}

func TestApproval_NoMarksWhereNoneIsPossible(t *testing.T) {
	for id, options := range map[string]Options{"simular-2026-10-14": {ReadOnly: true}, "aplicar-2026-10-14-v1": {}} {
		r := newRig(t, rigOptions{Options: options})
		r.open(screen.Diff, id)
		r.press(" ")
		r.seesNot("left out")
	}
}
