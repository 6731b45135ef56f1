package progress

import (
	"strings"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/chart"
	"reprise.dev/reprise/tui/internal/component/heatmap"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/theme"
)

func (m *Model) View(w, h int) layout.Block {
	e := m.env
	switch {
	case m.id == "":
		return layout.Fit(layout.Block{"", "  " + e.Theme.Muted.Render(e.S(text.NoReplayChosen))}, w, h)
	case !m.feed.Loaded:
		return layout.Fit(layout.Block{"", "  " + e.Theme.Muted.Render(e.S(text.Loading))}, w, h)
	case m.ofRepair != nil:
		return m.ofRepair.View(w, h)
	case m.feed.Value.missing:
		return layout.Fit(layout.Block{"", "  " + e.Theme.Warn.Render(e.S(text.NoSuchReplay, screen.Quote(m.id)))}, w,
			h)
	}
	out := m.summary(w)
	if m.bars {
		out = append(out, e.Section(e.S(text.SectionPartitions), m.legend(), w))
		return layout.Fit(append(out, m.table.View(rows{m}, w, max(h-len(out), 2), true)...), w, h)
	}
	if r := m.feed.Value.Replay; r.Summary != nil && (r.State == record.Done || r.State == record.Partial) {
		// Of a replay that has ended, a reader wants the result. Its partitions are a key away.
		return layout.Fit(append(out, m.account(w)...), w, h)
	}
	out = append(out, m.effects(w)...)
	room := h - len(out)
	s := m.feed.Value.Replay.State
	moves := active(s) || s == record.Paused // an ended replay needs no hosts
	if w >= 130 && moves {
		side := w * 2 / 5
		hosts := m.hosts(side)
		left := m.partitions(w-side-2, max(min(room, max(len(hosts), 8)), 4))
		n := max(len(left), min(len(hosts), room))
		out = append(out, layout.Beside("  ", layout.Fit(left, w-side-2, n), layout.Fit(hosts, side, n))...)
		return m.fill(append(out, m.account(w)...), w, h)
	}
	var hosts layout.Block
	if moves {
		hosts = m.hosts(w)
	}
	out = append(out, m.partitions(w, max(min(room-len(hosts), 8), 5))...)
	out = append(out, hosts...)
	return m.fill(append(out, m.account(w)...), w, h)
}

// fill uses the remaining height for the list of partitions.
func (m *Model) fill(out layout.Block, w, h int) layout.Block {
	const worthwhile = 6
	if h-len(out) >= worthwhile && len(m.feed.Value.Partitions) > 0 {
		out = append(out, m.env.Section(m.env.S(text.SectionOneByOne), "", w))
		m.point()
		out = append(out, m.table.View(rows{m}, w, h-len(out), false)...)
	}
	return layout.Fit(out, w, h)
}

func (m *Model) account(w int) layout.Block {
	r := m.feed.Value.Replay
	if r.Summary == nil {
		return nil
	}
	return append(screen.Attention(m.env, r, w), screen.Account(m.env, r, w)...)
}

// summary is the top of the screen: state, bar, pace, limit.
func (m *Model) summary(w int) layout.Block {
	e, p := m.env, m.feed.Value
	t, r := e.Theme, p.Replay
	symbol, word, style := e.ActivityOf(r, m.does())
	head := style.Render(symbol+" "+word) + "  " + t.Bold.Render(text.Clean(r.ID)) +
		t.Muted.Render("  "+e.Mode(r.Mode)+"  ") + t.Text.Render(e.Scope(r.Scope))
	out := layout.Block{text.Truncate(head, w)}
	if utc := e.ScopeUTC(r.Scope); utc != "" && text.Width(head)+text.Width(utc)+6 <= w {
		out[0] = text.Spread(head, t.Muted.Render("UTC "+utc), w)
	}
	out = append(out, m.stageBars(w, style)...)
	if beside := e.BesideSent(m.done()); beside != "" {
		out = append(out, e.Paragraph(beside, t.Text, w)...)
	}
	out = append(out, m.paceLine(w))
	out = append(out, m.delays(w)...)
	if line := m.limit(w); line != "" {
		out = append(out, line)
	}
	if r.Summary != nil { // the summary has them
		return out
	}
	counters, foreseen := m.counters()
	return append(out, e.CountersOf(r, counters, foreseen, w)...)
}

// delays says what the replay or its revert waits for. A reason may end with its remedy, so it is wrapped and not cut.
func (m *Model) delays(w int) (out layout.Block) {
	e, r := m.env, m.feed.Value.Replay
	fact := func(label bilingual.Text, said string, style theme.Style) {
		const mostLines = 3
		if said == "" {
			return
		}
		lead := e.S(label) + "  "
		lines := e.Paragraph(said, style, max(w-text.Width(lead), 1))
		for _, line := range lines[:min(len(lines), mostLines)] {
			out = append(out, text.Truncate(e.Theme.Muted.Render(lead)+line, w))
			lead = strings.Repeat(" ", text.Width(lead))
		}
	}
	if r.Reverting {
		fact(text.LabelReverted, e.Message(message.RevertUnfinished(r.ID, r.Reverted)), e.Theme.Warn)
	}
	if active(r.State) || r.State == record.Paused || r.Reverting { // an ended replay waits for nothing
		fact(text.LabelWaiting, e.Message(r.Waiting), e.Theme.Info)
		fact(text.LabelHolder, text.CleanLine(r.Holder), e.Theme.Warn)
		if r.Throttle != (record.Throttle{}) {
			fact(text.LabelThrottle, e.Throttle(r.Throttle), e.Theme.Text)
		}
	}
	return out
}

func (m *Model) bar(w int, style theme.Style) string {
	e := m.env
	d := m.done()
	if d.Known && d.Whole == 0 {
		return e.Theme.Muted.Render(e.S(text.NothingToDo))
	}
	if !d.Known {
		return e.Theme.Muted.Render(e.S(text.NotPlanned))
	}
	label := m.barLabel()
	return chart.Bar(e.Theme, d.Part, d.Whole, max(w-text.Width(label), 4), style) + e.Theme.Bold.Render(label)
}

func (m *Model) barLabel() string {
	e, d := m.env, m.done()
	if d.CountsEffects() {
		return "  " + e.Percent(d.Part, d.Whole) + "  " + e.Sent(d)
	}
	unit := text.OfEvents
	if d.Early && d.Stage == record.Writing && m.feed.Value.StateEvents == 0 {
		unit = text.StageParts
	}
	return "  " + e.Percent(d.Part, d.Whole) + "  " + e.S(unit, e.Int(d.Part), e.Int(d.Whole))
}

const mostRates = 60 // in the chart

// paceLine shows the speed and the time left, which is unknown while nothing moves.
func (m *Model) paceLine(w int) string {
	e, p := m.env, m.feed.Value
	t, r := e.Theme, p.Replay
	fact := func(label bilingual.Text, value string) string {
		return t.Muted.Render(e.S(label)+" ") + t.Text.Render(value)
	}
	parts := []string{fact(text.LabelElapsed, m.elapsed())}
	rates := record.Rates(m.done(), p.Samples, mostRates)
	if r.State == record.Running {
		d, left := m.done(), text.None
		rate := e.Rate(d, p.Speed)
		switch {
		case rate == "":
			rate = text.None
		case r.Mode == record.Apply && !d.Early && !d.CountsEffects():
			rate += " " + t.Dot + " " + e.S(text.EffectsPerSecond, e.PerSecond(p.Speed.Effects))
		}
		if p.Speed.Left > 0 {
			left = e.Duration(p.Speed.Left)
		}
		left = fact(text.LabelLeft, left)
		if ofStage := e.Left(d, p.Speed); d.Early && ofStage != "" {
			left = t.Text.Render(ofStage)
		}
		parts = append(parts, left, fact(text.LabelRate, rate))
	} else if r.FinishedAt != nil {
		parts = append(parts, fact(text.LabelFinished, e.Time(*r.FinishedAt)))
	}
	line := strings.Join(parts, "   ")
	room := min(w-text.Width(line)-2, len(rates))
	if room > 0 && r.State == record.Running {
		return text.Spread(line, chart.Spark(t, rates, room, t.Accent), w)
	}
	return text.Pad(line, w)
}

func (m *Model) elapsed() string {
	e, r := m.env, m.feed.Value.Replay
	if r.StartedAt == nil {
		return text.None
	}
	end := e.Now() // pauses included: the time since the start
	if r.FinishedAt != nil {
		end = *r.FinishedAt
	}
	return e.Duration(end.Sub(*r.StartedAt))
}

// limit shows how many effects are left up to the limit, unless the main bar counts effects.
func (m *Model) limit(w int) string {
	e, p := m.env, m.feed.Value
	most := p.Replay.Limits.Effects
	if most <= 0 || p.Replay.Mode == record.Simulate || m.done().CountsEffects() {
		return ""
	}
	sent := min(p.Total.AllEffects().Calls(), most)
	style := e.Theme.Info
	if sent*10 >= most*9 {
		style = e.Theme.Warn
	}
	label := e.Theme.Muted.Render(e.S(text.LabelLimit) + " ")
	value := " " + e.S(text.OfEffects, e.Int(sent), e.Int(most))
	room := min(w-text.Width(label)-text.Width(value), 30)
	return label + chart.Bar(e.Theme, sent, most, max(room, 4), style) + style.Render(value)
}

// legend explains the symbols of the map, with counts.
func (m *Model) legend() string {
	e := m.env
	counts := map[heatmap.State]int64{}
	for _, p := range m.feed.Value.Partitions {
		counts[m.item(p).State()]++
	}
	begun, left := text.PartBegun, text.PartWaiting
	switch m.feed.Value.Replay.State {
	case record.Partial, record.Failed, record.Cancelled:
		begun, left = text.PartCut, text.PartLeft
	case record.Queued, record.Running, record.Paused, record.Done:
	}
	var parts []string
	for _, s := range []struct {
		state  heatmap.State
		symbol string
		label  bilingual.Text
	}{
		{heatmap.Done, e.Theme.CellDone, text.PartDone},
		{heatmap.Active, e.Theme.CellActive, text.PartActive},
		{heatmap.Part, e.Theme.Shades[1], begun},
		{heatmap.Waiting, e.Theme.CellWaiting, left},
		{heatmap.Error, e.Theme.CellError, text.PartError},
	} {
		if counts[s.state] == 0 {
			continue
		}
		symbol := s.symbol
		parts = append(parts, symbol+" "+e.Int(counts[s.state])+" "+e.S(s.label))
	}
	return strings.Join(parts, "  ")
}

// partitions draws the map with the selected partition.
func (m *Model) partitions(w, h int) layout.Block {
	e, p := m.env, m.feed.Value
	out := layout.Block{e.Section(e.S(text.SectionPartitions), m.legend(), w)}
	if len(p.Partitions) == 0 {
		return append(out, e.Theme.Muted.Render(e.S(text.ProgressNoPartitions)))
	}
	cells := m.cells()
	m.grid = cells.Lay(w-2, max(h-2, 1))
	for _, line := range cells.View(e.Theme, w-2, max(h-2, 1)) {
		out = append(out, " "+line)
	}
	return append(out, m.pointed(w))
}

// pointed describes the partitions in the cell under the cursor.
func (m *Model) pointed(w int) string {
	e, parts := m.env, m.feed.Value.Partitions
	t := e.Theme
	from := m.cursor / max(m.grid.PerCell, 1) * max(m.grid.PerCell, 1)
	to := min(from+m.grid.PerCell, len(parts))
	if to-from > 1 {
		var done, read, events int64
		for _, p := range parts[from:to] {
			if _, all := m.inHand(p); all {
				done++
			}
			read += m.doneOf(p)
			events += p.Events
		}
		return text.Truncate(t.Muted.Render(e.S(text.PartitionGroup, from, to-1, e.Int(done), e.Int(int64(to-from)))+
			"  ")+
			t.Text.Render(e.Percent(min(read, events), events)), w)
	}
	p := parts[m.cursor]
	symbol, style := m.item(p).Look(t)
	line := style.Render(symbol) + t.Bold.Render(" #"+e.Int(int64(p.Index))) + "  " +
		t.Text.Render(e.Percent(m.doneOf(p), p.Events)+"  "+e.S(text.OfEvents, e.Int(m.doneOf(p)), e.Int(p.Events))) +
		t.Muted.Render("  "+e.Int(p.First)+" "+t.Right+" "+e.Int(p.Last))
	if p.Owner != "" {
		line += t.Accent.Render("  " + text.Clean(m.worker(p.Owner)))
	}
	if c, _ := m.inHand(p); c.Poison > 0 {
		line += t.Bad.Render("  " + e.N(text.CountPoison, c.Poison))
	}
	return text.Truncate(line, w)
}

func (m *Model) doneOf(p record.Partition) int64 {
	c, done := m.inHand(p)
	if done {
		return p.Events
	}
	return max(0, min(c.Read, p.Events))
}

func (m *Model) effects(w int) layout.Block {
	e, p := m.env, m.feed.Value
	if p.Replay.Summary != nil { // the summary has them
		return nil
	}
	out := layout.Block{e.Section(e.S(text.SectionEffects), "", w)}
	return append(out, e.Effects(p.Total.Effects, p.Replay.Mode == record.Simulate, w)...)
}

// hosts lists the working processes with their numbers of partitions.
func (m *Model) hosts(w int) layout.Block {
	e, p := m.env, m.feed.Value
	t := e.Theme
	out := layout.Block{e.Section(e.S(text.SectionHosts), "", w)}
	held := map[string]int64{}
	for _, part := range p.Partitions {
		if part.Owner != "" {
			held[part.Owner]++
		}
	}
	if len(p.Hosts) == 0 && e.IsServedByPasses != nil && e.IsServedByPasses() && p.Replay.Abilities().RunsAnywhere {
		said := bilingual.Text{"Queued for the next pass.", "Na fila para a próxima passada."}
		if p.Replay.State == record.Paused {
			said = bilingual.Text{"Once it is resumed, the next pass goes on.", "Depois de retomado, a próxima passada continua."}
		}
		return append(out, t.Info.Render(text.Truncate(e.S(said), w)))
	}
	if len(p.Hosts) == 0 {
		return append(out, t.Warn.Render(text.Truncate(t.Warning+" "+e.S(text.NoHosts), w)))
	}
	names := screen.HostNames(p.Hosts, w/3)
	for _, h := range p.Hosts {
		symbol, style, state := t.Running, t.Good, e.N(text.SlicesInHand, held[h.ID])
		switch silence := e.Now().Sub(h.SeenAt); {
		case silence > screen.HostSilent:
			symbol, style, state = t.Failed, t.Bad, e.S(text.HostSilent, e.Elapsed(silence))
		case held[h.ID] == 0:
			symbol, style, state = t.Dot, t.Muted, e.S(text.HostIdle)
		}
		line := style.Render(symbol) + " " + t.Text.Render(text.Pad(screen.HostName(h), names)) + "  " +
			style.Render(state)
		out = append(out, e.HostLine(line, h, w))
		out = append(out, e.HostDiffers(p.Replay.Meaning.Differences(h.Meanings[p.Replay.Handler]), w)...)
	}
	return out
}
