package state

import (
	"fmt"
	"slices"

	"reprise.dev/reprise/batch/base/money"
)

// MeasureColumn returns the name of the column whose changes are summed, or "" if there is none.
func (t *Table) MeasureColumn() string {
	if t.measure < 0 {
		return ""
	}
	return t.Columns[t.measure].Name
}

// CurrencyColumn returns the name of the column that says in which currency a row's measure is, or "" if there is none.
// It may be a column that the handler does not write, or a part of the key.
func (t *Table) CurrencyColumn() string {
	if t.measure < 0 || !money.MayBeUnitOfMoney(t.described.Unit) {
		return ""
	}
	var names []string
	for _, column := range slices.Concat(t.Columns[:len(t.Columns)-len(t.Children)], t.keyColumns()) {
		names = append(names, column.Name)
	}
	for _, column := range t.unmapped {
		names = append(names, column.Name)
	}
	measure := t.MeasureColumn()
	return money.CurrencyOf(measure, slices.DeleteFunc(names, func(name string) bool { return name == measure }))
}

// Currency returns the SQL for the currency of a state, as a text or null. It takes the image of that state, the alias
// of the key's stored row, and the event's key.
func (t *Table) Currency(image, row, key string) string {
	name := t.CurrencyColumn()
	if t.HasColumn(name) {
		return fmt.Sprintf("((%s) ->> %s)", image, quoteLiteral(name))
	}
	for _, column := range t.keyColumns() {
		if column.Name == name {
			return fmt.Sprintf("(select part.%s::text from (select %s) part(%s))", column.Quoted,
				t.KeyValues(t.Cast(key)), t.KeyNames())
		}
	}
	for _, column := range t.unmapped {
		if column.Name == name {
			// Only the row knows this column, so the currency of a missing row is not known.
			return fmt.Sprintf("case when %[1]s.%[2]s is null then %[3]s else %[1]s.%[4]s::text end",
				row, t.Version, quoteLiteral(money.UnknownCurrency), column.Quoted)
		}
	}
	return "null::text"
}
