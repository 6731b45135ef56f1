package overview

import (
	"cmp"
	"slices"

	"reprise.dev/reprise/batch/status/remedy"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/layout"
)

// wayLines draws the answers to a finding in w columns. It names only the keys that work, so a read-only dashboard
// shows none, and has the commands in their place.
func (m *Model) wayLines(shown entry, w int) (lines layout.Block) {
	e := m.env
	ways := shown.ways.ForPeople()
	answers := m.answersTo(shown)
	keys, headings := make([]string, len(ways)), make([]string, len(ways))
	var headingWidth, keyWidth int
	for i, way := range ways {
		headings[i] = e.S(cmp.Or(verbs[kindOf(way)], verbsOfAnswers[way.Answer]))
		if at := slices.IndexFunc(answers, func(a answer) bool { return a.kind == kindOf(way) }); at >= 0 {
			keys[i] = answers[at].key.Help().Key
		} else if way.Place == remedy.InDiff && len(answers) > 0 {
			keys[i] = e.Keys.Open.Help().Key
		}
		headingWidth = max(headingWidth, text.Width(headings[i])+2)
		keyWidth = max(keyWidth, text.Width(keys[i])+1)
	}
	for i, way := range ways {
		what := e.Message(way.What)
		switch {
		case keys[i] != "" && way.Place == remedy.InDiff:
			what += e.S(bilingual.Text{", with %s in the diff", ", com %s nas diferenças"}, e.Keys.Override.Help().Key)
		case keys[i] != "" && way.Place == remedy.InRepairedRows:
			what = e.S(bilingual.Text{"keep the rows that it has written", "mantenha as linhas que ele gravou"})
		case keys[i] == "" && way.Action == "" && way.Command != "" && way.Place != remedy.InOtherFinding:
			what += ": " + text.Clean(way.Command)
		}
		margin := e.Theme.Key.Render(text.Pad(keys[i], keyWidth)) +
			e.Theme.Bold.Render(text.Pad(headings[i], headingWidth))
		for _, line := range e.Paragraph(what, e.Theme.Text, max(w-headingWidth-keyWidth, 1)) {
			lines = append(lines, margin+line)
			margin = text.Pad("", headingWidth+keyWidth)
		}
	}
	return lines
}

// verbsOfAnswers are for the ways that have no dialog.
var verbsOfAnswers = map[remedy.Answer]bilingual.Text{
	remedy.Repair: text.KeyRepair, remedy.Right: text.KeyKeep, remedy.Later: text.KeyLater,
}
