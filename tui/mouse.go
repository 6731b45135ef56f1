package tui

import (
	"strings"

	"reprise.dev/reprise/schema/lazy"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"

	"reprise.dev/reprise/tui/internal/screen"
)

// The mouse is translated to keys: the wheel moves the cursor, a click selects a row or opens the selected one, and a
// click on a tab opens the screen. Positions are read from the frame, so screens do not handle the mouse.

const (
	wheelRows = 3
	tabsLine  = 1
)

func (a *app) mouse(event tea.MouseMsg) tea.Cmd {
	_, isClick := event.(tea.MouseClickMsg)
	msg := event.Mouse()
	switch {
	case msg.Button == tea.MouseWheelUp:
		return a.repeat(tea.KeyUp)
	case msg.Button == tea.MouseWheelDown:
		return a.repeat(tea.KeyDown)
	case msg.Button != tea.MouseLeft || !isClick || a.tooSmall() || a.prompt != nil ||
		len(a.modals) > 0 || a.dialog.awaiting > 0:
		return nil
	case msg.Y == tabsLine && a.current.HasKey():
		if tab := a.tabAt(msg.X); tab != 0 {
			return a.key(tea.KeyPressMsg{Code: tab, Text: string(tab)})
		}
		return nil
	}
	return a.point(msg.X, msg.Y)
}

func (a *app) repeat(key rune) tea.Cmd {
	var cmds []tea.Cmd
	for range wheelRows {
		cmds = append(cmds, a.key(tea.KeyPressMsg{Code: key}))
	}
	return tea.Batch(cmds...)
}

var tabStart = lazy.Regexp(`(?:^|[ \[])([0-9]) \pL`)

// tabAt returns the key of the tab in a column; 0 if there is none.
func (a *app) tabAt(x int) rune {
	var key rune
	line := a.lines()[tabsLine]
	for _, at := range tabStart().FindAllStringSubmatchIndex(line, -1) {
		if ansi.StringWidth(line[:at[2]]) <= x+1 {
			key = rune(line[at[2]])
		}
	}
	if id := screen.ID(key - '0'); key == 0 || !id.HasKey() {
		return 0
	}
	return key
}

// point selects a row, or opens it if it is selected.
func (a *app) point(x, y int) tea.Cmd {
	if a.cursorAt(y, x) {
		return a.key(tea.KeyPressMsg{Code: tea.KeyEnter})
	}
	key := tea.KeyUp
	for row := range y {
		if a.cursorAt(row, x) {
			key = tea.KeyDown
		}
	}
	var cmds []tea.Cmd
	for range a.h {
		before := a.frame
		cmds = append(cmds, a.key(tea.KeyPressMsg{Code: key}))
		a.dirty = true
		if a.render(); a.cursorAt(y, x) || a.frame == before {
			break
		}
	}
	return tea.Batch(cmds...)
}

// cursorAt reports whether a row of the screen has the cursor, at a column or left of it.
func (a *app) cursorAt(row, x int) bool {
	lines := a.lines()
	if row >= len(lines) {
		return false
	}
	before, _, found := strings.Cut(lines[row], a.env.Theme.Cursor)
	return found && ansi.StringWidth(before) <= x
}

func (a *app) lines() []string { return strings.Split(ansi.Strip(a.frame), "\n") }
