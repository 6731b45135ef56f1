package state

import (
	"slices"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
)

// fitting matches described columns with those of a table, and collects the mismatches.
type fitting struct {
	attributes []attribute
	used       []string
	wrong      []message.Message
}

// find returns a column, which must have one of some types.
func (f *fitting) find(name string, known []string) (c column, found bool) {
	i := slices.IndexFunc(f.attributes, func(a attribute) bool { return a.Name == name })
	switch {
	case i < 0:
		f.wrong = append(f.wrong, message.NoColumn(name, namesOf(f.attributes)))
		return c, false
	case slices.Contains(f.used, name):
		f.wrong = append(f.wrong, message.ColumnTwice(name))
		return c, false
	}
	f.used = append(f.used, name)
	a := f.attributes[i]
	if a.Generated {
		f.wrong = append(f.wrong, message.GeneratedColumn(name))
	}
	k, ok := kindOf(a)
	if !ok || !slices.Contains(known, k.name) {
		f.wrong = append(f.wrong, message.WrongType(a.Name, a.Type, known))
	}
	return column{attribute: a, kind: k}, true
}

// oneOrSeveral returns the columns of a key, which a description names in one of two fields.
func oneOrSeveral(one string, several []string) []string {
	if len(several) > 0 {
		return several
	}
	return []string{one}
}

// findKey gives a table the columns of its key, each of one of some types. It reports whether all are there.
func (f *fitting) findKey(t *Table, names []string, kindsAt func(place int) []string) (found bool) {
	columns, found := make([]column, len(names)), true
	for place, name := range names {
		c, exists := f.find(name, kindsAt(place))
		c.source = sourceOf(replay.Column{Name: name})
		columns[place], found = c, found && exists
	}
	last := len(columns) - 1
	t.keyStart, t.Key = columns[:last], columns[last]
	return found
}

// values gives a table its value columns, and those that are left to the team. lists is the number of its other values.
func (f *fitting) values(t *Table, described []replay.Column, lists int) {
	for _, d := range described {
		if c, ok := f.find(d.Name, kinds); ok {
			c.source = sourceOf(d)
			if d.Rounds && !c.kind.setRounding() {
				f.wrong = append(f.wrong, message.WrongType(c.Name, c.Type, numberKinds))
			}
			t.Columns = append(t.Columns, c)
		}
	}
	if n := len(described); n == 0 || n+lists > mostColumns {
		f.wrong = append(f.wrong, message.ColumnCount(n, mostColumns-lists))
	}
	for _, a := range f.attributes {
		switch used := slices.Contains(f.used, a.Name); {
		case !used && !a.Derived:
			t.unmapped = append(t.unmapped, a)
		case used && a.Lacks != "":
			t.lacks = append(t.lacks, message.NoRight(a.Lacks, a.Name))
		}
	}
}

// fit matches the described columns with the table's, and returns the mismatches.
func (t *Table) fit(described replay.Table, attributes []attribute) []message.Message {
	f := fitting{attributes: attributes}
	hasKey := f.findKey(t, oneOrSeveral(described.Key, described.KeyColumns), func(int) []string { return keyKinds })
	if c, ok := f.find(described.Version, []string{"bigint", "integer", "smallint"}); ok {
		t.Version = c
		if !c.NotNull {
			f.wrong = append(f.wrong, message.VersionNull(c.Name, t.Name, c.Quoted))
		}
	}
	if described.Touched != "" {
		c, _ := f.find(described.Touched, []string{zoned, zoneless})
		t.Touched = c.Quoted
		t.isTouchedInUTC = c.kind.name == zoneless
	}
	f.values(t, described.Columns, len(described.Children))
	if described.Deleted != "" {
		f.findMark(t, described.Deleted)
	}
	if hasKey {
		f.wrong = append(f.wrong, t.checkUnique()...)
	}
	for i, c := range t.Columns {
		if c.source == t.Key.source { // a value, although it has the key's name
			t.Key.source = ""
		}
		for n := range t.keyStart {
			if c.source == t.keyStart[n].source {
				t.keyStart[n].source = ""
			}
		}
		if c.Name == described.Measure {
			t.measure = i
			if c.kind.places() < 0 {
				f.wrong = append(f.wrong, message.WrongMeasure(c.Name, c.Type))
			}
		}
	}
	if described.Measure != "" && t.measure < 0 && len(t.Columns) > 0 {
		f.wrong = append(f.wrong, message.NoColumn(described.Measure, columnNames(described)))
	}
	return f.wrong
}

func namesOf(attributes []attribute) []string {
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
