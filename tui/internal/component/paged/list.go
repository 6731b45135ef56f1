// Package paged reads a list of any length through a window of three pages. The window is always the result of a single
// query, so that the screen shows a consistent state.
package paged

import (
	"context"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/tui/internal/feed"
)

// Fetch reads up to limit rows after a row (nil: from the start). With back it reads the rows before it, or from
// the end, nearest first.
type Fetch[T any] func(ctx context.Context, after *T, back bool, limit int) ([]T, error)

// Window is the part of a list in memory.
type Window[T any] struct {
	Rows   []T
	Anchor *T   // the row before the first; nil: the list starts here
	More   bool // there are rows after the last
}

// List is a window that follows the cursor.
type List[T any] struct {
	feed  *feed.Feed[Window[T]]
	fetch Fetch[T]
	back  bool // the source can read backwards
	page  int
	past  []*T             // anchors of previous windows, for sources that only read forwards
	moved bool             // a new window is being read
	order func(a, b T) int // nil: the source's order
	keep  func(T) bool     // nil: all rows
}

// Most is the number of rows that a list sorts and filters in memory.
const Most = 5000

// Sort sorts what is asked for next: up to [Most] rows. With nil it comes in the source's order.
func (l *List[T]) Sort(compare func(a, b T) int) { l.order = compare }

// Keep filters what is asked for next: up to [Most] rows. With nil it is not filtered.
func (l *List[T]) Keep(keep func(T) bool) { l.keep = keep }

// arranged reports whether the list is sorted or filtered in memory.
func (l *List[T]) arranged() bool { return l.order != nil || l.keep != nil }

// Cut reports whether only the first [Most] rows of the source were sorted or filtered.
func (l *List[T]) Cut() bool { return l.arranged() && l.feed.Value.More }

// arrange reads the list from its start, and filters and sorts it.
func (l *List[T]) arrange() func(context.Context) (Window[T], error) {
	fetch, order, keep := l.fetch, l.order, l.keep
	return func(ctx context.Context) (Window[T], error) {
		rows, err := fetch(ctx, nil, false, Most+1)
		w := Window[T]{More: len(rows) > Most}
		for _, row := range rows[:min(len(rows), Most)] {
			if keep == nil || keep(row) {
				w.Rows = append(w.Rows, row)
			}
		}
		if order != nil {
			slices.SortStableFunc(w.Rows, order)
		}
		return w, err
	}
}

// New returns a list. back: its source can read backwards.
func New[T any](ctx context.Context, page int, fetch Fetch[T], back bool) *List[T] {
	l := &List[T]{fetch: fetch, back: back, page: page}
	l.feed = feed.New(ctx, l.forward(nil))
	return l
}

// Every sets the interval at which an unchanging list is read.
func (l *List[T]) Every(d time.Duration) *List[T] {
	l.feed.Every(d)
	return l
}

func (l *List[T]) limit() int { return 3 * l.page }

func (l *List[T]) forward(anchor *T) func(context.Context) (Window[T], error) {
	if l.arranged() {
		return l.arrange()
	}
	fetch, limit := l.fetch, l.limit()
	return func(ctx context.Context) (Window[T], error) {
		rows, err := fetch(ctx, anchor, false, limit+1)
		w := Window[T]{Rows: rows, Anchor: anchor, More: len(rows) > limit}
		if w.More {
			w.Rows = rows[:limit:limit]
		}
		return w, err
	}
}

// backward reads the window that ends before a row, or at the end of the list.
func (l *List[T]) backward(from *T) func(context.Context) (Window[T], error) {
	fetch, limit := l.fetch, l.limit()
	return func(ctx context.Context) (Window[T], error) {
		rows, err := fetch(ctx, from, true, limit+1)
		rows = slices.Clone(rows)
		slices.Reverse(rows)
		w := Window[T]{Rows: rows, More: from != nil}
		if len(rows) > limit {
			first := rows[0]
			w.Anchor, w.Rows = &first, rows[1:]
		}
		return w, err
	}
}

// Rows returns the rows in memory.
func (l *List[T]) Rows() []T { return l.feed.Value.Rows }

// Loaded reports whether anything was read yet.
func (l *List[T]) Loaded() bool { return l.feed.Loaded }

// Moving reports whether another window is being read.
func (l *List[T]) Moving() bool { return l.moved && l.feed.Waiting() }

// AtStart reports whether the window holds the first row of the list.
func (l *List[T]) AtStart() bool { return l.feed.Value.Anchor == nil }

// AtEnd reports whether the window holds the last row of the list.
func (l *List[T]) AtEnd() bool { return !l.feed.Value.More }

// Poller returns the data source that refreshes the window.
func (l *List[T]) Poller() feed.Poller { return l.feed }

// Hurry reads the window again now.
func (l *List[T]) Hurry() { l.feed.Hurry() }

// Ask restarts the list at the next poll, with another query if fetch is not nil.
func (l *List[T]) Ask(fetch Fetch[T]) {
	if fetch != nil {
		l.fetch = fetch
	}
	l.past, l.moved = nil, true
	l.feed.Ask(l.forward(nil))
}

// Reset restarts the list at once, with another query if fetch is not nil.
func (l *List[T]) Reset(fetch Fetch[T], now time.Time) tea.Cmd {
	l.Ask(fetch)
	return l.feed.Read(now)
}

// Top moves to the start.
func (l *List[T]) Top(now time.Time) tea.Cmd {
	if l.AtStart() {
		return nil
	}
	return l.Reset(nil, now)
}

// Bottom moves to the end, if the source can read backwards.
func (l *List[T]) Bottom(now time.Time) tea.Cmd {
	if l.AtEnd() || !l.back {
		return nil
	}
	return l.move(l.backward(nil), now)
}

// Look reports the row under the cursor; near an end of the window it reads the next one in advance.
func (l *List[T]) Look(i int, now time.Time) tea.Cmd {
	rows := l.Rows()
	if l.moved || len(rows) == 0 || l.arranged() {
		return nil
	}
	switch {
	case i >= len(rows)-l.page/2 && !l.AtEnd():
		at := max(0, min(i-l.page, len(rows)-2))
		anchor := rows[at]
		if !l.back {
			l.past = append(l.past, l.feed.Value.Anchor)
		}
		return l.move(l.forward(&anchor), now)
	case i < l.page/2 && !l.AtStart():
		if !l.back {
			last := len(l.past) - 1
			if last < 0 {
				return l.Reset(nil, now)
			}
			anchor := l.past[last]
			l.past = l.past[:last]
			return l.move(l.forward(anchor), now)
		}
		from := rows[min(i+l.page, len(rows)-1)]
		return l.move(l.backward(&from), now)
	}
	return nil
}

func (l *List[T]) move(query func(context.Context) (Window[T], error), now time.Time) tea.Cmd {
	l.moved = true
	l.feed.Ask(query)
	return l.feed.Read(now)
}

// Accept handles a message for this list and reports whether it was one.
func (l *List[T]) Accept(msg tea.Msg) bool {
	if !l.feed.Accept(msg) {
		return false
	}
	if l.feed.Health().Err != nil {
		return true
	}
	l.moved = false
	w := l.feed.Value
	if len(w.Rows) == 0 && w.Anchor != nil { // all its rows are gone
		l.past = nil
		l.feed.Ask(l.forward(nil))
		return true
	}
	l.feed.Continue(l.forward(w.Anchor))
	if w.More && len(w.Rows) < l.limit() { // reading backwards reached the start: fill up
		l.feed.Hurry()
	}
	return true
}
