package progress

import (
	"slices"
	"strconv"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/internal/component/chart"
	"reprise.dev/reprise/tui/internal/component/table"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/theme"
)

// Table returns the list of the partitions, which a large screen shows below the map too.
func (m *Model) Table() *table.Table {
	if m.ofRepair != nil {
		return nil
	}
	return &m.table
}

func (m *Model) Sort() tea.Cmd {
	m.arrange()
	return nil
}

// arrange sorts the partitions, and keeps the selected one.
func (m *Model) arrange() {
	m.parts = slices.Clone(m.feed.Value.Partitions)
	slices.SortStableFunc(m.parts, screen.Orders[record.Partition]{
		"index":  screen.By(func(p record.Partition) int { return p.Index }),
		"done":   screen.By(func(p record.Partition) float64 { return float64(m.doneOf(p)) / float64(max(p.Events, 1)) }),
		"read":   screen.By(func(p record.Partition) int64 { c, _ := m.inHand(p); return c.Read }),
		"events": screen.By(func(p record.Partition) int64 { return p.Events }),
		"poison": screen.By(func(p record.Partition) int64 { c, _ := m.inHand(p); return c.Poison }),
		"owner":  screen.By(func(p record.Partition) string { return p.Owner }),
	}.In(m.table.Order))
	m.table.Sync(rows{m})
}

// point moves the table's selection to the partition that is selected on the map.
func (m *Model) point() {
	if all := m.feed.Value.Partitions; m.cursor < len(all) {
		m.table.Select(id(all[m.cursor]))
		m.table.Sync(rows{m})
	}
}

func id(p record.Partition) string { return strconv.Itoa(p.Index) }

type rows struct{ *Model }

func (r rows) Len() int        { return len(r.parts) }
func (r rows) ID(i int) string { return id(r.parts[i]) }

func (r rows) Row(i int) table.Row {
	e, p := r.env, r.parts[i]
	t := e.Theme
	c, _ := r.inHand(p)
	symbol, style := r.item(p).Look(t)
	owner, ownerStyle := text.None, t.Faint
	if p.Owner != "" {
		owner, ownerStyle = r.worker(p.Owner), t.Accent
	}
	poison := t.Faint
	if c.Poison > 0 {
		poison = t.Bad
	}
	return table.Row{Cells: []table.Cell{
		{Text: e.Int(int64(p.Index)), Style: t.Muted},
		{Text: symbol, Style: style},
		{Text: e.Percent(r.doneOf(p), p.Events), Style: t.Text},
		{Bar: func(w int, back theme.Style) string { return chart.BarOn(t, r.doneOf(p), p.Events, w, style, back) }},
		{Text: e.Int(c.Read), Style: t.Text},
		{Text: e.Int(p.Events), Style: t.Muted},
		{Text: e.Int(p.First) + "–" + e.Int(p.Last), Style: t.Muted},
		{Text: e.Int(p.Position), Style: t.Text},
		{Text: e.Int(c.Poison), Style: poison},
		{Text: owner, Style: ownerStyle},
	}}
}
