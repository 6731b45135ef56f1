package tui

import (
	"charm.land/bubbles/v2/key"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/internal/screen"
)

// hintLine shows as many keys as fit, most useful first.
func hintLine(e *screen.Env, bindings []key.Binding, w int) string {
	line, used := "", 0
	for _, b := range bindings {
		h := b.Help()
		size := text.Width(h.Key) + text.Width(h.Desc) + 3
		if used+size > w {
			break
		}
		line += " " + e.Theme.Key.Render(h.Key) + " " + e.Theme.Muted.Render(h.Desc) + " "
		used += size
	}
	return line
}
