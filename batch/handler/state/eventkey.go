package state

import (
	"fmt"
	"slices"
)

// These fragments lead from a row back to the key of its events.

// PlainKey returns the key that the events of a row have, unless they spell it in another way.
func (t *Table) PlainKey(row string) string {
	return fmt.Sprintf(`(%s || %s::text collate "default")`, quoteLiteral(t.Prefix()), t.KeyOf(row))
}

// ArchivedKey returns the key under which the archive has events of a row. It is null if it has none.
func (t *Table) ArchivedKey(row string) string {
	spellings := "select " + t.PlainKey(row)
	prefix := quoteLiteral(t.Prefix())
	switch {
	case !t.allowsSpellings() || slices.Contains(textKinds, t.Key.kind.name):
	case t.Key.kind.name == "uuid":
		spellings += fmt.Sprintf(" union all select %s || upper(%s::text)", prefix, t.KeyOf(row))
	default:
		spellings += fmt.Sprintf(
			" union all select %s || lpad(%s::text, width, '0') from generate_series(length(%[2]s::text) + 1, %d) width",
			prefix, t.KeyOf(row), mostDigits)
	}
	return `(select key from (` + spellings + `) spelling(key)
		where exists (select from evento_arquivado where pedido_id = spelling.key offset 0) limit 1)`
}

// Parts returns the table and its child tables. The key of a child's row is that of its parent.
func (t *Table) Parts() []*Table {
	parts := []*Table{t}
	for _, child := range t.Children {
		parts = append(parts, child.Table)
	}
	return parts
}

// IsPresent returns the condition that the application has not marked a row as deleted.
func (t *Table) IsPresent(row string) string {
	if !t.MarksDeletions() {
		return "true"
	}
	return t.mark.isUnmarked(row)
}

// KeyParts returns the names of the key's columns, and what stands between their values in the key of an event.
func (t *Table) KeyParts() (columns []string, separator string) {
	for _, column := range t.keyColumns() {
		columns = append(columns, column.Name)
	}
	return columns, t.keySeparator()
}
