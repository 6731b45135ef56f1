package state

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"sync/atomic"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/base/db"
)

// columnType is the type of a column: the JSON values that it accepts, and how SQL reads them. For a domain it is the
// type beneath, so that only a write meets the domain's checks.
type columnType struct {
	// name is the type's name without its modifier.
	name string
	// whole is the type in which values are compared, with its modifier.
	whole string
	// size and digits are the modifiers, as in numeric(size, digits), character varying(size) and timestamp(size). A
	// size of -1 stands for any.
	size, digits int
	// element is nil unless the type is an array.
	element *columnType
	// rounds says that the column takes a number with more digits, and rounds it as the database would.
	rounds bool
	enum   uint32
	// labels is nil unless the type is an enum.
	labels *atomic.Pointer[[]string]
}

const (
	zonedTimestamp    = "timestamp with time zone"
	zonelessTimestamp = "timestamp without time zone"
	timeOfDay         = "time without time zone"
)

// These are the types that a column may have.
var (
	wholeKinds  = []string{"smallint", "integer", "bigint"}
	textKinds   = []string{"text", "character varying"}
	numberKinds = slices.Concat(wholeKinds, []string{"numeric", "real", "double precision"})
	keyKinds    = slices.Concat(textKinds, wholeKinds, []string{"uuid"})
	valueKinds  = slices.Concat(wholeKinds, []string{"numeric"}, textKinds, []string{
		"character", "citext", "boolean", "uuid", "real", "double precision", "date", timeOfDay, zonelessTimestamp,
		zonedTimestamp, "jsonb",
		"json", "enum", "array",
	})

	typeWithModifier = lazy.Regexp(`^([a-z ]+?)(?:\((\d+)(?:,(\d+))?\)([a-z ]*))?$`)

	// comparedAs has the types whose own equality is missing, or overlooks a difference.
	comparedAs = map[string]string{"json": "jsonb", "citext": "text", "character": "text"}
)

// kindOf returns the type of a column, and reports whether a state can have it.
func kindOf(attribute catalogueColumn) (columnType, bool) {
	kind := columnType{whole: attribute.Base, size: -1}
	if parts := typeWithModifier().FindStringSubmatch(attribute.Base); attribute.Enum != 0 {
		kind.name = "enum"
		kind.enum = attribute.Enum
		kind.labels = new(atomic.Pointer[[]string])
	} else if parts != nil {
		kind.name = parts[1] + parts[4]
		if parts[2] != "" {
			// The pattern has matched only digits, and a missing modifier gives 0.
			kind.size, _ = strconv.Atoi(parts[2])
			kind.digits, _ = strconv.Atoi(parts[3])
		}
		if other, differs := comparedAs[kind.name]; differs {
			kind.whole = other
		}
	}
	known := slices.Contains(valueKinds, kind.name)
	if attribute.Arrays > 0 {
		return columnType{name: "array", whole: kind.whole + "[]", element: &kind}, known && attribute.Arrays == 1
	}
	return kind, known
}

const labelsSQL = `select array(select enumlabel::text from pg_enum where enumtypid = $1 order by enumsortorder)`

// ReadLabels reads the labels of the table's enums again, since a deploy may add one while a process runs.
func (t *Table) ReadLabels(ctx context.Context, q db.Querier) error {
	for _, column := range t.Columns {
		kind := column.kind.scalarType()
		switch {
		case column.child != nil:
			if err := column.child.ReadLabels(ctx, q); err != nil {
				return err
			}
		case kind.labels != nil:
			var labels []string
			if err := q.QueryRow(ctx, labelsSQL, kind.enum).Scan(&labels); err != nil {
				return fmt.Errorf("labels of %s: %w", kind.whole, err)
			}
			kind.labels.Store(&labels)
		}
	}
	return nil
}

// scalarType returns the kind of an array's elements, and any other kind as it is.
func (k columnType) scalarType() columnType {
	if k.element != nil {
		return *k.element
	}
	return k
}

// setRounding lets a kind of numbers round, and reports whether it is one.
func (k *columnType) setRounding() bool {
	if k.element != nil {
		element := *k.element
		k.element = &element
		return element.setRounding()
	}
	k.rounds = slices.Contains(numberKinds, k.name)
	return k.rounds
}

// roundNumber rounds a number to the places of the type if the column is set to: halves away from zero, as PostgreSQL
// does.
func (k columnType) roundNumber(number string) string {
	hasAnyScale := k.name == "numeric" && k.size < 0
	if !k.rounds || hasAnyScale {
		return number
	}
	exact, ok := parseDecimal(number)
	if !ok {
		return number
	}
	return exact.FloatString(k.digits)
}

// measurePlaces returns the decimal places of a measure of this type; -1 if it cannot be one, because its sums must be
// exact in 64 bits.
func (k columnType) measurePlaces() int {
	switch {
	case k.name == "smallint" || k.name == "integer" || k.name == "bigint":
		return 0
	case k.name == "numeric" && k.size > 0 && k.size <= 18:
		return k.digits
	}
	return -1
}

// inSmallestUnit returns a value in the smallest unit of its type.
func (k columnType) inSmallestUnit(value string) string {
	if k.name != "numeric" {
		return value
	}
	return "(" + value + " * 1e" + strconv.Itoa(k.digits) + ")::bigint"
}

// fromJSON reads a value in SQL from a JSON array, or from an object if member is quoted.
func (k columnType) fromJSON(json, member string) string {
	switch {
	case k.element != nil:
		return "(select o.v from jsonb_to_record(jsonb_build_object('v', " + json + " -> " + member + ")) o(v " +
			k.whole + "))"
	case k.whole == "jsonb":
		return "nullif(" + json + " -> " + member + ", 'null')"
	case k.whole == "text":
		return json + " ->> " + member
	}
	return "(" + json + " ->> " + member + ")::" + k.whole
}
