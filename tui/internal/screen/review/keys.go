package review

import (
	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/tui/internal/screen"
)

func (m *Model) Keys() []key.Binding {
	k := m.env.Keys
	decide := []key.Binding{k.Confirm, k.Resend, k.Discard}
	switch {
	case m.bulk != nil:
		return []key.Binding{k.Back}
	case m.log != nil:
		return []key.Binding{k.Undo, k.Sort, k.Up, k.Down, k.PageDown, k.Back}
	case m.groups.shown:
		return []key.Binding{k.Open, k.Sort, k.Up, k.Down, k.View, k.Log, k.Back}
	case m.pane.Open:
		return append(decide, k.Item, k.Ask, k.Pager, k.Down, k.Up, k.Back)
	case m.marks.len() > 0:
		return append(decide, k.Mark, k.MarkRange, k.Unmark, k.MarkAll, k.Ask, k.Filter, k.Undo, k.Open, k.Kind,
			k.Reason, k.OnlyRun, k.Sort, k.View, k.Log, k.Pager)
	}
	return append(decide, k.Undo, k.Open, k.Mark, k.MarkAll, k.Ask, k.Kind, k.Reason, k.OnlyRun, k.Sort, k.View,
		k.Filter, k.Log, k.Pager, k.MarkRange, k.Unmark)
}

func (m *Model) key(msg tea.KeyPressMsg) tea.Cmd {
	k := m.env.Keys
	switch {
	case key.Matches(msg, k.Undo) && !m.groups.shown:
		return m.undo()
	case m.log != nil:
		return m.log.key(msg)
	case key.Matches(msg, k.Log):
		m.log = openLog(m.env, m.source)
		return nil
	case key.Matches(msg, k.View) && !m.pane.Open:
		m.groups.show(!m.groups.shown)
		return nil
	case m.groups.shown:
		return m.groups.key(msg)
	case key.Matches(msg, k.Confirm):
		return m.decide(ledger.Confirm)
	case key.Matches(msg, k.Resend):
		return m.decide(ledger.Resend)
	case key.Matches(msg, k.Discard):
		return m.decide(ledger.Discard)
	case key.Matches(msg, k.Ask):
		return m.askProvider()
	case key.Matches(msg, k.Pager):
		return m.pager()
	case m.pane.Open && key.Matches(msg, k.Item):
		by := 1
		if key.Matches(msg, k.Left) {
			by = -1
		}
		m.table.Move(rows{m}, by)
		return m.list.Look(m.table.Index(), m.env.Local())
	case m.pane.Key(k, msg, len(m.shown) > 0), m.pane.Open:
		return nil
	case key.Matches(msg, k.Mark):
		if it, ok := m.Selected(); ok && it.Gone == "" {
			m.marks.toggle(m.markOf(it))
		}
		m.table.Move(rows{m}, 1)
		return m.list.Look(m.table.Index(), m.env.Local())
	case key.Matches(msg, k.MarkRange):
		return m.markRange()
	case key.Matches(msg, k.MarkAll):
		return m.markAll()
	case key.Matches(msg, k.Unmark):
		m.marks.clear()
		return nil
	case key.Matches(msg, k.Kind):
		m.nextKind()
		return nil
	case key.Matches(msg, k.Reason):
		m.nextReason()
		return nil
	case key.Matches(msg, k.OnlyRun):
		m.onlyRun()
		return nil
	}
	cmd, _ := screen.Scroll(k, msg, &m.table, rows{m}, m.list, m.env.Local())
	return cmd
}

// Command executes "kind", "reason", "run" and "search", which filter the queue; "confirm", "resend" and "discard",
// which decide the selected row; "match", which takes a provider's list; "ask", which requests a look-up; and "undo".
func (m *Model) Command(name, arg string) (tea.Cmd, bool) {
	by := m.by
	switch name {
	case "kind":
		by.kind = arg
	case "reason":
		by.reason = m.reasonNamed(arg)
	case "run":
		by.run = arg
		if arg == m.env.S(text.RunLive) {
			by.run = ledger.Live
		}
	case "confirm":
		return m.decide(ledger.Confirm), true
	case "resend":
		return m.decide(ledger.Resend), true
	case "discard":
		return m.decide(ledger.Discard), true
	case "search":
		by = filters{text: arg}
	case "match":
		return m.matchList(arg), true
	case "ask":
		return m.askProvider(), true
	case "undo":
		return m.undo(), true
	default:
		return nil, false
	}
	m.narrow(by)
	return nil, true
}
