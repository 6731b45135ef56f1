package review

import (
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/table"
)

// widestAmount is the maximum width of an amount; the detail shows longer ones.
const widestAmount = 32

// columns fits the columns to the shown effects. What is at stake comes first, and is never dropped: a narrow list cuts
// key and recipient, but no amount, because a truncated number would be wrong.
func (m *Model) columns() {
	e := m.env
	key := table.Column{Title: e.S(bilingual.Text{"KEY", "CHAVE"})}
	kind := table.Column{Title: e.S(text.ColKind)}
	recipient := table.Column{Title: e.S(text.ColOrder), By: byOrder}
	titleOfAddresses := e.S(bilingual.Text{"TO", "PARA"})
	amounts := text.Width(e.S(text.ColAmount)) + 1
	if isNamedLikeKey := recipient.Title == key.Title; isNamedLikeKey || len(m.shown) == 0 {
		recipient.Title = titleOfAddresses
	}
	for _, it := range m.shown {
		said, _ := m.amount(it)
		amounts = max(amounts, min(text.Width(said), widestAmount))
		key.Max = max(key.Max, text.Width(m.sentKey(it)))
		kind.Max = max(kind.Max, text.Width(it.Kind))
		to := m.recipient(it)
		recipient.Max = max(recipient.Max, text.Width(to))
		if to != m.about.Value[it.Key].Order {
			recipient.Title = titleOfAddresses
		}
	}
	const readyAndGaps, reasonWidth = 18, 14
	room := m.listWidth - amounts - readyAndGaps
	// Most keys end in their kind. It gets a column only beside whole keys and recipients, and their reason.
	shareWidth(room-reasonWidth, &key, &recipient)
	kind.Width, kind.Keep = min(kind.Max, 24), 3
	kind.Width = max(kind.Width, text.Width(kind.Title)+1)
	m.table.Columns = []table.Column{
		key, kind, recipient,
		{Title: e.S(text.ColAmount), Width: amounts, Grow: 1, Max: amounts, By: byAmount, Large: true},
		{Title: e.S(text.ColReason), Width: reasonWidth, Grow: 1, Max: 24},
		{Title: e.S(text.ColReady), Width: 6, Right: true},
		{Title: e.S(text.ColAge), Width: 6, Right: true, Keep: 2, By: byAge},
		{Title: e.S(text.ColRun), Width: 16, Grow: 1, Max: 30, Keep: 4, Both: true},
		{Title: e.S(text.ColTries), Width: 5, Right: true, Keep: 5},
	}
}

// shareWidth widens some columns in turn, each up to its longest text, until they fill the room.
func shareWidth(room int, columns ...*table.Column) {
	const widest = 48
	for _, column := range columns {
		column.Width = text.Width(column.Title) + 1
		room -= column.Width
	}
	for range widest {
		for _, column := range columns {
			if room > 0 && column.Width < column.Max {
				column.Width++
				room--
			}
		}
	}
}
