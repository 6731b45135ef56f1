package review

import (
	"context"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/toast"
	"reprise.dev/reprise/tui/internal/screen"
)

// maxMarks is the maximum number of rows for one decision.
const maxMarks = 10_000

// mark is a marked row: the decision refers to this version.
type mark struct {
	Key, Kind, Reason string
	Order, Amount     string
	Answer            string
	Version, Until    time.Time
	IsRefused         bool
	// Under has the filters under which it was marked.
	Under filters
	Told  []byte // the content, unless it is long
}

func (m *Model) markOf(it item) mark { return markUnder(m.by, it) }

func markUnder(by filters, it item) mark {
	return mark{
		Key: it.Key, Kind: it.Kind, Reason: it.Reason, Order: it.Order, Amount: it.Amount, Answer: it.Answer,
		Version: it.Version, Until: it.Until, Told: it.Told, IsRefused: it.IsRefused, Under: by,
	}
}

// place returns what sorts a marked row in the queue.
func (mk mark) place() item {
	return item{UncertainEffect: ledger.UncertainEffect{
		Key: mk.Key, Version: mk.Version, Order: mk.Order,
		Amount: mk.Amount,
	}}
}

// actsOnMarks reports whether a key is meant for the marked rows. An open detail may hide them, so it takes the key for
// its own row.
func (m *Model) actsOnMarks() bool { return m.marks.len() > 0 && !m.pane.Open }

// marks are the marked rows, in the order of marking.
type marks struct {
	order []string
	byKey map[string]mark
	// newest is the key from which a range begins.
	newest string
}

func newMarks() *marks { return &marks{byKey: map[string]mark{}} }

func (s *marks) len() int { return len(s.byKey) }

func (s *marks) has(key string) bool {
	_, ok := s.byKey[key]
	return ok
}

func (s *marks) add(m mark) {
	if !s.has(m.Key) {
		s.order = append(s.order, m.Key)
	}
	s.byKey[m.Key], s.newest = m, m.Key
}

func (s *marks) toggle(mk mark) {
	if s.has(mk.Key) {
		s.drop(mk.Key)
		return
	}
	s.add(mk)
}

func (s *marks) drop(key string) { delete(s.byKey, key) }

func (s *marks) clear() { s.order, s.byKey = nil, map[string]mark{} }

// all returns the marks in order.
func (s *marks) all() []mark {
	out := make([]mark, 0, len(s.byKey))
	seen := make(map[string]bool, len(s.byKey))
	for _, key := range s.order {
		if m, ok := s.byKey[key]; ok && !seen[key] {
			seen[key] = true
			out = append(out, m)
		}
	}
	return out
}

// keep removes the marks of rows that left the queue, and of rows that changed since they were marked. A row that
// was marked under other filters may only be hidden.
func (s *marks) keep(rows []item, by filters, covers func(item) bool) {
	if s.len() == 0 {
		return
	}
	now := make(map[string]time.Time, len(rows))
	for _, it := range rows {
		now[it.Key] = it.Version
	}
	for key, m := range s.byKey {
		version, present := now[key]
		gone := !present && (m.Under == by || by.none()) && covers(m.place())
		if gone || present && !version.Equal(m.Version) {
			s.drop(key)
		}
	}
}

// marked is the result of marking many rows.
type marked struct {
	under filters
	marks []mark
	more  bool
}

// markAll marks all filtered rows.
func (m *Model) markAll() tea.Cmd { return m.markPages(nil, nil, func(item) bool { return true }) }

// markRange marks the rows between the newest mark and the cursor, also those that are not in memory.
func (m *Model) markRange() tea.Cmd {
	to, isSelected := m.Selected()
	from, hasStart := m.marks.byKey[m.marks.newest]
	if !isSelected || !hasStart || from.Under != m.by {
		return m.env.Tell(toast.Info, bilingual.Text{
			"Mark the first row with %s, move to the last one, and press this key.",
			"Marque a primeira linha com %s, vá até a última, e pressione esta tecla.",
		}, m.env.Keys.Mark.Help().Key)
	}
	compare := m.comparison()
	first, last := from.place(), to
	if compare(first, last) > 0 {
		first, last = last, first
	}
	var ends []mark
	if to.Gone == "" {
		ends = append(ends, m.markOf(to))
	}
	return m.markPages(ends, &first, func(it item) bool { return compare(it, last) < 0 })
}

// markPages reads the filtered rows after one, page by page, for as long as they are wanted.
func (m *Model) markPages(ends []mark, after *item, isWanted func(item) bool) tea.Cmd {
	const pageOfMarks = 500
	fetch, out := m.fetch(), marked{under: m.by}
	return tea.Batch(
		m.env.Tell(toast.Info, text.MarkingAll),
		m.env.Call(screen.Long, func(ctx context.Context) (tea.Msg, error) {
			for hasMore := true; hasMore && !out.more; {
				rows, err := fetch(ctx, after, false, pageOfMarks)
				if err != nil {
					return nil, err
				}
				wanted := slices.DeleteFunc(rows, func(it item) bool { return !isWanted(it) })
				for _, it := range wanted {
					out.marks = append(out.marks, markUnder(out.under, it))
					after = &it
				}
				hasMore, out.more = len(wanted) == pageOfMarks, len(out.marks) > maxMarks
			}
			out.marks = append(out.marks[:min(len(out.marks), maxMarks)], ends...)
			return out, nil
		}))
}

func (m *Model) takeMarks(msg marked) tea.Cmd {
	if msg.under != m.by { // the filters changed meanwhile
		return nil
	}
	for _, mk := range msg.marks {
		m.marks.add(mk)
	}
	if msg.more {
		return m.env.Tell(toast.Warn, text.MarkedFirst, m.env.Int(maxMarks))
	}
	return screen.Send(screen.Toast{Kind: toast.Info, Text: m.env.N(text.MarkedAll, int64(m.marks.len()))})
}
