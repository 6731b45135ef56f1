package diff

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/tui/component/chart"
	"reprise.dev/reprise/tui/component/table"
	"reprise.dev/reprise/tui/layout"
	"reprise.dev/reprise/tui/screen"
	"reprise.dev/reprise/tui/text"
	"reprise.dev/reprise/tui/theme"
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
	case row.After > *row.Before:
		delta, style = t.Up+" "+e.Gained(m, row.Delta()), t.Good
	case row.After < *row.Before:
		delta, style = t.Down+" "+e.Gained(m, row.Delta()), t.Warn
	}
	if m.Column != "" {
		cells = append(cells, table.Cell{Text: e.MeasuredOr(m, row.Before), Style: t.Muted},
			table.Cell{Text: e.MeasuredAfter(m, row), Style: t.Bold},
			table.Cell{Text: delta, Style: style}, table.Cell{Text: e.Change(row.Before, row.After), Style: style})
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
func changes(t *theme.Theme, row replay.DiffRow, s replay.Shape) []string {
	all := row.Changes(s)
	if at := slices.IndexFunc(all, func(c replay.Change) bool { return c.Column == s.Measure.Column }); at >= 0 {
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

func versions(t *theme.Theme, row replay.DiffRow) string {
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
	if m.when == nil || m.when.Value.Counts == nil || h < 16 {
		return nil
	}
	e, when := m.env, m.when.Value
	said := e.Theme.Muted.Render(text.Truncate(e.Message(message.Affected(when.First, when.Last)), w))
	return append(layout.Block{said}, chart.When(e.Theme, e.Printer, when, w)...)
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
		nothing = text.Text{"No order differs. c shows all orders.", "Nenhum pedido difere. c mostra todos."}
	case m.show == changed && totals.New+totals.Same > 0:
		nothing = text.DiffNoChange
	}
	m.table.Empty = e.Nothing(nothing, m.prefix != "")
	return append(out, m.table.View(rows{m}, w, h-1, true)...)
}

// title says which rows are listed. For the faults it names only the sorts that there are.
func (m *Model) title() text.Text {
	totals := m.totals.Value
	switch {
	case m.show == all:
		return text.DiffAll
	case m.show == changed, m.show == faults && m.totals.Loaded && totals.New == 0:
		return text.DiffChanged
	case m.show == fresh, m.totals.Loaded && totals.Changed == 0:
		return text.DiffNewOnly
	}
	return text.Text{"Changed and new orders of %s", "Pedidos alterados e novos de %s"}
}

// total returns the length of the list; 0 while unknown, and for a filtered list.
func (m *Model) total() int64 {
	if !m.totals.Loaded || m.prefix != "" {
		return 0
	}
	s := m.totals.Value
	return []int64{faults: s.Changed + s.New, all: s.Changed + s.New + s.Same, fresh: s.New, changed: s.Changed}[m.show]
}

// totalLines sums up the diff, with new orders separate from changed ones.
func (m *Model) totalLines(w int) layout.Block {
	e := m.env
	t := e.Theme
	if !m.totals.Loaded {
		return layout.Block{t.Muted.Render(e.S(text.Loading)), ""}
	}
	s := m.totals.Value
	changed := t.Bold.Render(e.Int(s.Changed)) + t.Muted.Render(" "+e.S(text.DiffChangedWord)+"  ")
	measure := s.Shape.Measure
	if s.Changed > 0 && measure.Column != "" {
		delta, style := m.difference()
		changed += t.Text.Render(e.Measured(measure, s.ChangedBefore)+" "+t.Right+" "+
			e.Measured(measure, s.ChangedAfter)) + "  " + style.Render(delta)
	}
	fresh := t.Bold.Render(e.Int(s.New)) + t.Muted.Render(" "+e.S(text.DiffNewWord)+"  ")
	if s.New > 0 && measure.Column != "" {
		fresh += t.Info.Render(e.Measured(measure, s.NewAfter))
	}
	same := t.Muted.Render(e.Int(s.Same) + " " + e.S(text.DiffSameWord))
	if s.Same == 0 {
		same = ""
	}
	if s.Deleted > 0 {
		same = t.Warn.Render(e.Int(s.Deleted)+" "+e.S(text.DiffDeletedWord)) + "  " + same
	}
	if s.Told > 0 {
		same = t.Warn.Render(t.Partial+" "+e.Int(s.Told)+" "+e.S(text.EffectDiffers)) + "  " + same
	}
	if s.New == 0 {
		fresh = ""
	}
	if s.Changed == 0 && s.New > 0 {
		changed = ""
	}
	if w < 70 {
		return layout.Block{text.Truncate(changed, w), text.Truncate(fresh, w), text.Truncate(same, w)}
	}
	return layout.Block{text.Truncate(changed, w), layout.Ends(fresh, same, w)}
}

// difference returns the sum of all changes.
func (m *Model) difference() (string, theme.Style) {
	e, s := m.env, m.totals.Value
	d := screen.Difference(s.ChangedBefore, s.ChangedAfter)
	switch {
	case d == "" || d == "0":
		return "=", e.Theme.Muted
	case d[0] == '-':
		return e.Theme.Down + " " + e.Measured(s.Shape.Measure, d), e.Theme.Warn
	}
	return e.Theme.Up + " " + e.Gained(s.Shape.Measure, d), e.Theme.Good
}

// deltas is the title of a histogram, whose numbers have no unit of their own.
func deltas(e *screen.Env, m replay.Measure) string {
	if m.Unit == "" {
		return e.S(text.DiffDeltas)
	}
	return e.S(text.DiffDeltas) + ", " + text.Clean(m.Unit)
}

// sparkLine draws the histogram in one line, for small screens.
func (m *Model) sparkLine(w int) string {
	e, measure := m.env, m.totals.Value.Shape.Measure
	buckets := m.totals.Value.Histogram
	if m.totals.Value.Changed == 0 || measure.Column == "" {
		return ""
	}
	values := make([]float64, len(buckets))
	for i, b := range buckets {
		values[i] = float64(b.Orders)
	}
	left := deltas(e, measure) + "  " + e.Amount(measure, buckets[0].Least) + " "
	right := " " + e.Amount(measure, buckets[len(buckets)-1].Greatest)
	if text.Width(left)+text.Width(right)+len(values) > w {
		return ""
	}
	return e.Theme.Muted.Render(left) + chart.Spark(e.Theme, values, len(values), e.Theme.Accent) +
		e.Theme.Muted.Render(right)
}

// panel is the right side of a wide screen: totals, and the full histogram.
func (m *Model) panel(w, h int) layout.Block {
	e := m.env
	t := e.Theme
	out := layout.Block{e.Section(e.S(text.SectionTotals), "", w)}
	if !m.totals.Loaded {
		return append(out, t.Muted.Render(e.S(text.Loading)))
	}
	s := m.totals.Value
	delta, style := m.difference()
	told := t.Muted
	if s.Told > 0 {
		told = t.Warn
	}
	measure := s.Shape.Measure
	facts := e.Facts()
	if s.Changed > 0 {
		facts.Add(text.DiffChangedWord, e.ChangedRows(s), t.Bold)
	}
	if s.Changed > 0 && measure.Column != "" {
		facts.Add(text.ColBefore, e.Measured(measure, s.ChangedBefore)).
			Add(text.ColAfter, e.Measured(measure, s.ChangedAfter)).
			Add(text.ColDelta, delta, style)
	}
	if s.New > 0 {
		facts.Add(text.DiffNewWord, e.Int(s.New), t.Bold)
	}
	if s.New > 0 && measure.Column != "" {
		facts.Add(text.DiffNewTotal, e.Measured(measure, s.NewAfter), t.Info)
	}
	if s.Same > 0 {
		facts.Add(text.DiffSameWord, e.Int(s.Same), t.Muted)
	}
	if s.Told > 0 {
		facts.Add(text.EffectDiffers, e.Int(s.Told), told)
	}
	out = append(out, facts.Block(w)...)
	if s.Changed == 0 || measure.Column == "" {
		return out
	}
	out = append(out, "", e.Section(deltas(e, measure), e.S(text.DiffOrders), w))
	buckets := make([]chart.Bucket, len(s.Histogram))
	for i, b := range s.Histogram {
		style := t.Good
		if b.From < 0 {
			style = t.Warn
		}
		buckets[i] = chart.Bucket{
			Label: e.Amount(measure, b.Least) + " " + t.Right + " " + e.Amount(measure, b.Greatest),
			Value: b.Orders, Style: style,
		}
	}
	return append(out, chart.Histogram(t, e.Printer, buckets, w, max(h-len(out), 1))...)
}
