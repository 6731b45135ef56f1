// Package input is an editable line. It uses the editing of bubbles, but its own drawing, which removes control
// characters from typed and pasted text.
package input

import (
	"charm.land/bubbles/v2/textinput"
	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/internal/theme"
)

// Line is the state of one input.
type Line struct{ model textinput.Model }

// New makes an input that holds a value.
func New(value string) Line {
	m := textinput.New()
	m.CharLimit = 2000
	m.SetVirtualCursor(false) // View draws the caret.
	m.Prompt = ""
	m.SetValue(value)
	m.CursorEnd()
	m.Focus()
	return Line{m}
}

// Value returns the text.
func (l *Line) Value() string { return l.model.Value() }

// Set replaces the text.
func (l *Line) Set(s string) {
	l.model.SetValue(s)
	l.model.CursorEnd()
}

// Update handles a key or a pasted text, and reports whether the value changed. It ignores bubbles' commands, which
// read the clipboard: the terminal does that.
func (l *Line) Update(msg tea.Msg) bool {
	before := l.model.Value()
	l.model, _ = l.model.Update(msg)
	return l.model.Value() != before
}

// View draws the line in w columns, with a caret if it has the focus. hint is shown while it is empty.
func (l *Line) View(t *theme.Theme, w int, focused bool, hint string) string {
	if w <= 0 {
		return ""
	}
	runes := []rune(l.model.Value())
	pos := min(l.model.Position(), len(runes))
	if !focused {
		if len(runes) == 0 {
			return t.Muted.On(t.Input).Render(text.Pad(hint, w))
		}
		return t.Input.Render(text.Pad(text.Clean(string(runes)), w))
	}
	at, after := " ", ""
	bar := t.Caret == (theme.Style{}) // draw the caret before the character if none can be highlighted
	if bar {
		at = ""
	}
	if pos < len(runes) {
		at, after = text.Clean(string(runes[pos])), text.Clean(string(runes[pos+1:]))
	} else if len(runes) == 0 {
		after = hint
	}
	if bar {
		at = "|" + at
	}
	before := text.Clean(string(runes[:pos]))
	for text.Width(before)+text.Width(at) > w { // show the part around the caret
		_, rest, ok := cutFirst(before)
		if !ok {
			break
		}
		before = rest
	}
	tail := t.Input
	if len(runes) == 0 {
		tail = t.Muted.On(t.Input)
	}
	line := t.Input.Render(before) + t.Caret.Render(at)
	room := w - text.Width(before) - text.Width(at)
	if room > 0 {
		line += tail.Render(text.Pad(after, room))
	}
	return text.Pad(line, w)
}

func cutFirst(s string) (first, rest string, ok bool) {
	for i := range s {
		if i > 0 {
			return s[:i], s[i:], true
		}
	}
	return s, "", s != ""
}
