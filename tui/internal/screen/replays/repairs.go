package replays

import (
	"context"
	"slices"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/internal/component/table"
	"reprise.dev/reprise/tui/internal/repair"
)

// The list has a repair file only once, by its newest inner replay. This file shows the repair in that replay's place.

// followRepairs reads the repairs that the list has. Only the selected one gets its sums. They take much longer, so
// they are read apart.
func (m *Model) followRepairs() {
	source := m.source
	var names []string
	for _, r := range m.list.Rows() {
		if !r.Abilities().StandsAlone {
			names = append(names, r.Handler)
		}
	}
	if !slices.Equal(names, m.repairNames) {
		m.repairNames = names
		m.repairs.Ask(func(ctx context.Context) ([]status.Repair, error) { return source.Repairs(ctx, names...) })
	}
	selected, _ := m.Selected()
	name := ""
	if !selected.Abilities().StandsAlone {
		name = selected.Handler
	}
	if name != m.summedName {
		m.summedName = name
		m.summed.Value = status.Repair{}
		m.summed.Ask(func(ctx context.Context) (status.Repair, error) { return source.Repair(ctx, name) })
	}
}

// repairOf returns the repair for which a replay stands. Its state is empty until it has been read.
func (m *Model) repairOf(r record.Replay) (_ status.Repair, isRepair bool) {
	if r.Abilities().StandsAlone || !slices.Contains(m.repairNames, r.Handler) {
		return status.Repair{}, false
	}
	if m.summed.Value.Name == r.Handler {
		return m.summed.Value, true
	}
	if at := slices.IndexFunc(m.repairs.Value, func(read status.Repair) bool {
		return read.Name == r.Handler
	}); at >= 0 {
		return m.repairs.Value[at], true
	}
	return status.Repair{Name: r.Handler}, true
}

func (m *Model) selectedRepair() (status.Repair, bool) {
	r, _ := m.Selected()
	return m.repairOf(r)
}

func (m *Model) repairRow(r record.Replay, of status.Repair) table.Row {
	e := m.env
	t := e.Theme
	symbol, word, style := repair.StateOf(e, of)
	state := symbol + " " + word
	size := repair.Size(e, of)
	done := e.Completion(of.Completion())
	if of.State == "" {
		state = e.S(text.Loading)
		size = ""
		style = t.Muted
	}
	return table.Row{Cells: []table.Cell{
		{Text: state, Style: style},
		{Text: of.Name, Style: t.Text},
		{Text: e.S(text.ModeRepair), Style: t.Text},
		{Text: size, Style: t.Muted},
		{Text: text.None, Style: t.Muted},
		{Text: done, Style: style},
		{Text: r.RequestedBy, Style: t.Muted},
		{Text: e.Ago(r.CreatedAt), Style: t.Muted},
	}}
}

// Command executes an action on the selected repair. The dashboard itself does those on other replays.
func (m *Model) Command(name, arg string) (tea.Cmd, bool) {
	if selected, isRepair := m.selectedRepair(); isRepair && arg == "" {
		return repair.Act(m.env, m.source, selected, name)
	}
	return nil, false
}
