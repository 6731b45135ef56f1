package review

import (
	"cmp"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/table"
)

const (
	// widestAmount is the maximum width of an amount; the detail shows longer ones.
	widestAmount = 32
	// widestText is the maximum width that a column of text asks for before the columns behind it get theirs.
	widestText = 48
	// widestName is the width from which a kind or a key is worth its column, also if it is cut.
	widestName = 24
)

// orderOf returns the key of the row that an effect is about. An effect whose event is not archived may have none, and
// its own key then tells it from the others.
func (m *Model) orderOf(it item) string {
	return cmp.Or(m.about.Value[it.Key].Order, it.Order, m.sentKey(it))
}

// addressesOf returns the recipients of an effect, or "" if its content names none.
func (m *Model) addressesOf(it item) string {
	if to := m.recipient(it); to != m.about.Value[it.Key].Order {
		return to
	}
	return ""
}

// columns fits the columns to the shown effects. What a reviewer decides by comes first, and is never dropped: a narrow
// list cuts order, recipient and answer, but no amount, because a truncated number would be wrong. The others appear as
// far as there is room.
func (m *Model) columns() {
	e := m.env
	order := table.Column{Title: e.S(text.ColOrder), By: byOrder, Both: true}
	recipient := table.Column{Title: e.S(bilingual.Text{"TO", "PARA"})}
	answer := table.Column{Title: e.S(bilingual.Text{"ANSWER", "RESPOSTA"}), Grow: 1}
	amount := table.Column{Title: e.S(text.ColAmount), By: byAmount, Large: true}
	kind := table.Column{Title: e.S(text.ColKind), Keep: 1}
	key := table.Column{Title: e.S(bilingual.Text{"KEY", "CHAVE"}), Keep: 3, Grow: 2, Both: true}
	if isNamedLikeKey := order.Title == key.Title; isNamedLikeKey {
		key.Title = e.S(text.ColEffect)
	}
	for _, it := range m.shown {
		said, _ := m.amount(it)
		order.Max = max(order.Max, text.Width(m.orderOf(it)))
		recipient.Max = max(recipient.Max, text.Width(m.addressesOf(it)))
		answer.Max = max(answer.Max, text.Width(answerOf(e, it.UncertainEffect)))
		amount.Width = max(amount.Width, min(text.Width(said), widestAmount))
		kind.Width = max(kind.Width, min(text.Width(it.Kind), widestName))
		key.Max = max(key.Max, text.Width(m.sentKey(it)))
	}
	key.Width = min(key.Max, widestName)
	for _, column := range []*table.Column{&amount, &kind, &key} {
		column.Width = max(column.Width, text.Width(column.Title)+1)
	}
	m.hasRecipients = recipient.Max > 0
	const readyAndGaps, gap = 15, 2
	room := m.listWidth - amount.Width - readyAndGaps
	if m.hasRecipients {
		shareWidth(room-gap, &order, &recipient, &answer)
		m.table.Columns = []table.Column{order, recipient}
	} else {
		shareWidth(room, &order, &answer)
		m.table.Columns = []table.Column{order}
	}
	m.table.Columns = append(m.table.Columns, answer, amount, kind,
		table.Column{Title: e.S(text.ColReady), Width: 6, Right: true},
		table.Column{Title: e.S(text.ColAge), Width: 6, Right: true, Keep: 2, By: byAge},
		key,
		table.Column{Title: e.S(text.ColRun), Width: 16, Grow: 1, Max: 30, Keep: 4, Both: true},
		table.Column{Title: e.S(text.ColTries), Width: 5, Right: true, Keep: 5},
	)
}

// shareWidth widens some columns in turn, each up to its longest text, until they fill the room. The first gets a usual
// id whole before that, because a cut one tells no row from another.
func shareWidth(room int, columns ...*table.Column) {
	for _, column := range columns {
		column.Width = text.Width(column.Title) + 1
		room -= column.Width
	}
	const usualID = 16
	if lacking := min(columns[0].Max, usualID) - columns[0].Width; lacking > 0 && lacking <= room {
		columns[0].Width += lacking
		room -= lacking
	}
	for range widestText {
		for _, column := range columns {
			if room > 0 && column.Width < column.Max {
				column.Width++
				room--
			}
		}
	}
}
