package diff

import (
	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/screen"
)

// Filter returns the prefix of the visible order ids.
func (m *Model) Filter() string { return m.prefix }

// Searched says where it is looked for.
func (m *Model) Searched() bilingual.Text { return text.SearchedDiff }

// SetFilter shows the orders with a prefix.
func (m *Model) SetFilter(s string) tea.Cmd {
	m.prefix = s
	m.differing = nil
	return m.again()
}

// shown maps the selections to their names in saved filters.
var shown = map[what]string{all: "all", fresh: "new", changed: "changed"}

func (m *Model) Filters() map[string]string {
	filters := map[string]string{"text": m.prefix}
	if m.chosen {
		filters["show"] = shown[m.show]
	}
	return screen.Set(filters)
}

func (m *Model) Narrow(f map[string]string) tea.Cmd {
	m.show = faults
	for w, name := range shown {
		if name == f["show"] {
			m.show, m.chosen = w, true
		}
	}
	return m.SetFilter(f["text"])
}

// showFindings opens the effects that were sent with another value if no row differs. It leaves a person's choice
// alone.
func (m *Model) showFindings() {
	t := m.totals.Value
	if !m.chosen && t.Changed+t.New == 0 && t.Told > 0 && m.prefix == "" && m.differing == nil {
		m.differing = openDiffering(m.env, m.source, m.id)
	}
}
