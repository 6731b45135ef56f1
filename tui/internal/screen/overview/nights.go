package overview

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/internal/history"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/theme"
)

// glance has the conclusions of the last days. A day that no schedule has checked has an empty one.
type glance struct {
	days        [text.NightsAtAGlance]time.Time
	conclusions [text.NightsAtAGlance]record.Conclusion
}

// glanceOf ends with yesterday, so that a night which did not run leaves a gap, or with today if that is checked.
func glanceOf(nights []query.Night, now time.Time, zone *time.Location) (g glance) {
	dateOf := func(at time.Time) time.Time {
		year, month, day := at.In(zone).Date()
		return time.Date(year, month, day, 12, 0, 0, 0, zone)
	}
	byDate := map[int64]record.Conclusion{}
	for _, night := range nights {
		date := dateOf(night.Day.Add(12 * time.Hour)).Unix()
		byDate[date] = byDate[date].Join(night.Conclusion)
	}
	last := dateOf(now)
	if _, isChecked := byDate[last.Unix()]; !isChecked {
		last = last.AddDate(0, 0, -1)
	}
	for i := range text.NightsAtAGlance {
		g.days[i] = last.AddDate(0, 0, i+1-text.NightsAtAGlance)
		g.conclusions[i] = byDate[g.days[i].Unix()]
	}
	return g
}

func (m *Model) markOfNight(kind record.ConclusionKind) (string, theme.Style) {
	if kind == "" {
		return m.env.Theme.Dot, m.env.Theme.Muted
	}
	return history.Mark(m.env.Theme, kind)
}

// nights returns the title and the entry of the last nights: a mark under each day, and what the marks mean.
func (m *Model) nights(w int) []entry {
	const id = "nights"
	e := m.env
	t := e.Theme
	g := glanceOf(m.night.Value.Nights, e.Now(), cmp.Or(e.Zone, time.UTC))
	var days, marks string
	var kinds []record.ConclusionKind
	totals := map[record.ConclusionKind]record.Conclusion{}
	for i, conclusion := range g.conclusions {
		symbol, style := m.markOfNight(conclusion.Kind)
		days += text.PadLeft(g.days[i].Format("2"), 2) + " "
		marks += " " + style.Render(symbol) + " "
		if !slices.Contains(kinds, conclusion.Kind) {
			kinds = append(kinds, conclusion.Kind)
		}
		totals[conclusion.Kind] = totals[conclusion.Kind].Join(conclusion)
	}
	var legend []string
	for _, kind := range kinds {
		symbol, _ := m.markOfNight(kind)
		word := e.Conclusion(totals[kind])
		if kind == "" {
			word = e.S(text.HistoryUnchecked)
		}
		legend = append(legend, symbol+" "+word)
	}
	body := layout.Block{text.Truncate(t.Muted.Render(days), w-margin), text.Truncate(marks, w-margin)}
	for _, said := range history.Pack(legend, "  ", w-margin) {
		body = append(body, t.Muted.Render(said))
	}
	span := strings.Join([]string{e.Day(g.days[0]), t.Right, e.Day(g.days[text.NightsAtAGlance-1])}, " ")
	return []entry{
		{lines: layout.Block{e.Section(e.S(text.HistoryNights, e.Int(text.NightsAtAGlance)), span, w)}},
		{
			id: id, lines: m.lay(id, " ", t.Muted, body), leads: true,
			to: screen.Go{Screen: screen.Replays}, command: "reprise schedule checks",
		},
	}
}
