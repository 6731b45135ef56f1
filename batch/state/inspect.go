package state

import (
	"context"
	"fmt"
	"slices"

	"reprise.dev/reprise/batch/db"
)

// Found is a table as the database has it, before anybody has described it.
type Found struct {
	Name    string // quoted for SQL
	Columns []FoundColumn
}

// FoundColumn says for what a column can serve.
type FoundColumn struct {
	Name, Quoted, Type string
	Kind               string // the type without modifier and domain; "" if a state cannot have it
	NotNull, Indexed   bool
	Key                bool // it can be the key of a state
	Measure            bool // its changes can be summed
	Automatic          bool // the database fills it, with another value each time
	Needed             bool // a new row cannot be without it
	Generated          bool // nobody can write it

	mark attribute
}

// Undeleted returns the conditions for rows that the column does not mark as deleted, in the words of an index; none if
// it cannot mark rows.
func (c FoundColumn) Undeleted() (conditions []string) {
	for _, test := range testsOfUndeleted(c.mark) {
		conditions = append(conditions, fmt.Sprintf(test, c.Quoted))
	}
	return conditions
}

// Inspect reads the columns of a table. Errors name the handler that is to use it.
func Inspect(ctx context.Context, q db.Querier, handler, table string) (Found, error) {
	found, attributes, err := findTable(ctx, q, handler, table)
	f := Found{Name: found.Name}
	for _, a := range attributes {
		k, known := kindOf(a)
		if !known {
			k = kind{}
		}
		f.Columns = append(f.Columns, FoundColumn{
			Name: a.Name, Quoted: a.Quoted, Type: a.Type, Kind: k.name, NotNull: a.NotNull, Indexed: a.Indexed,
			Key: a.Unique && !a.Generated && slices.Contains(keyKinds, k.name), Measure: k.places() >= 0,
			Automatic: a.Generated || a.Default && !constant.MatchString(a.Initial), Needed: a.NotNull && !a.Default,
			Generated: a.Generated, mark: a,
		})
	}
	return f, err
}
