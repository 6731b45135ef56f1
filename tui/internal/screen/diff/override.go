package diff

import (
	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/tui/internal/screen/action"
)

// canOverride reports whether a person may say that the selected row is right as it is. An apply has already replaced
// the values that its diff shows, so only a simulation offers that.
func (m *Model) canOverride() bool {
	_, hasRow := m.selected()
	endedSimulation := m.of.Loaded && action.CanApprove(m.of.Value.Replay)
	return !m.env.IsReadOnly && hasRow && endedSimulation && m.env.Keys.Override.Enabled()
}

// override opens the dialog that keeps the selected row as it is.
func (m *Model) override() tea.Cmd {
	if !m.canOverride() {
		return nil
	}
	row, _ := m.selected()
	return action.Override(m.env, m.source, m.of.Value.Replay.Handler, row.OrderID)
}
