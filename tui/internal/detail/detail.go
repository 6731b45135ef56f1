// Package detail is what lists with a detail share: the pane that shows the selected row, and the reading of what the
// list does not know about that row.
package detail

import (
	"context"
	"time"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/tui/internal/component/pager"
	"reprise.dev/reprise/tui/internal/component/table"
	"reprise.dev/reprise/tui/internal/feed"
	"reprise.dev/reprise/tui/internal/keys"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/screen"
)

// Pane shows the selected row. The zero value is closed.
type Pane struct {
	Open bool // it has the focus, and movements scroll its text
	text pager.Pager
}

// Text returns the text that has the focus; nil if the list has it.
func (p *Pane) Text() *pager.Pager {
	if !p.Open {
		return nil
	}
	return &p.text
}

// Key opens, closes or scrolls the pane, and reports whether the key did. Only a selected row opens.
func (p *Pane) Key(k *keys.Map, msg tea.KeyPressMsg, selected bool) bool {
	if key.Matches(msg, k.Open, k.Focus) {
		p.Open = !p.Open && selected
		return true
	}
	return p.Open && screen.ScrollText(k, msg, &p.text)
}

// View draws a heading, and below it the lines about the row with an id.
func (p *Pane) View(e *screen.Env, heading layout.Block, id string, lines layout.Block, w, h int) layout.Block {
	return layout.Fit(append(heading, p.text.View(e.Theme, id, lines, w, max(h-len(heading), 1))...), w, h)
}

// Below draws a heading and a table, and below them the detail, if the screen is high enough.
func Below(heading layout.Block, t *table.Table, rows table.Source, detail func(w, h int) layout.Block, w, h int,
) layout.Block {
	left, below := h-len(heading), 0
	if h >= 16 && rows.Len() > 0 {
		below = max(h/2, left-rows.Len()-1)
	}
	heading = append(heading, t.View(rows, w, max(left-below, 2), true)...)
	if below > 0 {
		heading = append(heading, detail(w, below)...)
	}
	return layout.Fit(heading, w, h)
}

// rest is the time on a row before it is read, so that holding a key reads nothing on the way.
const rest = 120 * time.Millisecond

// Feed keeps up to date what is known about the selected row. Its value is that of the former row until the new one
// is read, so a value must name its row.
type Feed[T any] struct {
	*feed.Feed[T]
	env   *screen.Env
	query func(id string) func(context.Context) (T, error)
	id    string
}

type due[T any] struct {
	feed *Feed[T]
	id   string
}

// NewFeed returns a feed that reads an unchanging row at an interval.
func NewFeed[T any](e *screen.Env, every time.Duration, query func(id string) func(context.Context) (T, error),
) *Feed[T] {
	nothing := func(context.Context) (none T, _ error) { return none, nil }
	return &Feed[T]{Feed: feed.New(e.Ctx, nothing).Every(every), env: e, query: query}
}

// Select reads a row if the cursor rests on it; "" is no row.
func (f *Feed[T]) Select(id string) tea.Cmd {
	if id == "" || id == f.id {
		return nil
	}
	f.id = id
	return f.env.After(rest, due[T]{f, id})
}

// Beside returns other pollers, and this one once a row was selected.
func (f *Feed[T]) Beside(others ...feed.Poller) []feed.Poller {
	if f.id == "" {
		return others
	}
	return append(others, f.Feed)
}

// Update handles the feed's messages, and ignores others.
func (f *Feed[T]) Update(msg tea.Msg) tea.Cmd {
	if d, ok := msg.(due[T]); ok && d.feed == f && d.id == f.id {
		f.Ask(f.query(d.id))
		return f.Read(f.env.Local())
	}
	f.Accept(msg)
	return nil
}
