package state

import "strings"

// mostColumns is the number of values from which SQL can build an object.
const mostColumns = 50

// stateColumn is a described column with its type in the database.
type stateColumn struct {
	catalogueColumn
	kind columnType
	// source is the path of the value in the handler's result.
	source string
	// child is set if the value is no real column, but a list of child rows.
	child *Child
}

// holdsNoNull reports whether no stored row has a null in the column.
func (c stateColumn) holdsNoNull() bool { return c.NotNull && !c.NotValidated }

// storedValue returns the value of a stored row, in the type in which it is compared.
func (c stateColumn) storedValue(row string) string {
	switch {
	case c.child != nil:
		return c.child.storedList(row)
	case c.Nondeterministic:
		return "(" + row + "." + c.Quoted + "::" + c.kind.whole + ` collate "C")`
	case c.Type != c.kind.whole:
		return row + "." + c.Quoted + "::" + c.kind.whole
	}
	return row + "." + c.Quoted
}

// fromJSON reads the value from a JSON array, or from an object if member is quoted.
func (c stateColumn) fromJSON(json, member string) string {
	if c.child != nil {
		return c.child.givenList(json + " -> " + member)
	}
	return c.kind.fromJSON(json, member)
}

func (c stateColumn) String() string { return c.Quoted }

// joinValues joins a piece of SQL for each value of a state, with commas.
func (t *Table) joinValues(say func(i int, c stateColumn) string) string {
	return joinColumns(t.Columns, say)
}

// joinOwnValues is [Table.joinValues] without the lists of child rows, which come last.
func (t *Table) joinOwnValues(say func(i int, c stateColumn) string) string {
	return joinColumns(t.Columns[:len(t.Columns)-len(t.Children)], say)
}

func joinColumns(columns []stateColumn, say func(i int, c stateColumn) string) string {
	parts := make([]string, len(columns))
	for i, c := range columns {
		parts[i] = say(i, c)
	}
	return strings.Join(parts, ", ")
}
