// Package explain shows the history of an order.
package explain

import (
	"context"
	"errors"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/query/explain"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/internal/feed"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/screen"
)

// Source provides the data of the screen.
type Source interface {
	// Explain returns the history of an order; record.ErrNotFound if it is unknown.
	Explain(ctx context.Context, order string) (explain.Order, error)
}

// Model is the screen of one order. A line that names a replay opens it, and one that names an event its payload.
type Model struct {
	env      *screen.Env
	name     string // an order, or one of its events or effects
	feed     *feed.Feed[answer]
	lines    []text.Line
	selected int // line
	offset   int // first visible row
	page     int // number of visible rows
}

// answer is the history of an order, or why there is none.
type answer struct {
	explain.Order
	missing string
}

// New returns the screen of an order, which may also be given by one of its events or effects.
func New(env *screen.Env, source Source, name string) *Model {
	return &Model{env: env, name: name, page: 1, feed: feed.New(env.Ctx, func(ctx context.Context) (answer, error) {
		o, err := source.Explain(ctx, name)
		if errors.Is(err, record.ErrNotFound) {
			return answer{missing: env.Error(err)}, nil
		}
		return answer{Order: o}, err
	})}
}

func (m *Model) ID() screen.ID { return screen.Order }

// Subject returns the order's id, once it is known.
func (m *Model) Subject() string {
	if id := m.feed.Value.ID; id != "" {
		return id
	}
	return m.name
}

func (m *Model) Pollers() []feed.Poller { return []feed.Poller{m.feed} }

func (m *Model) Live() bool { return false }

func (m *Model) Back() bool { return false }

func (m *Model) Copy() string { return m.Subject() }

// Keys returns the keys of a text, and of what the selected line names.
func (m *Model) Keys() []key.Binding {
	k := m.env.Keys
	keys := []key.Binding{k.Up, k.Down, k.PageDown, k.Back}
	switch l := m.line(); {
	case l.Replay != "":
		return append([]key.Binding{k.ToRun}, keys...)
	case l.Event != nil:
		return append([]key.Binding{k.ToPayload}, keys...)
	}
	return keys
}

func (m *Model) line() text.Line {
	if m.selected < len(m.lines) {
		return m.lines[m.selected]
	}
	return text.Line{}
}

func (m *Model) Update(msg tea.Msg) tea.Cmd {
	if m.feed.Accept(msg) {
		m.lines = nil
		if m.feed.Loaded && m.feed.Value.missing == "" {
			m.lines = m.env.Explanation(m.feed.Value.Order)
		}
		m.move(0)
		return nil
	}
	pressed, ok := msg.(tea.KeyPressMsg)
	k := m.env.Keys
	switch {
	case !ok:
	case key.Matches(pressed, k.Up):
		m.move(-1)
	case key.Matches(pressed, k.Down):
		m.move(1)
	case key.Matches(pressed, k.PageUp):
		m.move(-m.page / 2)
	case key.Matches(pressed, k.PageDown):
		m.move(m.page / 2)
	case key.Matches(pressed, k.Top):
		m.move(-len(m.lines))
	case key.Matches(pressed, k.Bottom):
		m.move(len(m.lines))
	case key.Matches(pressed, k.Open, k.ToRun) && m.line().Replay != "":
		return screen.Send(screen.Go{Screen: screen.Progress, Replay: m.line().Replay})
	case key.Matches(pressed, k.ToPayload) && m.line().Event != nil:
		return m.env.Pager(m.line().Event)
	}
	return nil
}

// move moves the selection, skipping empty lines.
func (m *Model) move(by int) {
	if len(m.lines) == 0 { // not read yet
		return
	}
	m.selected = max(0, min(m.selected+by, len(m.lines)-1))
	for step := min(max(by, -1), 1); step != 0 && m.lines[m.selected].Text == ""; {
		m.selected += step // neither the first nor the last line is empty
	}
}

// View wraps the lines, and keeps the selected one visible.
func (m *Model) View(w, h int) layout.Block {
	e := m.env
	t := e.Theme
	m.page = h
	switch {
	case !m.feed.Loaded:
		return layout.Fit(layout.Block{"", "  " + t.Muted.Render(e.S(text.Loading))}, w, h)
	case m.feed.Value.missing != "":
		return layout.Fit(append(layout.Block{""}, e.Indented(m.feed.Value.missing, t.Warn, w)...), w, h)
	}
	var out layout.Block
	for _, warning := range e.Warnings(m.Subject()) {
		out = append(out, e.Paragraph(t.Warning+" "+warning, t.Warn, w)...)
	}
	from, to := 0, 0
	for i, l := range m.lines {
		rows := e.Line(l, min(w, 140)-2)
		if i == m.selected {
			from, to = len(out), len(out)+len(rows)
		}
		for _, row := range rows {
			cursor := " "
			if i == m.selected {
				cursor = t.Accent.Render(t.Cursor)
			}
			out = append(out, cursor+" "+row)
		}
	}
	m.offset = min(max(m.offset, to-h), from)
	m.offset = max(0, min(m.offset, len(out)-h))
	return layout.Fit(out[m.offset:], w, h)
}
