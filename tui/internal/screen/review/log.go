package review

import (
	"context"
	"strconv"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/tui/internal/component/paged"
	"reprise.dev/reprise/tui/internal/component/table"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/screen"
)

// decisions is the log of decisions, newest first.
type decisions struct {
	env   *screen.Env
	list  *paged.List[ledger.DecisionRecord]
	table table.Table
}

func openLog(e *screen.Env, source Source) *decisions {
	d := &decisions{env: e}
	d.list = paged.New(e.Ctx, page, func(ctx context.Context, after *ledger.DecisionRecord, _ bool, limit int,
	) ([]ledger.DecisionRecord, error) {
		var before int64
		if after != nil {
			before = after.ID
		}
		return source.DecisionLog(ctx, before, limit)
	}, false)
	d.table = e.Table("review", table.Order{By: "age"},
		table.Column{Title: e.S(text.ColAge), Width: 6, Right: true, By: "age"},
		table.Column{Title: e.S(text.ColDecision), Width: 18, Grow: 1, Max: 22, By: "decision"},
		table.Column{Title: e.S(text.ColBy), Width: 9, Grow: 1, Max: 24, By: "reviewer"},
		table.Column{Title: e.S(text.ColEffect), Width: 20, Grow: 2, Max: 48, Both: true, By: "effect"},
		table.Column{Title: e.S(text.ColNote), Width: 12, Grow: 4, By: "note"},
	)
	d.table.Empty = e.S(text.DecisionsEmpty)
	return d
}

func (d *decisions) accept(msg tea.Msg) bool {
	if !d.list.Accept(msg) {
		return false
	}
	d.table.Sync(d)
	return true
}

func (d *decisions) Len() int { return len(d.list.Rows()) }

func (d *decisions) ID(i int) string { return strconv.FormatInt(d.list.Rows()[i].ID, 10) }

func (d *decisions) Row(i int) table.Row {
	e, r := d.env, d.list.Rows()[i]
	t := e.Theme
	style := t.Text
	switch {
	case r.Undone:
		style = t.Muted
	case r.Forced:
		style = t.Bad
	}
	return table.Row{Cells: []table.Cell{
		{Text: e.Ago(r.At), Style: t.Muted},
		{Text: said(e, r), Style: style},
		{Text: r.Reviewer, Style: t.Text},
		{Text: r.Key, Style: t.Text},
		{Text: r.Note, Style: t.Muted},
	}}
}

func (d *decisions) selected() (r ledger.DecisionRecord, ok bool) {
	if i := d.table.Index(); i < d.Len() {
		return d.list.Rows()[i], true
	}
	return r, false
}

func (d *decisions) key(msg tea.KeyPressMsg) tea.Cmd {
	cmd, _ := screen.Scroll(d.env.Keys, msg, &d.table, d, d.list, d.env.Local())
	return cmd
}

// view draws the list with the selected decision.
func (d *decisions) view(w, h int) layout.Block {
	e := d.env
	out := layout.Block{e.Section(e.S(text.DecisionsTitle), screen.Place(e, d.table.Index(), d.Len(), query.Count{},
		d.list), w)}
	if !d.list.Loaded() {
		return layout.Fit(append(out, "", "  "+e.Theme.Muted.Render(e.S(text.Loading))), w, h)
	}
	var below layout.Block
	if r, ok := d.selected(); ok && h >= 14 {
		below = layout.Block{e.Section(screen.Quote(r.Key), e.Time(r.At), w)}
		below = append(below, decision(e, r, w)...)
		below = below[:min(len(below), h/2)]
	}
	out = append(out, d.table.View(d, w, max(h-len(out)-len(below), 2), true)...)
	return layout.Fit(append(out, below...), w, h)
}

// said describes a decision, and whether it was undone.
func said(e *screen.Env, d ledger.DecisionRecord) string {
	verdict := e.Verdict(d.Verdict)
	switch {
	case d.Undone:
		return e.S(text.TakenBack, verdict)
	case d.Requested:
		return e.S(text.SecondAsked, verdict)
	}
	return verdict
}

// decision shows a decision with person, time, note and origin.
func decision(e *screen.Env, d ledger.DecisionRecord, w int) layout.Block {
	t := e.Theme
	line := t.Muted.Render(e.Time(d.At)+"  ") + t.Bold.Render(said(e, d)) + t.Text.Render("  "+text.Clean(d.Reviewer))
	if d.Forced {
		line += t.Bad.Render("  " + e.S(text.DecisionForced))
	}
	out := append(layout.Block{text.Truncate(line, w)},
		e.Indented(text.CleanLine(screen.Excerpt(d.Note)), t.Text, w)...)
	return append(out, e.Indented(text.CleanLine(screen.Excerpt(d.Origin)), t.Muted, w)...)
}
