package progress

import (
	"maps"
	"slices"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/facts"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/internal/component/modal"
	"reprise.dev/reprise/tui/internal/component/table"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/outcome"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/theme"
)

// counts is a dialog with all counts of a replay; each one opens its list.
type counts struct {
	env   *screen.Env
	id    string
	list  []count
	table table.Table
}

type count struct {
	n     int64
	what  string
	style theme.Style
	kind  string // of effects; "": of events
	to    screen.Go
}

func openCounts(e *screen.Env, p record.Progress) {
	c := &counts{env: e, id: p.Replay.ID, list: counted(e, p)}
	c.table = table.Table{Theme: e.Theme, Empty: e.S(text.CountsEmpty), Columns: []table.Column{
		{Title: e.S(text.ColCount), Width: 10, Right: true},
		{Title: "", Width: 26, Grow: 1, Max: 34},
		{Title: e.S(text.ColKind), Width: 18, Grow: 1, Max: 40, Both: true},
	}}
	e.Open(c)
}

// counted returns the counts that are not zero: events and effects, then the events that changed nothing.
func counted(e *screen.Env, p record.Progress) []count {
	t, r, c := e.Theme, p.Replay, p.Counted()
	listOf := func(fact facts.Count, kind string) screen.Go {
		switch {
		case fact.Outcome == "written":
			return screen.Go{Screen: screen.Diff, Replay: r.ID}
		case fact.Outcome == "differs":
			return screen.Go{Screen: screen.Diff, Replay: r.ID, Command: "told"}
		case fact.Outcome == "failures" || kind == "":
			return screen.Go{Screen: screen.Failures, Replay: r.ID, Command: fact.Outcome}
		}
		by := query.Effects{Outcome: fact.Outcome, Execution: r.ID, Kind: kind}
		return screen.Go{Screen: screen.Effects, Effects: by}
	}
	var all, unchanged []count
	_, events := facts.OfReplayEvents(r, c, r.Mode != record.Simulate && !r.EffectsOnly())
	for _, fact := range events {
		_, style := outcome.Look(t, fact)
		row := count{fact.Number, e.S(fact.Label), style, "", listOf(fact, "")}
		if slices.Contains(record.Outcomes, record.Outcome(fact.Outcome)) {
			unchanged = append(unchanged, row)
		} else {
			all = append(all, row)
		}
	}
	for _, kind := range slices.Sorted(maps.Keys(c.Effects)) {
		for _, fact := range facts.OfEffects(c.Effects[kind], r.Mode == record.Simulate) {
			symbol, style := outcome.Look(t, fact)
			label := symbol + " " + e.S(fact.Label)
			all = append(all, count{fact.Number, label, style, kind, listOf(fact, kind)})
		}
	}
	all = append(all, unchanged...)
	return slices.DeleteFunc(all, func(c count) bool { return c.n == 0 })
}

func (c *counts) Len() int { return len(c.list) }

func (c *counts) ID(i int) string { return c.list[i].kind + " " + c.list[i].what }

func (c *counts) Row(i int) table.Row {
	n := c.list[i]
	return table.Row{Cells: []table.Cell{
		{Text: c.env.Int(n.n), Style: n.style}, {Text: n.what, Style: n.style}, {Text: n.kind, Style: c.env.Theme.Text},
	}}
}

func (c *counts) Update(msg tea.Msg) (done bool, cmd tea.Cmd) {
	k := c.env.Keys
	pressed, ok := msg.(tea.KeyPressMsg)
	switch {
	case !ok:
		return false, nil
	case key.Matches(pressed, k.Open) && len(c.list) > 0:
		return true, screen.Send(c.list[c.table.Index()].to)
	case key.Matches(pressed, k.Dismiss, k.Quit, k.Open):
		return true, nil
	}
	screen.Scroll(k, pressed, &c.table, c, screen.Whole{}, c.env.Local())
	return false, nil
}

func (c *counts) Keys() []key.Binding {
	k := c.env.Keys
	return []key.Binding{k.Open, k.Dismiss, k.Up, k.Down}
}

func (c *counts) View(w, h int) layout.Block {
	w = min(w, 84)
	rows := max(min(len(c.list)+1, h-2), 3)
	return modal.Box(c.env.Theme, c.env.S(text.CountsTitle, text.Clean(c.id)), c.table.View(c, w-4, rows, true), w)
}
