package state

import (
	"fmt"
	"strconv"
	"strings"

	"reprise.dev/reprise/batch/internal/teamcode/teamsql"
)

// Typed returns the values of a projected row, converted from their transport form.
func (t *Table) Typed() string {
	if t.Integer() {
		return "v1"
	}
	return t.list(func(i int, c column) string {
		return fmt.Sprintf("%s as v%d", c.cast("j.valores", strconv.Itoa(i)), i+1)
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
	return t.list(func(_ int, c column) string { return c.read(row) })
}

// Values returns the values of a projected row.
func (t *Table) Values(row string) string {
	return t.list(func(i int, _ column) string { return fmt.Sprintf("%s.v%d", row, i+1) })
}

// Own is [Table.Values] for the columns of [Table.Names].
func (t *Table) Own(row string) string {
	return t.own(func(i int, _ column) string { return fmt.Sprintf("%s.v%d", row, i+1) })
}

// Names returns the value columns.
func (t *Table) Names() string { return t.own(func(_ int, c column) string { return c.Quoted }) }

// Set returns the assignments of an upsert.
func (t *Table) Set() string {
	return t.own(func(_ int, c column) string { return c.Quoted + " = excluded." + c.Quoted })
}

// Restore returns the assignments from a projected row.
func (t *Table) Restore(row string) string {
	return t.own(func(i int, c column) string { return fmt.Sprintf("%s = %s.v%d", c.Quoted, row, i+1) })
}

// Is and IsNot compare rows, also with null values.
func (t *Table) Is() string {
	if t.nullable() {
		return "is not distinct from"
	}
	return "="
}

func (t *Table) IsNot() string {
	if t.nullable() {
		return "is distinct from"
	}
	return "<>"
}

func (t *Table) nullable() bool {
	for _, c := range t.Columns {
		if !c.holdsNoNull() {
			return true
		}
	}
	return false
}

// MeasureStored and MeasureOf return the measure of a row in its smallest unit; null for a missing row.
func (t *Table) MeasureStored(row string) string {
	if t.measure < 0 {
		return fmt.Sprintf("case when %s.%s is not null then 0 end", row, t.Version)
	}
	return t.Columns[t.measure].kind.units(row + "." + t.Columns[t.measure].Quoted)
}

func (t *Table) MeasureOf(row string) string {
	if t.measure < 0 {
		return "0"
	}
	m := t.Columns[t.measure]
	units := m.kind.units(fmt.Sprintf("%s.v%d", row, t.measure+1))
	if m.NotNull {
		return units
	}
	return "coalesce(" + units + ", 0)"
}

// ImageStored and ImageOf return all values of a row as an object; null for a missing row.
func (t *Table) ImageStored(row string) string {
	return fmt.Sprintf("case when %s.%s is not null then %s end", row, t.Version, t.image(row))
}

func (t *Table) image(row string) string {
	return "jsonb_build_object(" + t.list(func(_ int, c column) string { return c.member(c.read(row)) }) + ")"
}

func (t *Table) ImageOf(row string) string {
	object := t.list(func(i int, c column) string { return c.member(fmt.Sprintf("%s.v%d", row, i+1)) })
	return "jsonb_build_object(" + object + ")"
}

// member returns the two arguments of jsonb_build_object for a value of the column. The JSON of an instant and of a
// float depends on settings, and a write runs under those of the role.
func (c column) member(value string) string {
	if name := c.kind.scalar().name; name == zoned || name == "real" || name == "double precision" {
		value = teamsql.OwnJSON + "(" + value + ")"
	}
	return literal(c.Name) + ", " + value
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
	return t.own(func(i int, c column) string {
		return fmt.Sprintf("%s as v%d", c.cast(image, literal(c.Name)), i+1)
	})
}

func literal(text string) string { return "'" + strings.ReplaceAll(text, "'", "''") + "'" }
