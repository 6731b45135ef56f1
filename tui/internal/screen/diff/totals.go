package diff

import (
	"cmp"
	"strconv"
	"strings"

	"reprise.dev/reprise/batch/base/money"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/chart"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/theme"
)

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
	changedLines := layout.Block{text.Truncate(changed, w)}
	if s.Changed > 0 && measure.Column != "" {
		changedLines = m.changedSums(changed, w)
	}
	fresh := t.Bold.Render(e.Int(s.New)) + t.Muted.Render(" "+e.S(text.DiffNewWord)+"  ")
	if s.New > 0 && measure.Column != "" {
		fresh += t.Info.Render(e.MeasureSums(measure, s.NewSums()))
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
		changedLines = layout.Block{""}
	}
	if w < 70 || text.Width(fresh)+text.Width(same) >= w {
		return append(changedLines, text.Truncate(fresh, w), text.Truncate(same, w))
	}
	return append(changedLines, text.Spread(fresh, same, w))
}

// changedSums has a line for each of the first currencies, and lead before the first.
func (m *Model) changedSums(lead string, w int) (lines layout.Block) {
	const mostLines = 4 // The list needs the rest of a small screen. An approval shows all currencies.
	e := m.env
	totals := m.totals.Value
	sums := totals.ChangedSums()
	for i, sum := range sums {
		if i == mostLines-1 && len(sums) > mostLines {
			more := e.S(bilingual.Text{"and %s more currencies", "e mais %s moedas"}, e.Int(int64(len(sums)-i)))
			return append(lines, lead+e.Theme.Muted.Render(more))
		}
		notation := totals.Shape.Measure.In(sum.Currency)
		delta, style := difference(e, notation.Brief(), sum.Before, sum.After)
		shift := e.Amount(notation, sum.Before) + " " + e.Theme.Right + " " + e.Amount(notation.Brief(), sum.After)
		if sum.Currency == money.UnknownCurrency {
			shift = e.S(text.InUnknownCurrencies)
			delta = ""
		}
		lines = append(lines, text.Truncate(lead+e.Theme.Text.Render(shift)+"  "+style.Render(delta), w))
		lead = strings.Repeat(" ", text.Width(lead))
	}
	return lines
}

// difference returns by how much a sum changes.
func difference(e *screen.Env, notation money.Notation, before, after string) (string, theme.Style) {
	d := money.Minus(after, before)
	switch {
	case d == "" || d == "0":
		return "=", e.Theme.Muted
	case d[0] == '-':
		return e.Theme.Down + " " + e.Amount(notation, d), e.Theme.Warn
	}
	return e.Theme.Up + " " + e.Gained(notation, d), e.Theme.Good
}

// histogramMeasure returns the measure of the histogram. There is none for rows of several currencies, whose changes
// have no common scale.
func (m *Model) histogramMeasure() (notation money.Notation, hasHistogram bool) {
	totals := m.totals.Value
	sums := totals.ChangedSums()
	hasOneCurrency := len(sums) == 1 && sums[0].Currency != money.UnknownCurrency
	return totals.Shape.Measure.In(sums[0].Currency), totals.Changed > 0 && totals.Shape.Measure.Column != "" && hasOneCurrency
}

// deltas is the title of a histogram, whose numbers have no unit of their own.
func deltas(e *screen.Env, n money.Notation) string {
	return e.S(text.DiffDeltas) + ", " + text.Clean(cmp.Or(n.Unit, n.Name))
}

// bound writes a number of a histogram.
func bound(e *screen.Env, n money.Notation, units int64) string {
	return e.Gained(money.Notation{Places: n.Places}, strconv.FormatInt(units, 10))
}

// sparkLine draws the histogram in one line, for small screens.
func (m *Model) sparkLine(w int) string {
	e := m.env
	buckets := m.totals.Value.Histogram
	notation, hasHistogram := m.histogramMeasure()
	if !hasHistogram {
		return ""
	}
	values := make([]float64, len(buckets))
	for i, b := range buckets {
		values[i] = float64(b.Orders)
	}
	left := deltas(e, notation) + "  " + bound(e, notation, buckets[0].Least) + " "
	right := " " + bound(e, notation, buckets[len(buckets)-1].Greatest)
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
		for _, sum := range s.ChangedSums() {
			if sum.Currency == money.UnknownCurrency {
				continue
			}
			own := measure.In(sum.Currency)
			delta, style := difference(e, own, sum.Before, sum.After)
			facts.Add(text.ColBefore, e.Amount(own, sum.Before)).
				Add(text.ColAfter, e.Amount(own, sum.After)).
				Add(text.ColDelta, delta, style)
		}
	}
	if s.New > 0 {
		facts.Add(text.DiffNewWord, e.Int(s.New), t.Bold)
	}
	if s.New > 0 && measure.Column != "" {
		facts.Add(text.DiffNewTotal, e.MeasureSums(measure, s.NewSums()), t.Info)
	}
	if s.Same > 0 {
		facts.Add(text.DiffSameWord, e.Int(s.Same), t.Muted)
	}
	if s.Told > 0 {
		facts.Add(text.EffectDiffers, e.Int(s.Told), told)
	}
	out = append(out, facts.Block(w)...)
	notation, hasHistogram := m.histogramMeasure()
	if !hasHistogram {
		return out
	}
	out = append(out, "", e.Section(deltas(e, notation), e.S(text.DiffOrders), w))
	buckets := make([]chart.Bucket, len(s.Histogram))
	for i, b := range s.Histogram {
		style := t.Good
		if b.From < 0 {
			style = t.Warn
		}
		buckets[i] = chart.Bucket{
			Label: bound(e, notation, b.Least) + " " + t.Right + " " + bound(e, notation, b.Greatest),
			Value: b.Orders, Style: style,
		}
	}
	return append(out, chart.Histogram(t, e.Printer, buckets, w, max(h-len(out), 1))...)
}
