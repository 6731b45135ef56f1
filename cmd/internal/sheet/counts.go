package sheet

import (
	"cmp"
	"strings"

	"reprise.dev/reprise/tui/text"
)

// namedCount is a number with the text that says what it counts.
type namedCount struct {
	count int64
	said  text.Text
}

// shows reports whether a count is worth printing.
func (s Sheet) shows(count int64) bool { return count != 0 || s.IsVerbose }

// addends writes the counts that make up a whole. It leaves zeros out, but never returns an empty sum.
func (s Sheet) addends(counts []namedCount) string {
	var said []string
	for _, addend := range counts {
		if s.shows(addend.count) {
			said = append(said, s.Say(addend.said, addend.count))
		}
	}
	return cmp.Or(strings.Join(said, " + "), s.Say(counts[0].said, 0))
}
