package diff

import (
	"maps"
	"slices"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/tui/internal/screen/action"
)

// canMark reports whether a person may mark the selected row, so that an approval leaves it out.
func (m *Model) canMark() bool {
	_, hasRow := m.selected()
	return !m.env.IsReadOnly && hasRow && m.of.Loaded && action.CanApprove(m.of.Value.Replay)
}

func (m *Model) toggleMark() {
	if !m.canMark() {
		return
	}
	row, _ := m.selected()
	if m.marked[row.OrderID] {
		delete(m.marked, row.OrderID)
	} else {
		m.marked[row.OrderID] = true
	}
}

// approve opens the dialog that approves the simulation without the marked rows.
func (m *Model) approve() tea.Cmd {
	r := record.Replay{ID: m.id}
	if m.of.Loaded {
		r = m.of.Value.Replay
	}
	return action.ApproveWithout(m.env, m.source, r, "", slices.Sorted(maps.Keys(m.marked)))
}
