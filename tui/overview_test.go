package tui

import (
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/tui/internal/screen"
)

// TestOverview_OneSelection: exactly one entry is selected, and enter opens its details.
func TestOverview_OneSelection(t *testing.T) {
	r := newRig(t, rigOptions{night: true, w: 120, h: 40})
	r.advance(time.Second)
	seen := map[string]bool{}
	for range 12 {
		entries := 0
		for line := range strings.SplitSeq(r.frame(), "\n") {
			if strings.HasPrefix(line, "▌") && !strings.HasPrefix(line, "▌  ") { // not the second line of one
				entries++
				seen[line] = true
			}
		}
		if entries != 1 {
			t.Fatalf("%d entries are selected:\n%s", entries, r.frame())
		}
		r.press("down")
	}
	if len(seen) != 8 {
		t.Errorf("%d entries can be selected, want 4 needs, 3 replays and a note", len(seen))
	}
	for _, want := range []screen.ID{screen.Progress, screen.Review, screen.Effects, screen.Progress} {
		r.press("g")
		for range len(seen) {
			r.press("enter")
			if r.app.current == want {
				break
			}
			if r.app.current != screen.Overview {
				r.press("esc")
			}
			r.press("down")
		}
		if r.app.current != want {
			t.Errorf("no entry leads to %s", want.Name()[0])
		}
		r.press("esc")
	}
}

// TestOverview_TabsFit: the names of all screens are whole at 80 columns, in both languages.
func TestOverview_TabsFit(t *testing.T) {
	for language, last := range map[string]string{"en": "6 Failures ", "pt": "6 Falhas "} {
		r := newRig(t, rigOptions{night: true, Options: Options{Language: language}})
		r.advance(time.Second)
		r.sees(last)
		for _, id := range screen.All {
			if id.HasKey() {
				r.sees(r.app.env.S(id.Name()))
			}
		}
	}
}

// TestOverview_Poison: a replay that could not process some events leads to them.
func TestOverview_Poison(t *testing.T) {
	r := newRig(t, rigOptions{night: true})
	r.press("down", "down", "down")
	r.sees("▌▲ aplicar-2026-10-14-v1 ended, but 23 of")
	r.press("enter")
	r.advance(time.Second)
	r.sees("could not be processed by aplicar-2026-10-14-v1", "ev-1300")
}

// TestScreens_NewestReplay: a screen that is about a replay shows the newest one if none was chosen.
func TestScreens_NewestReplay(t *testing.T) {
	r := newRig(t, rigOptions{night: true})
	r.press("3")
	r.advance(time.Second)
	r.sees("simular-2026-10-15-1140")
	r.seesNot("No replay chosen")
	r.press("esc")
	r.sees("NEXT STEP")
}

// TestHeader_NamesWhatIsUrgent: every other screen names the most urgent item, also at 80x24.
func TestHeader_NamesWhatIsUrgent(t *testing.T) {
	r := newRig(t, rigOptions{w: 80, h: 24})
	for _, id := range []screen.ID{screen.Replays, screen.Review, screen.Schedule, screen.Failures} {
		r.open(id, "")
		r.advance(time.Second)
		if head, _, _ := strings.Cut(r.frame(), "\n"); !strings.Contains(head, "▲ paused +3") {
			t.Errorf("%s", head)
		}
	}
	r.open(screen.Overview, "")
	if head, _, _ := strings.Cut(r.frame(), "\n"); strings.Contains(head, "▲") {
		t.Errorf("%s", head)
	}
}
