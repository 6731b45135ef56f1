package review

import (
	"context"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/tui/internal/component/toast"
	"reprise.dev/reprise/tui/internal/screen"
)

const (
	maxDeparted = 8                // visible rows that have left the queue
	departedFor = 15 * time.Second // how long they stay visible
)

// gone describes how a visible row left the queue.
type gone struct {
	item item
	last *ledger.DecisionRecord // nil: not by a person's decision
}

type departedOver struct{}

// decided reports rows that were decided here, or by others before.
type decided struct {
	keys, others []string
	made         []ledger.DecisionRecord
}

// refresh handles new rows. Visible rows that left the queue were settled by another person or a look-up: it reads the
// reason, and shows it in their place.
func (m *Model) refresh() tea.Cmd {
	fresh := m.list.Rows()
	present := make(map[string]bool, len(fresh))
	for _, it := range fresh {
		present[it.Key] = true
	}
	var cmds []tea.Cmd
	top := m.table.Offset()
	for i := top; i < min(top+m.table.Height(), len(m.shown)) && !m.requeried; i++ {
		it := m.shown[i]
		if it.Gone != "" || present[it.Key] || m.isMine(it) || m.asking[it.Key].After(m.env.Local()) || !m.covers(it) ||
			len(cmds) >= maxDeparted {
			continue
		}
		cmds = append(cmds, m.whoDecided(it))
	}
	m.requeried = false
	for key := range m.mine {
		if !present[key] {
			delete(m.mine, key)
		}
	}
	m.marks.keep(fresh, m.by, m.covers)
	m.compose()
	return tea.Batch(cmds...)
}

// begin records that a decision on a row is running, so that its disappearance is expected.
func (m *Model) begin(key string) { m.asking[key] = m.env.Local().Add(2 * screen.Quick) }

// isMine reports whether this version of the row was decided here. A row that comes back has a new version.
func (m *Model) isMine(it item) bool {
	version, ok := m.mine[it.Key]
	return ok && version.Equal(it.Version)
}

// covers reports whether a row would be in memory if it were still in the queue.
func (m *Model) covers(it item) bool {
	rows := m.list.Rows()
	if len(rows) == 0 {
		return m.list.AtStart() && m.list.AtEnd()
	}
	return (m.list.AtStart() || m.compare(it, rows[0]) >= 0) &&
		(m.list.AtEnd() || m.compare(it, rows[len(rows)-1]) < 0)
}

// compose merges the queue and the departed rows for display.
func (m *Model) compose() {
	shown := make([]item, 0, len(m.list.Rows())+len(m.departed))
	for _, it := range m.list.Rows() {
		if !m.isMine(it) {
			shown = append(shown, it)
			delete(m.departed, it.Key) // it has come back
		}
	}
	for _, g := range m.departed {
		shown = append(shown, g)
	}
	slices.SortFunc(shown, m.compare)
	m.shown = shown
	m.table.Sync(rows{m})
}

func (m *Model) whoDecided(it item) tea.Cmd {
	source := m.source
	// Until the reason is known the row stays visible, so that the next one is not taken for it.
	it.Gone = m.env.S(text.GoneUnknown)
	m.departed[it.Key] = it
	return m.env.Call(screen.Quick, func(ctx context.Context) (tea.Msg, error) {
		records, err := source.Decisions(ctx, it.Key)
		if err != nil {
			return gone{item: it}, nil //nolint:nilerr // the row is gone all the same; the decision could not be read
		}
		if len(records) == 0 || records[len(records)-1].At.Before(it.Version) {
			return gone{item: it}, nil
		}
		return gone{it, &records[len(records)-1]}, nil
	})
}

// note shows in the row's place how it left the queue.
func (m *Model) note(g gone) tea.Cmd {
	e := m.env
	it := g.item
	it.Gone = e.S(text.GoneSettled)
	if g.last != nil {
		it.Gone = e.S(text.GoneDecided, e.Verdict(g.last.Verdict), text.Clean(g.last.Reviewer), e.Clock(g.last.At))
	}
	m.departed[it.Key] = it
	m.compose()
	cmds := []tea.Cmd{m.env.After(departedFor, departedOver{})}
	if it.Key == m.table.Selected() {
		cmds = append(cmds, screen.Send(screen.Toast{Kind: toast.Warn, Text: text.Clean(it.Key) + ": " + it.Gone}))
	}
	return tea.Batch(cmds...)
}

// dropDeparted removes the departed rows, except the selected one.
func (m *Model) dropDeparted() tea.Cmd {
	again := false
	for key := range m.departed {
		if key == m.table.Selected() && m.pane.Open {
			again = true
			continue
		}
		delete(m.departed, key)
	}
	m.compose()
	if again {
		return m.env.After(departedFor, departedOver{})
	}
	return nil
}

// leave hides rows that were decided here.
func (m *Model) leave(keys []string) tea.Cmd {
	for _, it := range m.list.Rows() {
		if slices.Contains(keys, it.Key) {
			m.mine[it.Key] = it.Version
		}
	}
	for _, key := range keys {
		delete(m.asking, key)
		delete(m.departed, key)
		m.marks.drop(key)
	}
	m.compose()
	m.list.Hurry()
	m.counts.Hurry()
	if len(m.shown) == 0 {
		m.pane.Open = false
	}
	return m.list.Look(m.table.Index(), m.env.Local())
}
