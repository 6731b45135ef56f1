package input

import (
	"bytes"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/base/heading"
	"reprise.dev/reprise/batch/base/value"
)

// header reports whether a record is the header of a table that was joined to the one before. Its columns may be in
// another order; other columns are a fault.
func (t *Table) header(fields [][]byte) (bool, *value.Fault) {
	if t.column(fields[0]) < 0 && t.column(fields[len(fields)-1]) < 0 { // as of nearly all records
		return false, nil
	}
	var order []int
	for _, name := range t.Names {
		order = append(order, slices.IndexFunc(fields, func(field []byte) bool {
			return strings.EqualFold(name, string(bytes.TrimSpace(field)))
		}))
		if at := &order[len(order)-1]; *at < 0 {
			*at = slices.IndexFunc(fields, func(field []byte) bool {
				return heading.Find([]string{name}, string(field)) != nil
			})
		}
	}
	missing := 0
	for _, at := range order {
		if at < 0 {
			missing++
		}
	}
	switch {
	case 2*missing > len(order): // a value happens to be called like a column
		return false, nil
	case missing > 0 || len(fields) != len(t.Names):
		return false, value.Faultf(value.CodeFatal,
			"another table begins here, with the columns %s: import it as a file of its own",
			"outra tabela começa aqui, com as colunas %s: importe-a como um arquivo à parte",
			value.Excerpt(bytes.Join(fields, []byte(", "))),
		)
	}
	t.order = order
	return true, nil
}

// column is the place of a name; -1 if it is none.
func (t *Table) column(name []byte) int {
	name = bytes.TrimSpace(name)
	return slices.IndexFunc(t.Names, func(n string) bool {
		return len(n) == len(name) && strings.EqualFold(n, string(name))
	})
}

// ordered puts the fields of a record into the order of the names.
func (t *Table) ordered(fields [][]byte) [][]byte {
	if t.order == nil || len(fields) != len(t.order) {
		return fields
	}
	list := make([][]byte, len(fields))
	for i, at := range t.order {
		list[i] = fields[at]
	}
	return list
}
