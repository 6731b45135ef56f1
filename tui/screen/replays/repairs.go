package replays

import (
	"context"
	"slices"

	tea "github.com/charmbracelet/bubbletea"

	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/tui/component/table"
	"reprise.dev/reprise/tui/internal/repair"
	"reprise.dev/reprise/tui/text"
)

// The list has a repair file only once, by its newest inner replay. This file shows the repair in that replay's place.

// rowID stays the same for a repair when its next inner replay begins, so that the selection does too.
func rowID(r replay.Replay) string {
	if r.Scope.IsOfRepairFile() {
		return "repair " + r.Handler
	}
	return r.ID
}

// followRepairs reads the repairs that the list has. Only the selected one gets its sums, which take longer.
func (m *Model) followRepairs() {
	source, knowsRepairs := m.source.(repair.Source)
	var names []string
	for _, r := range m.list.Rows() {
		if r.Scope.IsOfRepairFile() {
			names = append(names, r.Handler)
		}
	}
	selected, _ := m.Selected()
	if !selected.Scope.IsOfRepairFile() {
		selected.Handler = m.summedRepair
	}
	if !knowsRepairs || (slices.Equal(names, m.repairNames) && selected.Handler == m.summedRepair) {
		return
	}
	m.repairNames = names
	m.summedRepair = selected.Handler
	m.repairs.Ask(func(ctx context.Context) ([]status.Repair, error) {
		all, err := source.Repairs(ctx, names...)
		if at := slices.IndexFunc(all, func(one status.Repair) bool { return one.Name == selected.Handler }); at >= 0 {
			all[at], err = source.Repair(ctx, selected.Handler)
		}
		return all, err
	})
}

// repairOf returns the repair for which a replay stands. Its state is empty until it has been read.
func (m *Model) repairOf(r replay.Replay) (_ status.Repair, isRepair bool) {
	if !r.Scope.IsOfRepairFile() || !slices.Contains(m.repairNames, r.Handler) {
		return status.Repair{}, false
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

func (m *Model) repairRow(r replay.Replay, of status.Repair) table.Row {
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
