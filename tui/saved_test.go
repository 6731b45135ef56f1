package tui

import (
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/tui/internal/screen"
)

// TestSaved_Filters: filters are kept under a name, found by another dashboard of the same user, set again from any
// screen, and forgotten.
func TestSaved_Filters(t *testing.T) {
	dir := t.TempDir()
	dashboard := func() (*rig, func(string)) {
		r := newRig(t, rigOptions{Options: Options{StateDir: dir}, w: 120, h: 40})
		return r, func(line string) {
			r.press(":", `"`+line+`"`, "enter")
			r.advance(time.Second)
		}
	}
	r, command := dashboard()
	command("save mine")
	r.sees("No filter is set on this screen.")
	r.open(screen.Review, "")
	r.press("w", "w", "w")
	r.advance(time.Second)
	command("run aplicar-2026-10-14-v2")
	r.sees("/no receipt /aplicar-2026-10-14-v2")
	command("save receipts")
	r.sees("Filters saved as receipts.")
	command("effects")
	r.press("right")
	r.advance(time.Second)
	command("salvar doubts")

	r, command = dashboard()
	r.press(":", `"filter "`)
	r.sees("doubts  receipts")
	r.press("tab", "tab", "enter")
	r.advance(time.Second)
	r.sees("4 Review", "/no receipt /aplicar-2026-10-14-v2")
	command("filter doubts")
	r.sees("[uncertain]")
	r.press("esc")
	r.sees("/no receipt /aplicar-2026-10-14-v2")
	command("forget receipts")
	command("filter receipts")
	r.sees("There are no saved filters named receipts.")

	file := filepath.Join(dir, "filters.json")
	info, err := os.Stat(file)
	if err != nil || info.Mode().Perm() != 0o600 {
		t.Fatalf("%v, %v", info, err)
	}
	if err := os.WriteFile(file, []byte("{"), 0o600); err != nil {
		t.Fatal(err)
	}
	command("save other")
	r.sees("filters.json: unexpected end")
	if raw, err := os.ReadFile(file); err != nil || string(raw) != "{" {
		t.Errorf("a file that cannot be read was replaced: %q, %v", raw, err)
	}
}

// TestSaved_EveryList: each list that has filters gives them back as they were.
func TestSaved_EveryList(t *testing.T) {
	for id, keys := range map[screen.ID][]string{
		screen.Replays: {"/", `"apply"`, "enter"},
		screen.Diff:    {"c", "/", `"P-10"`, "enter"},
		screen.Review:  {"K", "w", "/", `"10"`, "enter"},
		screen.Effects: {"right", "K", "/", `"10"`, "enter"},
	} {
		r := newRig(t, rigOptions{w: 120, h: 40})
		r.open(id, map[bool]string{true: "simular-2026-10-14"}[id == screen.Diff])
		for _, key := range keys {
			r.press(key)
			r.advance(time.Second)
		}
		before := r.app.screen().(screen.Narrower).Filters()
		if len(before) < 2 && id != screen.Replays {
			t.Fatalf("%s: too few filters to tell anything: %v", id.Name()[0], before)
		}
		r.press(":", `"save this"`, "enter", "esc")
		for range 3 {
			r.press("esc")
			r.advance(time.Second)
		}
		r.press(":", `"filter this"`, "enter")
		r.advance(time.Second)
		if s, ok := r.app.screen().(screen.Narrower); !ok || r.app.current != id || !maps.Equal(s.Filters(), before) {
			t.Errorf("%s: not with the filters %v again:\n%s", id.Name()[0], before, r.frame())
		}
	}
}

// TestHide_Column: a hidden column leaves its space to the others, on every screen with a list.
func TestHide_Column(t *testing.T) {
	for id, title := range map[screen.ID]string{
		screen.Replays: "SCOPE", screen.Diff: "AFTER", screen.Review: "AMOUNT", screen.Effects: "KIND",
		screen.Schedule: "TASK", screen.Failures: "REASON",
	} {
		r := newRig(t, rigOptions{w: 120, h: 40})
		r.open(id, map[bool]string{true: "aplicar-2026-10-14-v1"}[id == screen.Failures || id == screen.Diff])
		r.sees(" " + title)
		r.press(":", `"hide `+strings.ToLower(title)+`"`, "enter")
		r.seesNot(" "+title+" ", "no such column")
		r.press(":", `"hide"`, "enter")
		r.sees(" " + title)
	}
}
