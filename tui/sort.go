package tui

import (
	"strings"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/tui/internal/component/table"
	"reprise.dev/reprise/tui/internal/screen"
)

// table returns the list that has the focus, or nil.
func (a *app) table() *table.Table { return tableOf(a.screen()) }

func tableOf(s screen.Screen) *table.Table {
	t, ok := s.(screen.Tabular)
	if r, reads := s.(screen.Reader); !ok || reads && r.Text() != nil {
		return nil
	}
	return t.Table()
}

// sort sorts the list if the key is the letter of a column, or the key for the next column.
func (a *app) sort(msg tea.KeyPressMsg) (cmd tea.Cmd, sorted bool) {
	t := a.table()
	if t == nil || !t.Press(msg.String()) && !(key.Matches(msg, a.env.Keys.Sort) && t.Next()) {
		return nil, false
	}
	return a.screen().(screen.Tabular).Sort(), true
}

// sortable names the columns that can be sorted, with their letters.
func sortable(t *table.Table) string {
	var all []string
	for i, letter := range t.Letters() {
		switch title := t.Columns[i].Title; letter {
		case "":
		case title:
			all = append(all, letter)
		default:
			all = append(all, letter+" "+strings.ToLower(title))
		}
	}
	return strings.Join(all, ", ")
}
