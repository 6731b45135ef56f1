package tui

import (
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/tui/internal/screen"
)

// TestEffects_ThereAndBack: a count opens its effects, an effect opens its replay, and esc returns through all previous
// screens.
func TestEffects_ThereAndBack(t *testing.T) {
	r := newRig(t, rigOptions{night: true})
	press := func(keys ...string) {
		r.press(keys...)
		r.advance(time.Second)
	}
	r.advance(time.Second)
	press("down", "down")
	r.sees("▌▲ 3 effects were refused")
	press("enter")
	r.sees("Overview → Effects refused", "[refused]", "ev-1103:notificar-vendedor", "answer 422")
	press("down", "p")
	r.sees("◐ partial", "aplicar-2026-10-14-v1")
	press("e")
	r.sees("Progress aplicar-2026-10-14-v1 → Effects refused")
	press("right")
	r.sees("[uncertain]", "Nothing matches")
	press("e") // of all runs
	r.sees("[uncertain]", "ev-1", "no answer")
	press("w")
	r.sees("─ Effects /")
	press("esc", "esc")
	r.sees("◐ partial")
	press("esc")
	r.sees("▌ ev-1102") // as it was left
	press("esc")
	r.sees("▌▲ 3 effects were refused")
}

func TestEffects_Filter(t *testing.T) {
	r := newRig(t, rigOptions{})
	r.press(":", `"effects"`, "enter")
	r.advance(time.Second)
	r.press("/", `"P-1101"`, "enter")
	r.advance(time.Second)
	r.sees("ev-1101", "/P-1101")
	r.seesNot("ev-1102")
	r.press("right", "right")
	r.advance(time.Second)
	r.sees("[reserved]", "Nothing matches the filter")
	r.open(screen.Replays, "")
	r.press("down", "down", "down", "e")
	r.advance(time.Second)
	r.sees("Effects /aplicar-2026-10-14-v1", "ev-1103")
}

// TestCounts_LeadToLists: every count on the screen of a replay opens the list behind it, and esc leads back.
func TestCounts_LeadToLists(t *testing.T) {
	const id = "aplicar-2026-10-14-v1"
	r := newRig(t, rigOptions{w: 120, h: 40})
	r.open(screen.Progress, id)
	r.press("enter")
	r.sees("What "+id+" counted", "46,806", "23,060", "11,884")
	r.press("esc")
	p, err := r.store.Progress(t.Context(), id)
	if err != nil {
		t.Fatal(err)
	}
	want := 4 // written, failures, newer versions, other types
	for _, c := range p.Replay.Summary.Effects {
		for _, n := range []int64{c.Applied, c.Registered, c.Uncertain, c.Refused, c.Suppressed, c.Differs} {
			if n > 0 {
				want++
			}
		}
	}
	seen := map[string]bool{}
	for i := range want {
		r.press("enter")
		for range i {
			r.press("down")
		}
		r.press("enter")
		r.advance(time.Second)
		title := r.app.screen().Subject()
		if r.app.current == screen.Progress {
			t.Fatalf("count %d leads nowhere", i)
		}
		r.seesNot("There are no such", "Reading failed")
		seen[r.app.current.Name()[0]+" "+title+" "+strings.Join(strings.Split(r.frame(), "\n")[2:4], " ")] = true
		for range 3 {
			if r.app.current != screen.Progress {
				r.press("esc")
			}
		}
		r.sees("◐ partial")
	}
	if len(seen) != want {
		t.Errorf("%d counts lead to %d lists: %v", want, len(seen), seen)
	}
}

// TestEffects_OfOneReplay: one replay has lists of sent and suppressed effects with their counts; without the replay
// only the general lists exist.
func TestEffects_OfOneReplay(t *testing.T) {
	r := newRig(t, rigOptions{w: 120, h: 40})
	r.open(screen.Progress, "simular-2026-10-14")
	r.press("enter", "down", "enter")
	r.advance(time.Second)
	r.sees("[would apply]", "CONTENT", `{"valorCentavos":4375}`, " 1/23,736 ")
	r.press("e") // of all replays
	r.advance(time.Second)
	r.sees("[refused]", "REASON")
	r.seesNot("applied", "would apply")
}

// TestTrail: from a count to an effect, its order and another replay of it; the screen shows the path, and esc goes
// back on it.
func TestTrail(t *testing.T) {
	const id = "aplicar-2026-10-14-v1"
	r := newRig(t, rigOptions{w: 120, h: 40})
	press := func(keys ...string) {
		r.press(keys...)
		r.advance(time.Second)
	}
	r.open(screen.Progress, "simular-2026-10-14")
	press("enter", "down", "enter", "down", "i")
	r.sees("Effects would apply → Order P-2001", "the state is version", "version 1")
	for range 40 {
		if strings.Contains(r.frame(), "its replay") {
			break
		}
		press("down")
	}
	press("enter")
	r.sees("2 Progress", id, "◐ partial")
	press("esc")
	r.sees("Effects would apply → Order P-2001", "its replay")
	press("esc")
	r.sees("[would apply]", "▌ ev-2001")
	press("esc")
	r.sees("simular-2026-10-14", "2 Progress")
	press(":", `"explain nowhere"`, "enter")
	r.sees("is unknown")
	press("esc")
	r.sees("2 Progress")
}
