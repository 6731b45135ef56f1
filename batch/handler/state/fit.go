package state

import (
	"slices"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
)

// columnMatcher matches described columns with those of a table, and collects the mismatches.
type columnMatcher struct {
	attributes []catalogueColumn
	used       []string
	wrong      []message.Message
}

// findColumn returns a column, which must have one of some types.
func (f *columnMatcher) findColumn(name string, known []string) (column stateColumn, found bool) {
	i := slices.IndexFunc(f.attributes, func(a catalogueColumn) bool { return a.Name == name })
	switch {
	case i < 0:
		f.wrong = append(f.wrong, message.NoColumn(name, namesOf(f.attributes)))
		return column, false
	case slices.Contains(f.used, name):
		f.wrong = append(f.wrong, message.ColumnTwice(name))
		return column, false
	}
	f.used = append(f.used, name)
	attribute := f.attributes[i]
	if attribute.Generated {
		f.wrong = append(f.wrong, message.GeneratedColumn(name))
	}
	kind, ok := kindOf(attribute)
	if !ok || !slices.Contains(known, kind.name) {
		f.wrong = append(f.wrong, message.WrongType(attribute.Name, attribute.Type, known))
	}
	return stateColumn{catalogueColumn: attribute, kind: kind}, true
}

// oneOrSeveral returns the columns of a key, which a description names in one of two fields.
func oneOrSeveral(one string, several []string) []string {
	if len(several) > 0 {
		return several
	}
	return []string{one}
}

// findKey gives a table the columns of its key, each of one of some types. It reports whether all are there.
func (f *columnMatcher) findKey(table *Table, names []string, kindsAt func(place int) []string) (found bool) {
	columns := make([]stateColumn, len(names))
	found = true
	for place, name := range names {
		c, exists := f.findColumn(name, kindsAt(place))
		c.source = sourceOf(replay.Column{Name: name})
		columns[place] = c
		found = found && exists
	}
	last := len(columns) - 1
	table.keyStart = columns[:last]
	table.Key = columns[last]
	return found
}

// findValues gives a table its value columns, and those that are left to the team. lists is the number of its other
// values.
func (f *columnMatcher) findValues(table *Table, described []replay.Column, lists int) {
	for _, wanted := range described {
		if column, ok := f.findColumn(wanted.Name, valueKinds); ok {
			column.source = sourceOf(wanted)
			if wanted.Rounds && !column.kind.setRounding() {
				f.wrong = append(f.wrong, message.WrongType(column.Name, column.Type, numberKinds))
			}
			table.Columns = append(table.Columns, column)
		}
	}
	if n := len(described); n == 0 || n+lists > mostColumns {
		f.wrong = append(f.wrong, message.ColumnCount(n, mostColumns-lists))
	}
	for _, attribute := range f.attributes {
		switch used := slices.Contains(f.used, attribute.Name); {
		case !used && !attribute.Derived:
			table.unmapped = append(table.unmapped, attribute)
		case used && attribute.Lacks != "":
			table.lacks = append(table.lacks, message.NoRight(attribute.Lacks, attribute.Name))
		}
	}
}

// fitDescription matches the described columns with the table's, and returns the mismatches.
func (t *Table) fitDescription(described replay.Table, attributes []catalogueColumn) []message.Message {
	matcher := columnMatcher{attributes: attributes}
	hasKey := matcher.findKey(t, oneOrSeveral(described.Key, described.KeyColumns), func(int) []string {
		return keyKinds
	})
	if column, ok := matcher.findColumn(described.Version, []string{"bigint", "integer", "smallint"}); ok {
		t.Version = column
		if !column.NotNull {
			matcher.wrong = append(matcher.wrong, message.VersionNull(column.Name, t.Name, column.Quoted))
		}
	}
	if described.Touched != "" {
		c, _ := matcher.findColumn(described.Touched, []string{zonedTimestamp, zonelessTimestamp})
		t.Touched = c.Quoted
		t.isTouchedInUTC = c.kind.name == zonelessTimestamp
	}
	matcher.findValues(t, described.Columns, len(described.Children))
	if described.Deleted != "" {
		matcher.findMark(t, described.Deleted)
	}
	if hasKey {
		matcher.wrong = append(matcher.wrong, t.checkUnique()...)
	}
	for i, column := range t.Columns {
		// The handler's result has a value under the key's name, so that member does not name the key.
		if column.source == t.Key.source {
			t.Key.source = ""
		}
		for n := range t.keyStart {
			if column.source == t.keyStart[n].source {
				t.keyStart[n].source = ""
			}
		}
		if column.Name == described.Measure {
			t.measure = i
			if column.kind.measurePlaces() < 0 {
				matcher.wrong = append(matcher.wrong, message.WrongMeasure(column.Name, column.Type))
			}
		}
	}
	if described.Measure != "" && t.measure < 0 && len(t.Columns) > 0 {
		matcher.wrong = append(matcher.wrong, message.NoColumn(described.Measure, columnNames(described)))
	}
	return matcher.wrong
}

func namesOf(attributes []catalogueColumn) []string {
	names := make([]string, len(attributes))
	for i, a := range attributes {
		names[i] = a.Name
	}
	return names
}

func columnNames(described replay.Table) []string {
	names := make([]string, len(described.Columns))
	for i, c := range described.Columns {
		names[i] = c.Name
	}
	return names
}
