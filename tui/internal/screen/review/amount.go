package review

import (
	"context"
	"slices"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/base/money"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
)

// Each row shows the effect's order, its content, and the current content if it differs.

// subjects maps effects' keys to their orders.
type subjects map[string]query.About

// askAbout reads the orders of new rows.
func (m *Model) askAbout() tea.Cmd {
	rows := m.list.Rows()
	keys := make([]string, len(rows))
	for i, it := range rows {
		keys[i] = it.Key
	}
	if slices.Equal(keys, m.askedAbout) {
		return nil
	}
	m.askedAbout = keys
	source := m.source
	m.about.Ask(func(ctx context.Context) (subjects, error) {
		list, err := source.About(ctx, keys)
		out := make(subjects, len(list))
		for _, a := range list {
			if a.Now != nil {
				now := *a.Now
				now.At = time.Time{} // the same result from a newer replay is no change
				a.Now = &now
			}
			out[a.Key] = a
		}
		return out, err
	})
	return m.about.Read(m.env.Local())
}

// amount returns the amount to be sent, and the current one if it differs.
func (m *Model) amount(it item) (said string, differs bool) {
	a := m.about.Value[it.Key]
	said = m.amountIn(a.Measure, it.Told)
	instead := a.Instead()
	if instead == nil {
		return said, false
	}
	changes := m.env.Changes(string(it.Told), string(instead.Content))
	switch now := m.amountIn(a.Measure, instead.Content); {
	case said == "":
		return changes, true
	case now == "" || now == said:
		return said + "; " + changes, true
	default:
		return said + " " + m.env.Theme.Right + " " + now, true
	}
}

// amountIn returns the member of a content that has the measure's name, or else all of its numbers.
func (m *Model) amountIn(measure record.Measure, content []byte) string {
	var said []string
	for _, amount := range stakeOf(content).numbers {
		number := amount.Total.String()
		name := amount.Member[strings.LastIndex(amount.Member, ".")+1:]
		written := m.env.Amount(measure.OfMember(name, amount.Currency, number), number)
		if money.IsSameName(amount.Member, measure.Column) {
			return written
		}
		said = append(said, written)
	}
	return strings.Join(said, ", ")
}
