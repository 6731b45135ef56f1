package schedule

import (
	"context"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/chart"
	"reprise.dev/reprise/tui/internal/feed"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/theme"
)

func verdictsOf(ctx context.Context, source Source) *feed.Feed[[]record.Verdict] {
	return feed.New(ctx, func(ctx context.Context) ([]record.Verdict, error) {
		return source.Verdicts(ctx, query.Nights)
	})
}

// checksBlock charts as many schedules as fit in h lines, and at least one. That of the selected slot is among them.
func (m *Model) checksBlock(w, h int) (out layout.Block) {
	const lines = 4
	all := query.BySchedule(m.verdicts.Value)
	shown := min(len(all), max(h/lines, 1))
	slot, _ := m.selected()
	if i := slices.IndexFunc(all, func(of []record.Verdict) bool { return of[0].Schedule == slot.Task }); i >= shown {
		all[shown-1] = all[i]
	}
	for _, nights := range all[:shown] {
		out = append(out, m.nightsBlock(nights, w)...)
	}
	if e := m.env; shown < len(all) {
		out = append(out, e.Theme.Muted.Render(e.S(text.ChecksOthers, e.Int(int64(len(all)-shown)))))
	}
	return out
}

// nightsBlock has a column for each verdict, the newest at the right.
func (m *Model) nightsBlock(nights []record.Verdict, w int) layout.Block {
	e, t := m.env, m.env.Theme
	var events, found []float64
	var marks strings.Builder
	for _, v := range nights {
		events, found = append(events, float64(v.Events)), append(found, float64(v.Found.Count()))
		marks.WriteString(mark(t, v.State))
	}
	row := func(label bilingual.Text, drawn, legend string) string {
		return t.Text.Render(text.Pad(e.S(label), 10)) + drawn + "  " + t.Muted.Render(legend)
	}
	spark := func(label bilingual.Text, values []float64, style theme.Style) string {
		return row(label, chart.Spark(t, values, len(values), style),
			e.S(text.ChecksUpTo, e.Int(int64(slices.Max(values)))))
	}
	days := e.Day(nights[0].Noon()) + " " + t.Right + " " + e.Day(nights[len(nights)-1].Noon())
	return layout.Block{
		e.Section(e.S(text.ChecksOf, text.Clean(nights[0].Schedule)), days, w),
		spark(text.ChecksEvents, events, t.Info),
		spark(text.ChecksFindings, found, t.Warn),
		row(text.ChecksVerdict, marks.String(), e.S(text.ChecksLegend, t.Warning, t.Mark, t.Queued)),
	}
}

func mark(t *theme.Theme, s record.VerdictState) string {
	switch s {
	case record.VerdictClean:
		return t.Good.Render(t.Done)
	case record.VerdictOpen:
		return t.Warn.Render(t.Warning)
	case record.VerdictRepaired:
		return t.Info.Render(t.Mark)
	case record.VerdictAcknowledged, record.VerdictReplaced:
	}
	return t.Muted.Render(t.Queued)
}
