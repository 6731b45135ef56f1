package record

import (
	"slices"
	"strings"

	"github.com/tidwall/gjson"
)

// List is a value of a state that holds the rows of a child table.
type List struct {
	Name string
	Key  []string // as in [replay.Child]
}

// changes compares two lists row by row. A row is called as in lines[A-17], and its value lines[A-17].quantity.
func (l List) changes(c Change) (changes []Change) {
	before := gjson.Parse(c.Before).Array()
	var added []gjson.Result
	for _, row := range gjson.Parse(c.After).Array() {
		if i := slices.IndexFunc(before, func(old gjson.Result) bool { return old.Raw == row.Raw }); i >= 0 {
			before = slices.Delete(before, i, i+1)
		} else {
			added = append(added, row)
		}
	}
	for _, row := range added {
		name := l.nameOf(row)
		i := slices.IndexFunc(before, func(old gjson.Result) bool { return l.nameOf(old) == name })
		if i < 0 || len(l.Key) == 0 {
			changes = append(changes, Change{Column: name, After: row.Raw})
			continue
		}
		old := before[i].Map()
		row.ForEach(func(column, now gjson.Result) bool {
			if was := old[column.Str].Raw; was != now.Raw {
				changes = append(changes, Change{name + "." + column.Str, was, now.Raw})
			}
			return true
		})
		before = slices.Delete(before, i, i+1)
	}
	for _, row := range before {
		changes = append(changes, Change{Column: l.nameOf(row), Before: row.Raw})
	}
	return changes
}

func (l List) nameOf(row gjson.Result) string {
	key := make([]string, len(l.Key))
	for i, column := range l.Key {
		key[i] = row.Get(gjson.Escape(column)).String()
	}
	return l.Name + "[" + strings.Join(key, ", ") + "]"
}
