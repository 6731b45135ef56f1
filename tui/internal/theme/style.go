package theme

import (
	"strings"

	"charm.land/lipgloss/v2"
)

// Style adds an escape sequence before and after a text, which costs a fraction of laying it out with lipgloss.
type Style struct{ on string }

const off = "\x1b[0m"

// newStyle gets the sequences for the terminal from lipgloss.
func newStyle(s lipgloss.Style) Style {
	on, _, found := strings.Cut(s.Render("x"), "x")
	if !found {
		return Style{}
	}
	return Style{on}
}

// Render returns the styled text.
func (s Style) Render(text string) string {
	if s.on == "" || text == "" {
		return text
	}
	return s.on + text + off
}

// On returns this style on the background of another.
func (s Style) On(back Style) Style { return Style{back.on + s.on} }
