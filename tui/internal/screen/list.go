package screen

import (
	"cmp"
	"context"
	"strings"
	"time"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/paged"
	"reprise.dev/reprise/tui/internal/component/pager"
	"reprise.dev/reprise/tui/internal/component/table"
	"reprise.dev/reprise/tui/internal/feed"
	"reprise.dev/reprise/tui/internal/keys"
)

// Window is a list that is only partly in memory; see [paged.List].
type Window interface {
	Look(i int, now time.Time) tea.Cmd
	Top(now time.Time) tea.Cmd
	Bottom(now time.Time) tea.Cmd
	AtStart() bool
	AtEnd() bool
	Moving() bool
	Cut() bool
}

// Whole is a list that is completely in memory.
type Whole struct{}

func (Whole) Look(int, time.Time) tea.Cmd { return nil }

func (Whole) Top(time.Time) tea.Cmd { return nil }

func (Whole) Bottom(time.Time) tea.Cmd { return nil }

func (Whole) AtStart() bool { return true }

func (Whole) AtEnd() bool { return true }

func (Whole) Moving() bool { return false }

func (Whole) Cut() bool { return false }

// Table returns a table of a screen, by the screen's name among the keys. Its rows come in the order own.
func (e *Env) Table(of string, own table.Order, columns ...table.Column) table.Table {
	return table.Table{Theme: e.Theme, Taken: e.Keys.Capitals(of), Order: own, Own: own, Columns: columns}
}

// Orders compare the rows of a list, by the names of its columns' orders.
type Orders[T any] map[string]func(a, b T) int

// By compares rows by a value.
func By[T any, V cmp.Ordered](value func(T) V) func(a, b T) int {
	return func(a, b T) int { return cmp.Compare(value(a), value(b)) }
}

// ByAge compares rows by their age; an instant that is not known comes first.
func ByAge[T any](at func(T) time.Time) func(a, b T) int {
	return func(a, b T) int { return at(b).Compare(at(a)) }
}

// In returns the comparison for an order; nil for one that is not listed.
func (o Orders[T]) In(order table.Order) func(a, b T) int {
	compare := o[order.By]
	if compare == nil || !order.Desc {
		return compare
	}
	return func(a, b T) int { return compare(b, a) }
}

// Keep filters a list by a text that one of its rows' values holds, ignoring case; after a "!", that none holds.
func Keep[T any](l *paged.List[T], filter string, values func(T) []string) {
	looked, without := strings.CutPrefix(strings.ToLower(filter), "!")
	if looked == "" {
		l.Keep(nil)
		return
	}
	l.Keep(func(row T) bool {
		return strings.Contains(strings.ToLower(strings.Join(values(row), "\n")), looked) != without
	})
}

// Sort reads a list in the order of its table.
func Sort[T any](e *Env, t *table.Table, l *paged.List[T], orders Orders[T]) tea.Cmd {
	t.Jump(table.First)
	l.Sort(nil)
	if t.Order != t.Own {
		l.Sort(orders.In(t.Order))
	}
	return l.Reset(nil, e.Local())
}

// Scroll moves a table's selection if the key is a movement, and lets the list follow.
func Scroll(k *keys.Map, msg tea.KeyPressMsg, t *table.Table, s table.Source, w Window, now time.Time) (cmd tea.Cmd,
	moved bool,
) {
	switch {
	case key.Matches(msg, k.Up):
		t.Move(s, -1)
	case key.Matches(msg, k.Down):
		t.Move(s, 1)
	case key.Matches(msg, k.PageUp):
		t.Move(s, -t.Height())
	case key.Matches(msg, k.PageDown):
		t.Move(s, t.Height())
	case key.Matches(msg, k.Top):
		t.To(s, 0)
		if cmd = w.Top(now); cmd != nil {
			t.Jump(table.First)
		}
		return cmd, true
	case key.Matches(msg, k.Bottom):
		t.To(s, s.Len()-1)
		if cmd = w.Bottom(now); cmd != nil {
			t.Jump(table.Last)
			return cmd, true
		}
		return w.Look(t.Index(), now), true
	default:
		return nil, false
	}
	return w.Look(t.Index(), now), true
}

// ScrollText scrolls a text if the key is a movement.
func ScrollText(k *keys.Map, msg tea.KeyPressMsg, p *pager.Pager) bool {
	switch {
	case key.Matches(msg, k.Up):
		p.Move(-1)
	case key.Matches(msg, k.Down):
		p.Move(1)
	case key.Matches(msg, k.PageUp):
		p.Move(-p.Page())
	case key.Matches(msg, k.PageDown):
		p.Move(p.Page())
	case key.Matches(msg, k.Top):
		p.Top()
	case key.Matches(msg, k.Bottom):
		p.Bottom()
	default:
		return false
	}
	return true
}

// Nothing returns the text of an empty list, which differs for a filtered one.
func (e *Env) Nothing(m bilingual.Text, filtered bool) string {
	if filtered {
		m = text.NothingMatches
	}
	return e.S(m)
}

// Total returns a feed of the length of a list, read rarely because it costs more than a page.
func Total(ctx context.Context, count func(context.Context) (query.Count, error)) *feed.Feed[query.Count] {
	return feed.New(ctx, count).Every(30 * time.Second)
}

// Place describes the position in a list and its length; total is 0 if unknown. A list that is partly in memory has no
// row numbers.
func Place(e *Env, index, n int, total query.Count, w Window) string {
	all := e.Int(max(total.Rows, int64(n)))
	if total.More || total.Rows == 0 {
		all += "+"
	}
	switch {
	case w.Moving():
		return e.S(text.Loading)
	case n == 0 && !w.Cut():
		return ""
	case w.Cut():
		return e.S(text.PlaceCut, e.Int(int64(index+1)), e.Int(int64(n)), e.Int(paged.Most))
	case w.AtStart() && w.AtEnd():
		return e.Int(int64(index+1)) + "/" + e.Int(int64(n))
	case w.AtStart():
		return e.Int(int64(index+1)) + "/" + all
	case w.AtEnd() && total.Rows >= int64(n) && !total.More:
		return e.Int(total.Rows-int64(n-1-index)) + "/" + all
	case total.Rows > 0:
		return e.S(text.PlaceMoreOf, all)
	}
	return e.S(text.PlaceMore)
}
