package overview

import (
	"slices"

	"github.com/charmbracelet/bubbles/key"

	"reprise.dev/reprise/batch/remedy"
	"reprise.dev/reprise/tui/layout"
	"reprise.dev/reprise/tui/text"
)

// wayLines draws the answers to a finding in w columns. It names only the keys that work, so a read-only dashboard
// shows none. A way for which the dashboard has no action shows its command.
func (m *Model) wayLines(ways remedy.Ways, working []key.Binding, w int) (lines layout.Block) {
	e := m.env
	keys := make([]string, len(ways))
	var answerWidth, keyWidth int
	for i, way := range ways {
		pressed := e.Keys.Cancel.Help().Key
		if way.Action == remedy.Approve {
			pressed = e.Keys.Approve.Help().Key
		}
		if way.Action != "" && slices.ContainsFunc(working, func(b key.Binding) bool { return b.Help().Key == pressed }) {
			keys[i] = pressed
		}
		answerWidth = max(answerWidth, text.Width(e.Message(way.Answer.Message()))+1)
		keyWidth = max(keyWidth, text.Width(keys[i])+1)
	}
	for i, way := range ways {
		answer := e.Message(way.Answer.Message())
		if i > 0 && ways[i-1].Answer == way.Answer {
			answer = ""
		}
		what := e.Message(way.What)
		if way.Action == "" && way.Command != "" {
			what += ": " + text.Clean(way.Command)
		}
		margin := e.Theme.Bold.Render(text.Pad(answer, answerWidth)) + e.Theme.Key.Render(text.Pad(keys[i], keyWidth))
		for _, line := range e.Paragraph(what, e.Theme.Text, max(w-answerWidth-keyWidth, 1)) {
			lines = append(lines, margin+line)
			margin = text.Pad("", answerWidth+keyWidth)
		}
	}
	return lines
}
