package review

import (
	"strconv"
	"strings"
	"time"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/chart"
	"reprise.dev/reprise/tui/internal/component/table"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/screen"
)

type rows struct{ *Model }

func (r rows) Len() int        { return len(r.shown) }
func (r rows) ID(i int) string { return r.shown[i].Key }

func (r rows) Row(i int) table.Row {
	e, it := r.env, r.shown[i]
	t := e.Theme
	if it.Gone != "" {
		return table.Row{
			Mark: t.Done, Cells: []table.Cell{{Text: r.orderOf(it), Style: t.Muted}, {}, {}},
			Note: &table.Cell{Text: it.Gone, Style: t.Warn},
		}
	}
	mark := ""
	if r.marks.has(it.Key) {
		mark = t.Mark
	}
	// A tick would look like "arrived".
	ready, style := e.S(bilingual.Text{"now", "já"}), t.Muted
	if left := it.Until.Sub(e.Now()); left > 0 {
		ready, style = e.S(text.NextIn, e.Duration(left)), t.Warn
	}
	amount, differs := r.amount(it)
	amountStyle := t.Text
	if differs {
		amountStyle = t.Warn
	}
	whose := []table.Cell{{Text: r.orderOf(it), Style: t.Text}}
	if r.hasRecipients {
		whose = append(whose, table.Cell{Text: r.addressesOf(it), Style: t.Text})
	}
	return table.Row{Mark: mark, Cells: append(whose, []table.Cell{
		{Text: answerOf(e, it.UncertainEffect), Style: t.Text},
		{Text: amount, Style: amountStyle},
		{Text: it.Kind, Style: t.Muted},
		{Text: ready, Style: style},
		{Text: e.Ago(it.Since), Style: t.Muted},
		{Text: r.sentKey(it), Style: t.Muted},
		{Text: e.Run(it.Execution), Style: t.Muted},
		{Text: strconv.Itoa(it.Attempts), Style: t.Muted},
	}...)}
}

// View draws the queue, and the detail beside it, below it or in its place.
func (m *Model) View(w, h int) layout.Block {
	m.width, m.height = w, h
	switch {
	case m.log != nil:
		return m.log.view(w, h)
	case m.groups.shown:
		return m.groups.view(w, h)
	}
	if m.wide() {
		list := w * 5 / 8
		return layout.Beside("  ", m.queueBlock(list, h, !m.pane.Open), m.detailBlock(w-list-2, h, m.pane.Open))
	}
	if m.pane.Open {
		return m.detailBlock(w, h, true)
	}
	if !m.high() || len(m.shown) == 0 {
		return m.queueBlock(w, h, true)
	}
	const above = 5 // heading, tally and its hint, a running decision, titles
	list := min(len(m.shown)+above, h/2)
	return append(m.queueBlock(w, list, true), m.detailBlock(w, h-list, false)...)
}

func (m *Model) queueBlock(w, h int, focused bool) layout.Block {
	e := m.env
	title := e.S(text.ReviewTitle) + m.by.words(e)
	counts := m.narrowed()
	remark := screen.Place(e, m.table.Index(), len(m.shown), query.Count{Rows: counts.total}, m.list)
	if n := m.marks.len(); n > 0 {
		remark = e.N(text.MarkedCount, int64(n)) + "  " + remark
	}
	out := layout.Block{e.FocusedSection(title, remark, w, focused && m.wide())}
	out = append(out, m.tally(counts, w)...)
	if b := m.bulk; b != nil {
		done := int64(b.total - len(b.todo))
		label := " " + e.S(text.BulkProgress, e.Int(done), e.Int(int64(b.total)))
		out = append(out, chart.Bar(e.Theme, done, int64(b.total), max(w-text.Width(label), 4), e.Theme.Accent)+
			e.Theme.Bold.Render(label))
	}
	if !m.list.Loaded() {
		return layout.Fit(append(out, "", "  "+e.Theme.Muted.Render(e.S(text.Loading))), w, h)
	}
	if m.listWidth != w {
		m.listWidth = w
		m.columns()
	}
	m.table.Empty = e.Nothing(text.ReviewEmpty, !m.by.none())
	if len(m.list.Rows()) == 0 && e.WaitingResends != nil && e.WaitingResends() != "" {
		out = append(out, e.Paragraph(e.WaitingResends(), e.Theme.Info, w)...)
	}
	return layout.Fit(append(out, m.table.View(rows{m}, w, max(h-len(out), 2), focused)...), w, h)
}

// tally counts the filtered effects.
type tally struct {
	total, uncertain int64
	reasons          []string
	byReason         map[string]int64
	oldest           time.Time
}

// narrowed returns the counts of the filtered effects.
func (m *Model) narrowed() tally {
	n := tally{byReason: map[string]int64{}}
	if !m.counts.Loaded {
		return n
	}
	for _, c := range m.counts.Value {
		if m.by.kind != "" && c.Kind != m.by.kind || m.by.reason != "" && c.Reason != m.by.reason {
			continue
		}
		n.total += c.Effects
		if !c.IsRefused {
			n.uncertain += c.Effects
		}
		for _, part := range m.withKnownReasons(c) {
			reason := shortReason(m.env, part.Reason, part.IsRefused)
			if n.byReason[reason] == 0 {
				n.reasons = append(n.reasons, reason)
			}
			n.byReason[reason] += part.Effects
		}
		if n.oldest.IsZero() || c.Oldest.Before(n.oldest) {
			n.oldest = c.Oldest
		}
	}
	return n
}

// tally shows the counts by reason.
func (m *Model) tally(n tally, w int) layout.Block {
	e := m.env
	t := e.Theme
	if n.total == 0 {
		return nil
	}
	parts := make([]string, len(n.reasons))
	for i, reason := range n.reasons {
		parts[i] = e.Int(n.byReason[reason]) + " " + reason
	}
	line := t.Bold.Render(e.S(text.ReviewCount, e.Int(n.total))) + t.Muted.Render("  "+strings.Join(parts, " "+t.Dot+" "))
	out := layout.Block{text.Spread(line, t.Muted.Render("  "+e.S(text.ReviewOldest, e.Ago(n.oldest))), w)}
	if n.uncertain > 1 {
		hint := bilingual.Text{":match FILE settles uncertain ones by the provider's list", ":match ARQUIVO resolve os incertos pela lista do provedor"}
		out = append(out, t.Muted.Render(text.Truncate(e.S(hint), w)))
	}
	return out
}

func (m *Model) detailBlock(w, h int, focused bool) layout.Block {
	e := m.env
	it, ok := m.Selected()
	if !ok {
		return layout.Fit(layout.Block{e.FocusedSection(e.S(text.SectionEvidence), "", w, focused)}, w, h)
	}
	out := layout.Block{e.FocusedSection(screen.Quote(it.Key), "", w, focused)}
	lines := m.detail(it, w-1)
	return m.pane.View(e, out, it.Key, lines, w, h)
}

// detail shows the evidence of an effect, most important first.
func (m *Model) detail(it item, w int) layout.Block {
	e := m.env
	t := e.Theme
	var out layout.Block
	if it.Gone != "" {
		out = append(out, e.Paragraph(t.Done+" "+it.Gone, t.Warn, w)...)
	}
	for _, warning := range e.Warnings(it.EventID) {
		out = append(out, e.Paragraph(t.Warning+" "+warning, t.Warn, w)...)
	}
	if it.Gone == "" {
		out = append(out, m.restoreWarning(it.Key, w)...)
	}
	v := m.evidence.Value
	known := v.Effect.Key == it.Key
	row := it.UncertainEffect
	deadline := it.Until
	if known && v.Found {
		row, deadline = v.Effect, v.Until
	}
	since := text.LabelSince
	if row.IsRefused {
		since = bilingual.Text{"refused at", "recusado em"}
	}
	f := e.Facts().
		Add(text.ColReason, m.longReason(knownReason(row.Reason, it.Answer), row.IsRefused), t.Warn).
		Add(since, e.Time(row.Since)+" ("+e.Ago(row.Since)+")").
		Add(text.LabelAttempts, strconv.Itoa(row.Attempts)).
		Add(text.ColRun, text.Clean(e.Run(row.Execution))).
		Add(text.LabelPolicy, m.policy(row.OnFailure))
	if sent := m.sentKey(it); sent != it.Key {
		f.Add(bilingual.Text{"provider's key", "chave no provedor"}, sent)
	}
	if until := m.about.Value[it.Key].RepeatsUntil; e.Now().Before(until) {
		f.Add(bilingual.Text{"resend works from", "reenvio vale após"}, e.Time(until), t.Warn)
	}
	if known && v.Thread.Behind > 0 {
		f.Add(text.ColHolds, e.S(text.HoldsOthers, e.Int(v.Thread.Behind)), t.Warn)
	}
	if left := deadline.Sub(e.Now()); left > 0 {
		f.Add(text.LabelQuarantine, e.S(text.QuarantineLeft, e.Duration(left)), t.Warn)
	} else if it.Gone == "" && !row.IsRefused {
		f.Add(text.LabelQuarantine, t.Done+" "+e.S(text.QuarantineOver), t.Good)
	}
	if row.NextLookUp != nil && !row.NextLookUp.After(e.Now()) {
		f.Add(text.LabelNextLookUp, e.S(text.LookUpDue), t.Warn)
	} else if row.NextLookUp != nil {
		f.Add(text.LabelNextLookUp, e.Time(*row.NextLookUp)+" ("+e.N(text.LookUpsMade, int64(row.LookUps))+")")
	} else if row.LookUps > 0 {
		f.Add(text.LabelNextLookUp, e.N(text.LookUpsMade, int64(row.LookUps)))
	}
	out = append(out, f.Block(w)...)
	if !known {
		return append(out, "", t.Muted.Render(e.S(text.Loading)))
	}
	return append(out, m.proof(v, w)...)
}

// proof shows the content, the log, and the event.
func (m *Model) proof(v evidence, w int) layout.Block {
	e := m.env
	t := e.Theme
	var out layout.Block
	if v.Found { // data of settled effects is no longer read
		out = append(append(out, ""), m.contents(v, w)...)
	}
	if answer := v.Thread.Exchanges[v.Effect.Key].Answer; v.Effect.IsRefused && answer != nil {
		out = append(out, "", e.Section(e.S(bilingual.Text{"Answer", "Resposta"}), "", w))
		out = append(out, e.Answer(answer, w)...)
	}
	if with := v.Thread.Exchanges[v.Effect.Key].Context; with != nil {
		out = append(append(out, "", e.Section(e.S(text.SectionSentWith), "", w)), e.JSON(with, w)...)
	}
	if len(v.Thread.Entries) > 1 {
		out = append(out, "", e.Section(e.S(text.SectionThread), "", w))
		out = append(out, m.thread(v.Thread, w)...)
	}

	if answers := v.lookUps(); len(answers) > 0 {
		out = append(out, "", e.Section(e.S(text.SectionLookUps), "", w))
		out = append(out, e.Occurrences(answers, w)...)
	}
	out = append(out, "", e.Section(e.S(text.SectionOccurrences), "", w))
	happened := v.happened()
	if len(happened) == 0 {
		out = append(out, t.Muted.Render(e.S(text.OccurrencesNone)))
	}
	out = append(out, e.Occurrences(happened, w)...)
	if len(v.Decisions) > 0 {
		out = append(out, "", e.Section(e.S(text.SectionDecisions), "", w))
		for _, d := range v.Decisions {
			out = append(out, decision(e, d, w)...)
		}
	}

	out = append(out, "", e.Section(e.S(text.SectionEvent), e.Bytes(len(v.Event.Payload)), w))
	if v.NoEvent {
		return append(out, t.Warn.Render(text.Truncate(t.Warning+" "+e.S(text.EventMissing), w)))
	}
	out = append(out, e.Facts().
		Add(text.ColEvent, screen.Quote(v.Event.ID)).
		Add(text.ColType, text.Clean(v.Event.Type)).
		Add(text.ColOrder, screen.Quote(v.Event.OrderID)+", "+e.S(text.VersionOf, e.Int(v.Event.Version))).
		Add(text.ColOccurred, e.Time(v.Event.OccurredAt)).
		Add(text.ColPosition, e.Int(v.Event.Position)).Block(w)...)
	for _, warning := range e.Warnings(v.Event.OrderID) {
		out = append(out, e.Paragraph(t.Warning+" "+warning, t.Warn, w)...)
	}
	return append(out, e.JSON(v.Event.Payload, w)...)
}
