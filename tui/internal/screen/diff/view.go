package diff

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/chart"
	"reprise.dev/reprise/tui/internal/component/table"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/theme"
)

type rows struct{ *Model }

func (r rows) Len() int        { return len(r.list.Rows()) }
func (r rows) ID(i int) string { return r.list.Rows()[i].OrderID }

func (r rows) Row(i int) table.Row {
	e, row, shape := r.env, r.list.Rows()[i].DiffRow, r.shape()
	t, m := e.Theme, shape.Measure
	cells := []table.Cell{{Text: row.OrderID, Style: t.Text}}
	delta, style := "=", t.Muted
	switch {
	case row.Before == nil:
		delta, style = e.S(text.DiffNew), t.Info
	case row.ChangesCurrency():
		delta = text.None
	case row.After > *row.Before:
		delta, style = t.Up+" "+e.GainOf(m, row), t.Good
	case row.After < *row.Before:
		delta, style = t.Down+" "+e.GainOf(m, row), t.Warn
	}
	percent := e.Change(row.Before, row.After)
	if row.ChangesCurrency() {
		percent = text.None
	}
	if m.Column != "" {
		cells = append(cells, table.Cell{Text: e.MeasuredBefore(m, row), Style: t.Muted},
			table.Cell{Text: e.MeasuredAfter(m, row), Style: t.Bold},
			table.Cell{Text: delta, Style: style}, table.Cell{Text: percent, Style: style})
	}
	if len(shape.Columns) > 0 {
		said := strings.Join(changes(t, row, shape), ", ")
		if row.Deleted() {
			said = e.S(text.DiffDeleted) + ": " + said
		}
		cells = append(cells, table.Cell{Text: said, Style: t.Text})
	}
	if r.holderWidth > 0 {
		cells = append(cells, table.Cell{Text: describeHolder(e, r.list.Rows()[i].holder), Style: t.Info})
	}
	mark := ""
	if r.marked[row.OrderID] {
		mark = t.Mark
	}
	return table.Row{Mark: mark, Cells: append(cells, table.Cell{Text: versions(t, row), Style: t.Muted})}
}

// changes describes each changed value with its old and new one. The measure comes last, because it has columns of its
// own.
func changes(t *theme.Theme, row record.DiffRow, s record.Shape) []string {
	all := row.Changes(s)
	if at := slices.IndexFunc(all, func(c record.Change) bool { return c.Column == s.Measure.Column }); at >= 0 {
		all = slices.Concat(all[:at], all[at+1:], all[at:at+1])
	}
	said := make([]string, len(all))
	for i, c := range all {
		said[i] = c.Column + " "
		if c.Before != "" {
			said[i] += value(c.Before) + " " + t.Right + " "
		}
		said[i] += value(c.After)
	}
	return said
}

// value returns a JSON value, a text without quotes.
func value(raw string) string {
	var s string
	switch {
	case raw == "null" || raw == "":
		return text.None
	case json.Unmarshal([]byte(raw), &s) == nil:
		return s
	}
	return raw
}

func versions(t *theme.Theme, row record.DiffRow) string {
	one := func(v *int64) string {
		if v == nil {
			return text.None
		}
		return strconv.FormatInt(*v, 10)
	}
	if row.BeforeVersion == nil || row.AfterVersion != nil && *row.BeforeVersion == *row.AfterVersion {
		return one(row.AfterVersion)
	}
	return one(row.BeforeVersion) + t.Right + one(row.AfterVersion)
}

func (m *Model) View(w, h int) layout.Block {
	e := m.env
	switch {
	case m.id == "":
		return layout.Fit(layout.Block{"", "  " + e.Theme.Muted.Render(e.S(text.NoReplayChosen))}, w, h)
	case m.differing != nil:
		return m.differing.view(w, h, m.totals.Value.Told)
	}
	if w >= 130 {
		side := min(w/3, 60)
		when := m.timeline(w-side-2, h)
		list := append(layout.Fit(when, w-side-2, len(when)), m.listBlock(w-side-2, h-len(when))...)
		return layout.Beside("  ", list, layout.Fit(m.panel(side, h), side, h))
	}
	top := m.totalLines(w)
	if line := m.sparkLine(w); line != "" && h >= 14 {
		top = append(top, line)
	}
	top = append(top, m.timeline(w, h)...)
	return append(layout.Fit(top, w, len(top)), m.listBlock(w, h-len(top))...)
}

// timeline shows when the affected events occurred, if the screen has room.
func (m *Model) timeline(w, h int) layout.Block {
	if m.when.Value.Counts == nil || h < 16 {
		return nil
	}
	e, when := m.env, m.when.Value
	said := e.Theme.Muted.Render(text.Truncate(e.Message(message.Affected(when.First, when.Last)), w))
	return append(layout.Block{said}, e.Timeline(chart.Look(e.Theme), when, w)...)
}

func (m *Model) listBlock(w, h int) layout.Block {
	e := m.env
	title := e.S(m.title(), text.Clean(m.id))
	if m.prefix != "" {
		title += " /" + text.Clean(m.prefix)
	}
	if n := len(m.marked); n > 0 {
		title += ", " + e.S(text.LeftOutMarked, e.Int(int64(n)))
	}
	out := layout.Block{e.Section(title,
		screen.Place(e, m.table.Index(), rows{m}.Len(), query.Count{Rows: m.total()}, m.list), w)}
	if !m.list.Loaded() {
		return layout.Fit(append(out, "", "  "+e.Theme.Muted.Render(e.S(text.Loading))), w, h)
	}
	nothing := text.DiffEmpty
	switch totals := m.totals.Value; {
	case m.show == faults && totals.Same > 0:
		nothing = bilingual.Text{"No order differs. c shows all orders.", "Nenhum pedido difere. c mostra todos."}
	case m.show == changed && totals.New+totals.Same > 0:
		nothing = text.DiffNoChange
	}
	m.table.Empty = e.Nothing(nothing, m.prefix != "")
	return append(out, m.table.View(rows{m}, w, h-1, true)...)
}

// title says which rows are listed. For the faults it names only the sorts that there are.
func (m *Model) title() bilingual.Text {
	totals := m.totals.Value
	switch {
	case m.show == all:
		return text.DiffAll
	case m.show == changed, m.show == faults && m.totals.Loaded && totals.New == 0:
		return text.DiffChanged
	case m.show == fresh, m.totals.Loaded && totals.Changed == 0:
		return text.DiffNewOnly
	}
	return bilingual.Text{"Changed and new orders of %s", "Pedidos alterados e novos de %s"}
}

// total returns the length of the list; 0 while unknown, and for a filtered list.
func (m *Model) total() int64 {
	if !m.totals.Loaded || m.prefix != "" {
		return 0
	}
	s := m.totals.Value
	return []int64{faults: s.Changed + s.New, all: s.Changed + s.New + s.Same, fresh: s.New, changed: s.Changed}[m.show]
}
