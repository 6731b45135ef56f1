package tui

import (
	"slices"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/tui/internal/screen"
)

// TestSort_EveryList: a letter sorts each list by its column, again reverses it, and "?" lists the letters.
func TestSort_EveryList(t *testing.T) {
	const apply = "aplicar-2026-10-14-v2"
	for name, c := range map[string]struct {
		screen       screen.ID
		replay       string
		open, letter string
		first, then  []string // after the first and the second press
		help         string
	}{
		"replays":    {screen.Replays, "", "", "E", []string{"REPLAY↑", "▌ ✓ done        aplicar-2026-001"}, []string{"REPLAY↓"}, "S state"},
		"failures":   {screen.Failures, apply, "", "O", []string{"ORDER↑"}, []string{"ORDER↓"}, "P position"},
		"schedule":   {screen.Schedule, "", "", "T", []string{"TASK↑"}, []string{"TASK↓"}, "S slot"},
		"partitions": {screen.Progress, apply, "v", "#", []string{"#↓"}, []string{"#↑"}, "sort by #, "},
		"told":       {screen.Diff, "simular-2026-10-14", "t", "O", []string{"ORDER↑"}, []string{"ORDER↓"}, "E effect"},
		"review": {
			screen.Review, "", "", "M", []string{"AMOUNT↓", "▌ P-1083"}, []string{"AMOUNT↑", "▌ P-1045"}, "O order",
		},
		"groups": {screen.Review, "", "v", "E", []string{"EFFECTS↓"}, []string{"EFFECTS↑"}, "R reason"},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, rigOptions{h: 50, w: 100})
			r.open(c.screen, c.replay)
			press := func(keys ...string) {
				r.press(keys...)
				r.advance(time.Second)
			}
			press()
			if c.open != "" {
				press(c.open)
			}
			press(c.letter)
			r.sees(c.first...)
			press(c.letter)
			r.sees(c.then...)
			press("?")
			r.sees(c.help)
		})
	}
}

// TestSort_WholeList: a list is sorted as a whole, not only the page that was in memory.
func TestSort_WholeList(t *testing.T) {
	r := newRig(t, rigOptions{})
	r.press("E")
	r.advance(time.Second)
	r.sees("REPLAY↑", "▌ ✓ done       aplicar-2026-001", "1/408")
	r.press("G")
	r.advance(time.Second)
	r.sees("simular-2026-10-14 ", "408/408")
}

// TestSort_LettersAreFree: a column's letter does nothing else on its screen, and every column has one, in both
// languages.
func TestSort_LettersAreFree(t *testing.T) {
	for _, language := range []string{"en", "pt"} {
		r := newRig(t, rigOptions{Options: Options{Language: language}})
		for _, id := range screen.All {
			if id == screen.Order {
				continue
			}
			r.open(id, "aplicar-2026-10-14-v2")
			r.advance(time.Second)
			list := r.app.table()
			if list == nil {
				continue
			}
			letters := list.Letters()
			for i, c := range list.Columns {
				if c.By != "" && letters[i] == "" {
					t.Errorf("%s %v: no letter for %s among %v", language, id, c.Title, letters)
				}
			}
			keys := r.app.env.Keys
			for _, b := range slices.Concat(r.app.screen().Keys(), keys.Everywhere(), keys.Moving()) {
				for _, k := range b.Keys() {
					if slices.Contains(letters, k) && strings.TrimSpace(k) != "" {
						t.Errorf("%s %v: %s sorts and is %q", language, id, k, b.Help().Desc)
					}
				}
			}
		}
	}
}

// TestFilter_FailuresAndSlots: these lists are filtered as a whole, and esc shows all again.
func TestFilter_FailuresAndSlots(t *testing.T) {
	r := newRig(t, rigOptions{w: 100, h: 30})
	press := func(keys ...string) {
		r.press(keys...)
		r.advance(time.Second)
	}
	r.open(screen.Failures, "aplicar-2026-10-14-v1")
	press()
	r.sees("1/23")
	press("/", `"EV-1300"`, "enter")
	r.sees("/EV-1300", "▌", "ev-1300", " 1/1 ")
	press("esc")
	r.sees("1/23")
	r.open(screen.Schedule, "")
	press("/", `"!done"`, "enter")
	r.sees("/!done")
	r.seesNot("✓ done")
	press("esc")
	r.sees("✓ done")
}

// TestProgress_KeysWithoutPartitions moves in the empty list of a queued replay, and back to the map.
func TestProgress_KeysWithoutPartitions(t *testing.T) {
	r := newRig(t, rigOptions{})
	r.open(screen.Progress, "simular-2026-10-15-1140")
	r.press("v", "down", "v", "v")
	r.sees("simular-2026-10-15-1140")
}
