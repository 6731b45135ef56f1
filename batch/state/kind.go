package state

import (
	"context"
	"fmt"
	"math/big"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
	"unicode/utf8"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/db"
)

// kind is the type of a column: the JSON values that it accepts, and how SQL reads them. For a domain it is the type
// beneath, so that only a write meets the domain's checks.
type kind struct {
	name         string // without its modifier
	whole        string // the type in which values are compared, with its modifier
	size, digits int    // numeric(size, digits), character varying(size), timestamp(size); size -1: any
	element      *kind  // of an array
	rounds       bool   // it takes a number with more digits, as the database would
	enum         uint32
	labels       *atomic.Pointer[[]string] // of an enum
}

const (
	zoned    = "timestamp with time zone"
	zoneless = "timestamp without time zone"
	clock    = "time without time zone"
)

// The types that a column may have.
var (
	wholeKinds  = []string{"smallint", "integer", "bigint"}
	textKinds   = []string{"text", "character varying"}
	numberKinds = slices.Concat(wholeKinds, []string{"numeric", "real", "double precision"})
	keyKinds    = slices.Concat(textKinds, wholeKinds, []string{"uuid"})
	kinds       = slices.Concat(wholeKinds, []string{"numeric"}, textKinds, []string{
		"character", "citext", "boolean", "uuid", "real", "double precision", "date", clock, zoneless, zoned, "jsonb",
		"json", "enum", "array",
	})

	modified = regexp.MustCompile(`^([a-z ]+?)(?:\((\d+)(?:,(\d+))?\)([a-z ]*))?$`)

	// comparedAs has the types whose own equality is missing, or overlooks a difference.
	comparedAs = map[string]string{"json": "jsonb", "citext": "text", "character": "text"}
)

func kindOf(a attribute) (kind, bool) {
	k := kind{whole: a.Base, size: -1}
	if parts := modified.FindStringSubmatch(a.Base); a.Enum != 0 {
		k.name, k.enum, k.labels = "enum", a.Enum, new(atomic.Pointer[[]string])
	} else if parts != nil {
		k.name = parts[1] + parts[4]
		if parts[2] != "" {
			k.size, _ = strconv.Atoi(parts[2])   // digits
			k.digits, _ = strconv.Atoi(parts[3]) // digits, or none
		}
		if other, differs := comparedAs[k.name]; differs {
			k.whole = other
		}
	}
	known := slices.Contains(kinds, k.name)
	if a.Arrays > 0 {
		return kind{name: "array", whole: k.whole + "[]", element: &k}, known && a.Arrays == 1
	}
	return k, known
}

const labelsSQL = `select array(select enumlabel::text from pg_enum where enumtypid = $1 order by enumsortorder)`

// ReadLabels reads the labels of the table's enums again, since a deploy may add one while a process runs.
func (t *Table) ReadLabels(ctx context.Context, q db.Querier) error {
	for _, c := range t.Columns {
		k := c.kind.scalar()
		switch {
		case c.child != nil:
			if err := c.child.ReadLabels(ctx, q); err != nil {
				return err
			}
		case k.labels != nil:
			var labels []string
			if err := q.QueryRow(ctx, labelsSQL, k.enum).Scan(&labels); err != nil {
				return fmt.Errorf("labels of %s: %w", k.whole, err)
			}
			k.labels.Store(&labels)
		}
	}
	return nil
}

// scalar returns the kind of an array's elements, and any other kind as it is.
func (k kind) scalar() kind {
	if k.element != nil {
		return *k.element
	}
	return k
}

// setRounding lets a kind of numbers round, and reports whether it is one.
func (k *kind) setRounding() bool {
	if k.element != nil {
		element := *k.element
		k.element = &element
		return element.setRounding()
	}
	k.rounds = slices.Contains(numberKinds, k.name)
	return k.rounds
}

// round rounds a number to the places of the type if the column is set to: halves away from zero, as PostgreSQL does.
func (k kind) round(s string) string {
	hasAnyScale := k.name == "numeric" && k.size < 0
	if !k.rounds || hasAnyScale {
		return s
	}
	exact, ok := decimal(s)
	if !ok {
		return s
	}
	return exact.FloatString(k.digits)
}

// places returns the decimal places of a measure of this type; -1 if it cannot be one, because its sums must be exact
// in 64 bits.
func (k kind) places() int {
	switch {
	case k.name == "smallint" || k.name == "integer" || k.name == "bigint":
		return 0
	case k.name == "numeric" && k.size > 0 && k.size <= 18:
		return k.digits
	}
	return -1
}

// units returns a value in the smallest unit of its type.
func (k kind) units(value string) string {
	if k.name != "numeric" {
		return value
	}
	return "(" + value + " * 1e" + strconv.Itoa(k.digits) + ")::bigint"
}

// cast reads a value in SQL from a JSON array, or from an object if member is quoted.
func (k kind) cast(json, member string) string {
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

// encode returns a value for a JSON array, if the column can hold it unchanged.
func (k kind) encode(v gjson.Result) (text string, ok bool) {
	switch k.name {
	case "boolean":
		return v.Raw, v.IsBool()
	case "jsonb", "json":
		return v.Raw, storable(v)
	case "smallint", "integer", "bigint":
		return k.integer(k.round(numberOf(v)))
	case "numeric":
		return k.numeric(k.round(numberOf(v)))
	case "real":
		return k.float(numberOf(v), 32)
	case "double precision":
		return k.float(numberOf(v), 64)
	case "array":
		return k.array(v)
	}
	if v.Type != gjson.String {
		return "", false
	}
	s := v.Str
	switch k.name {
	case "uuid":
		s = strings.ToLower(s)
		ok = canonicalUUID.MatchString(s)
	case "enum":
		ok = slices.Contains(*k.labels.Load(), s)
	case "date":
		day, err := time.Parse(time.DateOnly, s)
		ok = err == nil && day.Year() > 0
	case zoned, zoneless, clock:
		s, ok = k.time(s)
	case "character":
		s = strings.TrimRight(s, " ") // its padding
		fallthrough
	default:
		ok = !strings.Contains(s, "\x00") && (k.size < 0 || utf8.RuneCountInString(s) <= k.size)
	}
	return string(gjson.AppendJSONString(nil, s)), ok
}

const localTime = "2006-01-02T15:04:05.999999"

// timeLayouts has the forms of each kind of time; the first is the stored one.
var timeLayouts = map[string][]string{
	zoned:    {time.RFC3339Nano},
	zoneless: {localTime, time.DateTime, time.RFC3339Nano},
	clock:    {"15:04:05.999999", "15:04"},
}

// time rounds as the column does. A time with an offset becomes one in UTC.
func (k kind) time(s string) (text string, ok bool) {
	step := time.Microsecond
	for places := 6; k.size >= 0 && places > k.size; places-- {
		step *= 10
	}
	for _, layout := range timeLayouts[k.name] {
		if at, err := time.Parse(layout, s); err == nil {
			at = at.UTC().Round(step)
			if k.name == clock {
				return at.Format(timeLayouts[clock][0]), at.Day() == 1 // else it was rounded past midnight
			}
			return at.Format(timeLayouts[k.name][0]), at.Year() > 0 && at.Year() < 10_000
		}
	}
	return "", false
}

// float accepts the numbers that a column of so many bits gives back. Rounding makes no number 0, which PostgreSQL
// refuses too.
func (k kind) float(s string, bits int) (text string, ok bool) {
	exact, ok := decimal(s)
	f, err := strconv.ParseFloat(s, bits)
	if !ok || err != nil {
		return "", false
	}
	text = strconv.FormatFloat(f, 'g', -1, bits)
	if k.rounds && f != 0 {
		return text, true
	}
	stored, ok := decimal(text)
	return text, ok && stored.Cmp(exact) == 0
}

func (k kind) array(v gjson.Result) (text string, ok bool) {
	if !v.IsArray() {
		return "", false
	}
	var elements []string
	for _, e := range v.Array() {
		one, fits := "null", true
		if e.Type != gjson.Null {
			one, fits = k.element.encode(e)
		}
		if !fits || e.IsArray() {
			return "", false
		}
		elements = append(elements, one)
	}
	return "[" + strings.Join(elements, ",") + "]", true
}

var (
	canonicalUUID = regexp.MustCompile(`^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$`)
	number        = regexp.MustCompile(`^-?(0|[1-9][0-9]*)(\.[0-9]+)?([eE][+-]?[0-9]{1,3})?$`)
)

// numberOf returns a number, or a text that holds one: programs without exact decimals write "12.30".
func numberOf(v gjson.Result) string {
	if v.Type == gjson.String {
		return v.Str
	}
	return v.Raw
}

var bitsOf = map[string]int{"smallint": 16, "integer": 32, "bigint": 64}

// integer accepts whole numbers in the range of the type, without exponent or decimal places.
func (k kind) integer(s string) (text string, ok bool) {
	bits := bitsOf[k.name]
	if n, err := strconv.ParseInt(s, 10, bits); err == nil {
		text = strconv.FormatInt(n, 10)
		return text, text == s || number.MatchString(s)
	}
	exact, ok := decimal(s)
	if !ok || !exact.IsInt() {
		return "", false
	}
	n, err := strconv.ParseInt(exact.Num().String(), 10, bits)
	return strconv.FormatInt(n, 10), err == nil
}

// numeric accepts numbers that the column need not round.
func (k kind) numeric(s string) (text string, ok bool) {
	exact, ok := decimal(s)
	if !ok || k.size < 0 {
		return s, ok
	}
	units := new(big.Rat).Mul(exact, new(big.Rat).SetInt(power(k.digits)))
	return exact.FloatString(k.digits), units.IsInt() && units.Num().CmpAbs(power(k.size)) < 0
}

func decimal(s string) (*big.Rat, bool) {
	if !number.MatchString(s) {
		return nil, false
	}
	return new(big.Rat).SetString(s)
}

func power(n int) *big.Int { return new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(n)), nil) }

// storable reports whether jsonb can hold a value: it has neither NUL nor unlimited numbers.
func storable(v gjson.Result) bool {
	switch v.Type {
	case gjson.String:
		return !strings.Contains(v.Str, "\x00")
	case gjson.Number:
		return number.MatchString(v.Raw)
	}
	ok := true
	v.ForEach(func(key, value gjson.Result) bool {
		ok = !strings.Contains(key.Str, "\x00") &&
			(value.Type == gjson.True || value.Type == gjson.False || value.Type == gjson.Null || storable(value))
		return ok
	})
	return ok
}
