package diff

import (
	"context"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/paged"
	"reprise.dev/reprise/tui/internal/component/table"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/screen"
)

// differing lists the effects that were sent with another value.
type differing struct {
	env   *screen.Env
	list  *paged.List[record.Divergence]
	table table.Table
}

func openDiffering(env *screen.Env, source Source, id string) *differing {
	d := &differing{env: env}
	d.list = paged.New(env.Ctx, page, func(ctx context.Context, after *record.Divergence, _ bool,
		limit int,
	) ([]record.Divergence, error) {
		key := ""
		if after != nil {
			key = after.Key
		}
		return source.Divergences(ctx, id, key, limit)
	}, false)
	d.table = env.Table("diff", table.Order{By: "key"},
		table.Column{Title: env.S(text.ColEffect), Width: 24, Grow: 2, Max: 64, By: "key"},
		table.Column{Title: env.S(text.ColOrder), Width: 14, Grow: 1, Max: 40, By: "order"},
		table.Column{
			Title: env.S(text.ColSent) + " " + env.Theme.Right + " " + env.S(text.ColWouldSend), Width: 30, Grow: 4,
			Keep: 1, By: "sent",
		},
		table.Column{Title: env.S(text.ColCorrected), Width: 10, Keep: 2, By: "corrected"},
	)
	d.table.Empty = env.S(text.DiffersEmpty)
	return d
}

func (d *differing) accept(msg tea.Msg) bool {
	if !d.list.Accept(msg) {
		return false
	}
	d.table.Sync(d)
	return true
}

func (d *differing) sort() tea.Cmd {
	return screen.Sort(d.env, &d.table, d.list, screen.Orders[record.Divergence]{
		"key":       screen.By(func(v record.Divergence) string { return v.Key }),
		"order":     screen.By(func(v record.Divergence) string { return v.OrderID }),
		"sent":      screen.By(func(v record.Divergence) string { return v.Sent }),
		"corrected": screen.By(func(v record.Divergence) string { return corrected(v)[0] }),
	})
}

func (d *differing) Len() int { return len(d.list.Rows()) }

func (d *differing) ID(i int) string { return d.list.Rows()[i].Key }

func (d *differing) Row(i int) table.Row {
	t, v := d.env.Theme, d.list.Rows()[i]
	return table.Row{Cells: []table.Cell{
		{Text: v.Key, Style: t.Text},
		{Text: v.OrderID, Style: t.Muted},
		{Text: d.env.Changes(v.Sent, v.WouldSend), Style: t.Warn},
		{Text: d.env.S(corrected(v)), Style: t.Muted},
	}}
}

// corrected describes the correction of an effect.
func corrected(v record.Divergence) bilingual.Text {
	switch {
	case v.Unsure:
		return text.CorrectedLater
	case v.Correction != "":
		return text.CorrectedYes
	}
	return text.CorrectedNo
}

func (d *differing) selected() (record.Divergence, bool) {
	if i := d.table.Index(); i < d.Len() {
		return d.list.Rows()[i], true
	}
	return record.Divergence{}, false
}

func (d *differing) key(msg tea.KeyPressMsg) tea.Cmd {
	cmd, _ := screen.Scroll(d.env.Keys, msg, &d.table, d, d.list, d.env.Local())
	return cmd
}

// view draws the list with both contents of the selected effect; total is 0 while unknown.
func (d *differing) view(w, h int, total int64) layout.Block {
	e := d.env
	t := e.Theme
	out := layout.Block{e.Section(e.S(text.DiffersTitle),
		screen.Place(e, d.table.Index(), d.Len(), query.Count{Rows: total}, d.list), w)}
	out = append(out, e.Paragraph(e.S(text.DiffersWhat), t.Muted, w)...)
	if !d.list.Loaded() {
		return layout.Fit(append(out, "", "  "+t.Muted.Render(e.S(text.Loading))), w, h)
	}
	below := 0
	v, ok := d.selected()
	half, remark := (w-2)/2, e.S(text.CorrectedRemark, e.S(corrected(v)))
	left := append(layout.Block{e.Section(e.S(text.DiffersSent), "", half)}, e.JSON([]byte(v.Sent), half)...)
	right := append(layout.Block{e.Section(e.S(text.DiffersWould), remark, w-half-2)},
		e.JSON([]byte(v.WouldSend), w-half-2)...)
	if ok && h >= 14 { // room for the contents, while the list keeps its half
		below = min(max(len(left), len(right)), (h-len(out))/2)
	}
	out = append(out, d.table.View(d, w, max(h-len(out)-below, 2), true)...)
	if below == 0 {
		return layout.Fit(out, w, h)
	}
	return append(out, layout.Beside("  ", layout.Fit(left, half, below), layout.Fit(right, w-half-2, below))...)
}
