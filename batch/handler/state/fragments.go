package state

import (
	"fmt"
	"strconv"
	"strings"

	"reprise.dev/reprise/batch/teamcode/teamsql"
)

// Typed returns the values of a projected row, converted from their transport form.
func (t *Table) Typed() string { return t.typedFrom("j") }

// typedFrom is [Table.Typed] for a row of any alias, which has the values as a JSON array in its column "valores".
func (t *Table) typedFrom(row string) string {
	if t.Integer() {
		return "v1"
	}
	return t.joinValues(func(i int, c stateColumn) string {
		return fmt.Sprintf("%s as v%d", c.fromJSON(row+".valores", strconv.Itoa(i)), i+1)
	})
}

// EventKey returns the column with the event's key in a projected row, which has two keys only where they differ.
func (t *Table) EventKey() string {
	if t.Prefix() == "" {
		return "chave::text"
	}
	return "pedido"
}

// Stored returns the values of a row of the table.
func (t *Table) Stored(row string) string {
	return t.joinValues(func(_ int, c stateColumn) string { return c.storedValue(row) })
}

// Values returns the values of a projected row.
func (t *Table) Values(row string) string {
	return t.joinValues(func(i int, _ stateColumn) string { return fmt.Sprintf("%s.v%d", row, i+1) })
}

// Own is [Table.Values] for the columns of [Table.Names].
func (t *Table) Own(row string) string {
	return t.joinOwnValues(func(i int, _ stateColumn) string { return fmt.Sprintf("%s.v%d", row, i+1) })
}

// Names returns the value columns.
func (t *Table) Names() string {
	return t.joinOwnValues(func(_ int, c stateColumn) string { return c.Quoted })
}

// Set returns the assignments of an upsert.
func (t *Table) Set() string {
	return t.joinOwnValues(func(_ int, c stateColumn) string { return c.Quoted + " = excluded." + c.Quoted })
}

// Restore returns the assignments from a projected row.
func (t *Table) Restore(row string) string {
	return t.joinOwnValues(func(i int, c stateColumn) string { return fmt.Sprintf("%s = %s.v%d", c.Quoted, row, i+1) })
}

// Is returns the operator that tests two rows for equality, also if they have null values.
func (t *Table) Is() string {
	if t.mayHoldNull() {
		return "is not distinct from"
	}
	return "="
}

// IsNot returns the opposite of [Table.Is].
func (t *Table) IsNot() string {
	if t.mayHoldNull() {
		return "is distinct from"
	}
	return "<>"
}

// mayHoldNull reports whether any value of a stored row may be null.
func (t *Table) mayHoldNull() bool {
	for _, c := range t.Columns {
		if !c.holdsNoNull() {
			return true
		}
	}
	return false
}

// MeasureStored returns the measure of a stored row in its smallest unit. It is null for a missing row.
func (t *Table) MeasureStored(row string) string {
	if t.measure < 0 {
		return fmt.Sprintf("case when %s.%s is not null then 0 end", row, t.Version)
	}
	return t.Columns[t.measure].kind.inSmallestUnit(row + "." + t.Columns[t.measure].Quoted)
}

// MeasureOf is [Table.MeasureStored] for a projected row.
func (t *Table) MeasureOf(row string) string {
	if t.measure < 0 {
		return "0"
	}
	m := t.Columns[t.measure]
	units := m.kind.inSmallestUnit(fmt.Sprintf("%s.v%d", row, t.measure+1))
	if m.NotNull {
		return units
	}
	return "coalesce(" + units + ", 0)"
}

// ImageStored returns all values of a stored row as one JSON object, the row's image. It is null for a missing row.
func (t *Table) ImageStored(row string) string {
	return fmt.Sprintf("case when %s.%s is not null then %s end", row, t.Version, t.imageOfRow(row))
}

func (t *Table) imageOfRow(row string) string {
	return "jsonb_build_object(" + t.joinValues(func(_ int,
		c stateColumn,
	) string {
		return c.objectMember(c.storedValue(row))
	}) + ")"
}

// ImageOf is [Table.ImageStored] for a projected row.
func (t *Table) ImageOf(row string) string {
	object := t.joinValues(func(i int, c stateColumn) string { return c.objectMember(fmt.Sprintf("%s.v%d", row, i+1)) })
	return "jsonb_build_object(" + object + ")"
}

// objectMember returns the two arguments of jsonb_build_object for a value of the column. The JSON of an instant and of
// a float depends on settings, and a write runs under those of the role.
func (c stateColumn) objectMember(value string) string {
	if name := c.kind.scalarType().name; name == zonedTimestamp || name == "real" || name == "double precision" {
		value = teamsql.OwnJSON + "(" + value + ")"
	}
	return quoteLiteral(c.Name) + ", " + value
}

// touchedNow returns the value of the column Touched. One without a zone gets the time in UTC, whatever the role's is.
func (t *Table) touchedNow() string {
	if t.isTouchedInUTC {
		return "(now() at time zone 'UTC')"
	}
	return "now()"
}

// FromImage returns the values of an image, in the form of a projected row.
func (t *Table) FromImage(image string) string {
	return t.joinOwnValues(func(i int, c stateColumn) string {
		return fmt.Sprintf("%s as v%d", c.fromJSON(image, quoteLiteral(c.Name)), i+1)
	})
}

func quoteLiteral(text string) string { return "'" + strings.ReplaceAll(text, "'", "''") + "'" }
