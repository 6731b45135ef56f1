package review

import (
	"cmp"
	"math/big"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/tui/internal/component/table"
	"reprise.dev/reprise/tui/internal/screen"
)

// The orders of the queue. The database sorts, because only a part of the queue is in memory.
const byAge, byOrder, byAmount = "age", "order", "amount"

// Table returns the visible list.
func (m *Model) Table() *table.Table {
	switch {
	case m.log != nil:
		return &m.log.table
	case m.groups.shown:
		return &m.groups.table
	case m.pane.Open:
		return nil
	}
	return &m.table
}

func (m *Model) Sort() tea.Cmd {
	switch {
	case m.log != nil:
		return m.log.sort()
	case m.groups.shown:
		m.groups.table.Sync(m.groups)
		return nil
	}
	m.columns()
	m.requery()
	return nil
}

// order returns the ledger's order, and whether the table reverses it.
func (m *Model) order() (by ledger.Sort, reversed bool) {
	switch m.table.By {
	case byOrder:
		return ledger.ByOrder, m.table.Desc
	case byAmount:
		return ledger.ByAmount, !m.table.Desc
	}
	return ledger.ByAge, !m.table.Desc
}

// compare sorts like the ledger.
func (m *Model) compare(a, b item) int { return m.comparison()(a, b) }

// comparison keeps the present order, so that it can be used outside the event loop.
func (m *Model) comparison() func(a, b item) int {
	by, reversed := m.order()
	return func(a, b item) int {
		if reversed {
			a, b = b, a
		}
		switch by {
		case ledger.ByOrder:
			return cmp.Or(cmp.Compare(a.Order, b.Order), cmp.Compare(a.Key, b.Key))
		case ledger.ByAmount:
			return cmp.Or(size(b).Cmp(size(a)), cmp.Compare(b.Key, a.Key))
		case ledger.ByAge:
		}
		return cmp.Or(a.Version.Compare(b.Version), cmp.Compare(a.Key, b.Key))
	}
}

func size(it item) *big.Rat {
	n, ok := new(big.Rat).SetString(it.Amount)
	if !ok {
		return new(big.Rat)
	}
	return n
}

func (d *decisions) sort() tea.Cmd {
	return screen.Sort(d.env, &d.table, d.list, screen.Orders[ledger.DecisionRecord]{
		"age":      screen.By(func(r ledger.DecisionRecord) int64 { return -r.ID }),
		"decision": screen.By(func(r ledger.DecisionRecord) string { return said(d.env, r) }),
		"reviewer": screen.By(func(r ledger.DecisionRecord) string { return r.Reviewer }),
		"effect":   screen.By(func(r ledger.DecisionRecord) string { return r.Key }),
		"note":     screen.By(func(r ledger.DecisionRecord) string { return r.Note }),
	})
}
