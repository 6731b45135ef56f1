package overview

import (
	"slices"

	"charm.land/bubbles/v2/key"

	"reprise.dev/reprise/batch/status/remedy"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/layout"
)

// keyOf returns the key that leads to a way.
func (m *Model) keyOf(way remedy.Way) (pressed key.Binding, hasKey bool) {
	k := m.env.Keys
	switch {
	case way.Action == remedy.Approve, way.Place == remedy.InApproval:
		return k.Approve, true
	case way.Place == remedy.InRepairedRows:
		return k.Override, true
	case way.Place == remedy.InDiff:
		return k.Open, true
	}
	return k.Cancel, way.Action != "" || way.Place == remedy.InDecisions
}

// wayLines draws the answers to a finding in w columns. It names only the keys that work, so a read-only dashboard
// shows none, and has the commands in their place.
func (m *Model) wayLines(ways remedy.Ways, working []key.Binding, w int) (lines layout.Block) {
	e := m.env
	ways = ways.ForPeople()
	if len(working) > 0 {
		working = append(slices.Clone(working), e.Keys.Open)
	}
	keys := make([]string, len(ways))
	var answerWidth, keyWidth int
	for i, way := range ways {
		pressed, hasKey := m.keyOf(way)
		isSameKey := func(b key.Binding) bool { return b.Help().Key == pressed.Help().Key }
		if hasKey && slices.ContainsFunc(working, isSameKey) {
			keys[i] = pressed.Help().Key
		}
		answerWidth = max(answerWidth, text.Width(e.Message(way.Heading()))+1)
		keyWidth = max(keyWidth, text.Width(keys[i])+1)
	}
	for i, way := range ways {
		answer := e.Message(way.Heading())
		if i > 0 && e.Message(ways[i-1].Heading()) == answer {
			answer = ""
		}
		what := e.Message(way.What)
		switch {
		case keys[i] != "" && way.Place == remedy.InDiff:
			what += e.S(bilingual.Text{", with %s in the diff", ", com %s nas diferenças"}, e.Keys.Override.Help().Key)
		case keys[i] != "" && way.Place == remedy.InRepairedRows:
			what = e.S(bilingual.Text{"keep the rows that it has written", "mantenha as linhas que ele gravou"})
		case keys[i] == "" && way.Action == "" && way.Command != "" && way.Place != remedy.InOtherFinding:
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
