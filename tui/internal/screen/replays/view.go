package replays

import (
	"maps"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/table"
	"reprise.dev/reprise/tui/internal/history"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/repair"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/screen/action"
	"reprise.dev/reprise/tui/internal/theme"
)

func (m *Model) Len() int { return len(m.lines) }

// rows implements [table.Source].
type rows struct{ *Model }

func (r rows) ID(i int) string { return r.lines[i].id() }

func (m *Model) Row(i int) table.Row {
	e := m.env
	r, found := m.snapshot(i)
	if of, isRepair := m.repairOf(r); isRepair {
		return m.repairRow(r, of)
	}
	t := e.Theme
	shown := m.lines[i]
	symbol, word, style := m.activity(r, found)
	if conclusion := shown.conclusion(); conclusion.Kind != "" {
		symbol, style = history.Mark(t, conclusion.Kind)
		word = e.Conclusion(conclusion)
	}
	done := e.Completion(m.done(r, found))
	if kind := shown.conclusion().Kind; kind == record.ConclusionReverted || kind == record.ConclusionReverting {
		done = text.None
	}
	events := text.None
	if r.Events != nil {
		events = e.Int(*r.Events)
	}
	idStyle := t.Text
	if r.State == record.Running {
		idStyle = t.Bold
	}
	mode := table.Cell{Text: e.Mode(r.Mode), Style: t.Muted}
	switch {
	case shown.isHead() && shown.series.Incident != nil && !isUnderWay(r):
		mode.Text = e.S(text.HistoryIncident)
	case shown.isHead() && shown.series.IsDeploy && !isUnderWay(r):
		mode.Text = e.S(text.HistoryDeploy)
	case shown.isHead() && !isUnderWay(r):
		mode.Text = e.S(text.HistoryCheck)
	case r.Mode == record.Apply:
		mode.Style = t.Text
	}
	return table.Row{Cells: []table.Cell{
		{Text: symbol + " " + word, Style: style},
		{Text: m.name(shown), Style: idStyle},
		mode,
		{Text: e.Scope(r.Scope), Style: t.Muted},
		{Text: events, Style: t.Text},
		{Text: done, Style: style},
		{Text: r.RequestedBy, Style: t.Muted},
		{Text: e.Ago(r.CreatedAt), Style: t.Muted},
	}}
}

// done returns a replay's completion; for an apply that ended early it is read separately.
func (m *Model) done(r record.Replay, found *run) record.Completion {
	switch settled, known := m.ended[endedKey(r)]; {
	case found != nil:
		return record.CompletionOf(r, &found.Progress)
	case short(r) && known:
		return record.CompletionOf(r, &record.Progress{Settled: settled, Stage: record.Working})
	}
	return record.CompletionOf(r, nil)
}

// activity returns the symbol, name and style of a row's activity.
func (m *Model) activity(r record.Replay, found *run) (symbol, word string, style theme.Style) {
	s := record.Signs{Now: m.env.Now(), Hosts: m.hosts.Value, Read: m.hosts.Loaded}
	if found != nil {
		s.Owned, s.Moves = found.owned, found.Speed.Moves()
	}
	return m.env.ActivityOf(r, record.ActivityOf(r, s))
}

// View draws the list, with the selected replay below or, on a wide screen, at its right.
func (m *Model) View(w, h int) layout.Block {
	r, ok := m.Selected()
	if w >= 150 {
		side := min(w/3, 76)
		return layout.Beside("  ", m.listBlock(w-side-2, h), m.detailBlock(r, ok, side, h))
	}
	if h < 16 && !m.pane.Open || !ok {
		return m.listBlock(w, h)
	}
	need := len(m.detail(r, w-1)) + 1
	room := min(need, max(h/2, h-m.Len()-2)) // a short list leaves its space
	if m.pane.Open {                         // the list keeps a few rows
		room = min(need, max(h-6, h/2))
	}
	return append(m.listBlock(w, h-room), m.detailBlock(r, ok, w, room)...)
}

// detailBlock draws the selected replay, with scrolling.
func (m *Model) detailBlock(r record.Replay, ok bool, w, h int) layout.Block {
	if !ok {
		return layout.Fit(nil, w, h)
	}
	e := m.env
	lines := m.detail(r, w-1)
	remark := ""
	if len(lines) > h-1 && !m.pane.Open {
		remark = e.S(text.DetailMore, e.Keys.Focus.Help().Key)
	}
	name := r.ID
	if of, isRepair := m.repairOf(r); isRepair {
		name = of.Name
	} else if selected, _ := m.selectedLine(); selected.isHead() && selected.series.Incident != nil {
		name = e.S(text.IncidentTitle, selected.series.Name)
	}
	out := layout.Block{e.FocusedSection(text.Clean(name), remark, w, m.pane.Open)}
	return m.pane.View(e, out, name, lines, w, h)
}

func (m *Model) listBlock(w, h int) layout.Block {
	e := m.env
	title := e.S(text.ReplaysTitle)
	if m.filter != "" {
		title += " /" + text.Clean(m.filter)
	}
	selected, _ := m.selectedLine()
	place := screen.Place(e, selected.listed, len(m.list.Rows()), m.total.Value, m.list)
	out := layout.Block{e.Section(title, place, w)}
	if !m.list.Loaded() {
		return layout.Fit(append(out, "", "  "+e.Theme.Muted.Render(e.S(text.Loading))), w, h)
	}
	m.table.Empty = e.Nothing(text.ReplaysEmpty, m.filter != "")
	return append(out, m.table.View(rows{m}, w, h-1, !m.pane.Open)...)
}

// detail begins with the items that need a person.
func (m *Model) detail(r record.Replay, w int) layout.Block {
	e := m.env
	t := e.Theme
	if of, isRepair := m.repairOf(r); isRepair {
		return repair.Account(e, of, w)
	}
	out := slices.Concat(m.storyLines(r, w), screen.Attention(e, r, w))
	// What a replay has found and done says more than how it was cut.
	if r.Summary != nil {
		out = append(out, screen.Account(e, r, w)...)
		out = append(out, e.Section(e.S(bilingual.Text{"Details", "Detalhes"}), "", w))
	}
	f := e.Facts()
	if !r.Waiting.IsZero() && (r.State == record.Running || r.State == record.Queued || r.State == record.Paused) {
		f.Add(text.LabelWaiting, e.Message(r.Waiting), t.Info)
	}
	if r.Holder != "" {
		held := text.Clean(r.Holder)
		if r.HolderSince != nil {
			held += ", " + e.S(text.Since, e.Time(*r.HolderSince))
		}
		f.Add(text.LabelHolder, held, t.Warn)
	}
	f.Add(text.LabelScope, e.Scope(r.Scope)).Add(text.LabelUTC, e.ScopeUTC(r.Scope))
	for _, kind := range slices.Sorted(maps.Keys(r.Rules)) {
		f.Add(text.LabelEffect, text.Clean(kind)+": "+action.Rule(e, r.Rules[kind]))
	}
	by := text.Clean(r.RequestedBy) + ", " + e.Time(r.CreatedAt)
	f.Add(text.LabelRequestedBy, by)
	if r.ApprovedBy != "" {
		f.Add(text.LabelApprovedBy, text.Clean(r.ApprovedBy))
	}
	if r.RevertedAt != nil {
		by := e.S(text.RevertedBy, e.Time(*r.RevertedAt), text.Clean(r.RevertedBy), e.Int(r.Reverted))
		if r.Reverting {
			by += "; " + e.S(text.RevertUnfinished, text.Clean(r.ID), text.Clean(r.ID))
		}
		f.Add(text.LabelReverted, by, t.Warn)
	}
	if r.Throttle != (record.Throttle{}) {
		f.Add(text.LabelThrottle, e.Throttle(r.Throttle))
	}
	f.Add(text.LabelSimulation, text.Clean(r.Simulation))
	f.Add(text.LabelCut, m.cut(r))
	if r.StartedAt != nil {
		f.Add(text.LabelStarted, e.Time(*r.StartedAt))
	}
	if r.FinishedAt != nil {
		took := e.Time(*r.FinishedAt)
		if r.StartedAt != nil {
			took += " (" + e.Duration(r.FinishedAt.Sub(*r.StartedAt)) + ")"
		}
		f.Add(text.LabelFinished, took)
	}
	if r.CodeVersion != "" {
		f.Add(text.LabelVersion, text.Clean(r.CodeVersion), t.Muted)
	}
	out = append(out, f.Block(w)...)
	for _, warning := range e.Warnings(r.ID) {
		out = append(out, t.Warn.Render(text.Truncate(t.Warning+" "+warning, w)))
	}
	return out
}

// storyLines has the timeline of the selected incident. For a single check it says what that has found, and who has
// closed its finding.
func (m *Model) storyLines(r record.Replay, w int) layout.Block {
	if selected, _ := m.selectedLine(); selected.isHead() && selected.series.Incident != nil {
		timeline := history.Timeline(m.env.Theme, m.env.Printer, *selected.series.Incident, w)
		return append(timeline, m.env.Section(text.Clean(r.ID), "", w))
	}
	v := r.Verdict
	if v == nil || v.OpenedAt == nil || r.Conclusion().Kind == "" {
		return nil
	}
	e := m.env
	symbol, style := history.Mark(e.Theme, r.Conclusion().Kind)
	said := e.For(r.Handler).Message(message.Join(v.Left.Counts()))
	if !v.Open() {
		found := e.For(r.Handler).Message(message.Join(v.Found.Counts()))
		said = e.S(text.HistoryFound, e.Conclusion(r.Conclusion()), found)
	}
	if v.Note != "" {
		said += " " + e.Theme.Dot + " " + text.CleanLine(v.AcknowledgedBy+": "+v.Note)
	}
	return e.Paragraph(symbol+" "+said, style, w)
}

// cut shows the number of partitions, the priority and the limit.
func (m *Model) cut(r record.Replay) string {
	e := m.env
	parts := []string{e.S(text.AtMost, e.Int(int64(r.Partitions))), e.S(text.CountPriority, r.Priority)}
	if r.Limits.Effects > 0 {
		parts = append(parts, e.N(text.LimitEffects, r.Limits.Effects))
	}
	return strings.Join(parts, " "+e.Theme.Dot+" ")
}
