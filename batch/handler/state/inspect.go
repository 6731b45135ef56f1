package state

import (
	"context"
	"fmt"
	"slices"

	"reprise.dev/reprise/batch/base/db"
)

// Found is a table as the database has it, before anybody has described it.
type Found struct {
	// Name is quoted for SQL.
	Name    string
	Columns []FoundColumn
}

// FoundColumn says for what a column can serve.
type FoundColumn struct {
	Name, Quoted, Type string
	// Kind is the type without modifier and domain. It is empty if a state cannot have that type.
	Kind             string
	NotNull, Indexed bool
	// Key says that the column can be the key of a state.
	Key bool
	// Measure says that its changes can be summed.
	Measure bool
	// Automatic says that the database fills it, with another value each time.
	Automatic bool
	// Needed says that a new row cannot be without it.
	Needed bool
	// Generated says that nobody can write it.
	Generated bool

	mark catalogueColumn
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
	inspected := Found{Name: found.Name}
	for _, attribute := range attributes {
		kind, known := kindOf(attribute)
		if !known {
			kind = columnType{}
		}
		hasVaryingDefault := attribute.Default && !literalDefault().MatchString(attribute.Initial)
		inspected.Columns = append(inspected.Columns, FoundColumn{
			Name: attribute.Name, Quoted: attribute.Quoted, Type: attribute.Type, Kind: kind.name,
			NotNull: attribute.NotNull, Indexed: attribute.Indexed,
			Key:       attribute.Unique && !attribute.Generated && slices.Contains(keyKinds, kind.name),
			Measure:   kind.measurePlaces() >= 0,
			Automatic: attribute.Generated || hasVaryingDefault, Needed: attribute.NotNull && !attribute.Default,
			Generated: attribute.Generated, mark: attribute,
		})
	}
	return inspected, err
}
