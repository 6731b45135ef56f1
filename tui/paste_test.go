package tui

import (
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/tui/internal/screen"
)

func TestPaste_NeverActsAsKeys(t *testing.T) {
	for place, keys := range map[string][]string{"a list": nil, "a question": {"x"}, "the help": {"?"}} {
		t.Run(place, func(t *testing.T) {
			r := newRig(t, rigOptions{})
			r.press("down")
			r.press(keys...)
			r.advance(time.Second)
			before := r.frame()
			for _, pasted := range []string{"q", "y", "4", "enter", "esc", "\r", "\x03", "py\r"} {
				r.send(tea.PasteMsg{Content: pasted})
			}
			if after := r.frame(); after != before || r.quit || len(r.store.Commanded()) > 0 {
				t.Fatalf("quit: %v, commanded: %v, screen:\n%s", r.quit, r.store.Commanded(), after)
			}
		})
	}
}

func TestPaste_ReachesEveryInputCleaned(t *testing.T) {
	for place, keys := range map[string][]string{
		"the filter": {"/"}, "the command": {":"}, "the help's search": {"?", "/"}, "a form": {"c"},
	} {
		t.Run(place, func(t *testing.T) {
			r := newRig(t, rigOptions{w: 120, h: 40})
			r.open(screen.Review, "")
			r.press(keys...)
			r.send(tea.PasteMsg{Content: "one\u202e\x1b[2J\rtwo"})
			r.sees(`one\u202e[2J two`)
		})
	}
}
