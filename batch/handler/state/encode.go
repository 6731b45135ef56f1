package state

import (
	"math"
	"math/big"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"reprise.dev/reprise/schema/lazy"

	"github.com/tidwall/gjson"
)

// encodeValue returns a value for a JSON array, if the column can hold it unchanged.
func (k columnType) encodeValue(value gjson.Result) (text string, ok bool) {
	switch k.name {
	case "boolean":
		return value.Raw, value.IsBool()
	case "jsonb", "json":
		return value.Raw, fitsJSONB(value)
	case "smallint", "integer", "bigint":
		return k.encodeInteger(k.roundNumber(numberOf(value)))
	case "numeric":
		return k.encodeNumeric(k.roundNumber(numberOf(value)))
	case "real":
		return k.encodeFloat(numberOf(value), 32)
	case "double precision":
		return k.encodeFloat(numberOf(value), 64)
	case "array":
		return k.encodeArray(value)
	}
	if value.Type != gjson.String {
		return "", false
	}
	content := value.Str
	switch k.name {
	case "uuid":
		content = strings.ToLower(content)
		ok = canonicalUUID().MatchString(content)
	case "enum":
		ok = slices.Contains(*k.labels.Load(), content)
	case "date":
		day, err := time.Parse(time.DateOnly, content)
		ok = err == nil && day.Year() > 0
	case zonedTimestamp, zonelessTimestamp, timeOfDay:
		content, ok = k.encodeTime(content)
	case "character":
		// The database pads such a column with spaces, and ignores them in comparisons.
		content = strings.TrimRight(content, " ")
		fallthrough
	default:
		ok = !strings.Contains(content, "\x00") && (k.size < 0 || utf8.RuneCountInString(content) <= k.size)
	}
	return string(gjson.AppendJSONString(nil, content)), ok
}

const localTime = "2006-01-02T15:04:05.999999"

// timeLayouts has the forms of each kind of time; the first is the stored one.
var timeLayouts = map[string][]string{
	zonedTimestamp:    {time.RFC3339Nano},
	zonelessTimestamp: {localTime, time.DateTime, time.RFC3339Nano},
	timeOfDay:         {"15:04:05.999999", "15:04"},
}

// encodeTime rounds as the column does. A time with an offset becomes one in UTC.
func (k columnType) encodeTime(given string) (text string, ok bool) {
	step := time.Microsecond
	for places := 6; k.size >= 0 && places > k.size; places-- {
		step *= 10
	}
	for _, layout := range timeLayouts[k.name] {
		if at, err := time.Parse(layout, given); err == nil {
			at = at.UTC().Round(step)
			if k.name == timeOfDay {
				// A time that was rounded past midnight does not fit.
				return at.Format(timeLayouts[timeOfDay][0]), at.Day() == 1
			}
			return at.Format(timeLayouts[k.name][0]), at.Year() > 0 && at.Year() < 10_000
		}
	}
	return "", false
}

// encodeFloat accepts the numbers that a column of so many bits gives back. Rounding makes no number 0, which
// PostgreSQL refuses too.
func (k columnType) encodeFloat(given string, bits int) (text string, ok bool) {
	exact, ok := parseDecimal(given)
	parsed, err := strconv.ParseFloat(given, bits)
	if !ok || err != nil {
		return "", false
	}
	text = formatAsDatabase(parsed, bits)
	if k.rounds && parsed != 0 {
		return text, true
	}
	stored, ok := parseDecimal(text)
	return text, ok && stored.Cmp(exact) == 0
}

// formatAsDatabase writes a float as PostgreSQL does. Go's shortest text may lie exactly between two floats, as
// 70000500 does for a real. PostgreSQL never writes such a text, and takes more digits.
func formatAsDatabase(number float64, bits int) string {
	text := strconv.FormatFloat(number, 'g', -1, bits)
	// Below this, a number between two floats has more digits than any shortest text.
	const firstWithGaps = 1 << 24
	if math.Abs(number) < firstWithGaps {
		return text
	}
	mantissa, _, _ := strings.Cut(strconv.FormatFloat(math.Abs(number), 'e', -1, bits), "e")
	for digits := len(strings.Replace(mantissa, ".", "", 1)) + 1; isBetweenFloats(text, number, bits); digits++ {
		text = strconv.FormatFloat(number, 'g', digits, bits)
	}
	return text
}

// isBetweenFloats reports whether a text is as near to a neighbour of a float as to that float.
func isBetweenFloats(text string, number float64, bits int) bool {
	written, _ := new(big.Rat).SetString(text)
	mirrored := new(big.Rat).Sub(written.Add(written, written), new(big.Rat).SetFloat64(number))
	neighbour, isFloat := mirrored.Float64()
	if bits == 32 {
		isFloat = isFloat && float64(float32(neighbour)) == neighbour
	}
	return isFloat && neighbour != number
}

// encodeArray accepts a list of one dimension whose elements all fit.
func (k columnType) encodeArray(value gjson.Result) (text string, ok bool) {
	if !value.IsArray() {
		return "", false
	}
	var elements []string
	for _, element := range value.Array() {
		one := "null"
		fits := true
		if element.Type != gjson.Null {
			one, fits = k.element.encodeValue(element)
		}
		if !fits || element.IsArray() {
			return "", false
		}
		elements = append(elements, one)
	}
	return "[" + strings.Join(elements, ",") + "]", true
}

var (
	canonicalUUID = lazy.Regexp(`^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$`)
	jsonNumber    = lazy.Regexp(`^-?(0|[1-9][0-9]*)(\.[0-9]+)?([eE][+-]?[0-9]{1,3})?$`)
)

// numberOf returns a number, or a text that holds one: programs without exact decimals write "12.30".
func numberOf(value gjson.Result) string {
	if value.Type == gjson.String {
		return value.Str
	}
	return value.Raw
}

var bitsOf = map[string]int{"smallint": 16, "integer": 32, "bigint": 64}

// encodeInteger accepts whole numbers in the range of the type, without exponent or decimal places.
func (k columnType) encodeInteger(given string) (text string, ok bool) {
	bits := bitsOf[k.name]
	if n, err := strconv.ParseInt(given, 10, bits); err == nil {
		text = strconv.FormatInt(n, 10)
		return text, text == given || jsonNumber().MatchString(given)
	}
	exact, ok := parseDecimal(given)
	if !ok || !exact.IsInt() {
		return "", false
	}
	n, err := strconv.ParseInt(exact.Num().String(), 10, bits)
	return strconv.FormatInt(n, 10), err == nil
}

// encodeNumeric accepts numbers that the column need not round.
func (k columnType) encodeNumeric(given string) (text string, ok bool) {
	exact, ok := parseDecimal(given)
	if !ok || k.size < 0 {
		return given, ok
	}
	units := new(big.Rat).Mul(exact, new(big.Rat).SetInt(powerOfTen(k.digits)))
	return exact.FloatString(k.digits), units.IsInt() && units.Num().CmpAbs(powerOfTen(k.size)) < 0
}

// parseDecimal reads a number exactly, because a float would lose digits of an amount.
func parseDecimal(s string) (*big.Rat, bool) {
	if !jsonNumber().MatchString(s) {
		return nil, false
	}
	return new(big.Rat).SetString(s)
}

func powerOfTen(n int) *big.Int { return new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(n)), nil) }

// fitsJSONB reports whether jsonb can hold a value: it has neither NUL nor unlimited numbers.
func fitsJSONB(document gjson.Result) bool {
	switch document.Type {
	case gjson.String:
		return !strings.Contains(document.Str, "\x00")
	case gjson.Number:
		return jsonNumber().MatchString(document.Raw)
	}
	ok := true
	document.ForEach(func(key, value gjson.Result) bool {
		isKeyword := value.Type == gjson.True || value.Type == gjson.False || value.Type == gjson.Null
		ok = !strings.Contains(key.Str, "\x00") && (isKeyword || fitsJSONB(value))
		return ok
	})
	return ok
}
