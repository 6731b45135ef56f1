package schedule

import (
	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/table"
	"reprise.dev/reprise/tui/internal/screen"
)

// Filter returns the text of the filter.
func (m *Model) Filter() string { return m.filter }

func (m *Model) Searched() bilingual.Text { return text.SearchedSchedule }

func (m *Model) SetFilter(s string) tea.Cmd {
	m.narrow(s)
	return m.list.Reset(nil, m.env.Local())
}

// narrow filters what is asked for next.
func (m *Model) narrow(s string) {
	m.filter = s
	screen.Keep(m.list, s, func(f record.Firing) []string {
		_, state, _ := m.state(f.State)
		return []string{f.Task, state, f.Host, m.env.Voice().Say(f.Detail)}
	})
	m.table.Jump(table.First)
}

func (m *Model) Filters() map[string]string { return screen.Set(map[string]string{"text": m.filter}) }

func (m *Model) Narrow(f map[string]string) tea.Cmd { return m.SetFilter(f["text"]) }
