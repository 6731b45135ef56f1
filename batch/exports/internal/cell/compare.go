// Package cell compares the cells of a provider's log with the members of an effect's content. A table has only texts,
// so the member's type says how a cell is read.
package cell

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"
	"golang.org/x/text/unicode/norm"

	"reprise.dev/reprise/batch/base/heading"
)

var (
	decimal = regexp.MustCompile(`^-?(0|[1-9]\d*)(\.\d+)?$`)
	// amount is a number with a fraction as people write it, such as $1,234.50 or 1.234,50.
	amount = regexp.MustCompile(`^\D*\d[\d., ]*[.,]\d\d?\D*$`)
)

// Member returns the member of a content at a path of keys joined by dots.
func Member(content []byte, path string) gjson.Result {
	keys := strings.Split(path, ".")
	for i, key := range keys {
		keys[i] = gjson.Escape(key)
	}
	return gjson.GetBytes(content, strings.Join(keys, "."))
}

// Text returns a value without what an export changes unseen: outer spaces, line ends and the encoding of accents.
func Text(v gjson.Result) string {
	if v.Type == gjson.Number {
		return v.Raw
	}
	return norm.NFC.String(strings.ReplaceAll(strings.TrimSpace(v.String()), "\r\n", "\n"))
}

// number returns the shortest spelling of a decimal number; "" for any other text.
func number(text string) string {
	switch {
	case !decimal.MatchString(text):
		return ""
	case strings.Contains(text, "."):
		return strings.TrimSuffix(strings.TrimRight(text, "0"), ".")
	}
	return text
}

// Standard returns one spelling for all texts and numbers that are provably the same.
func Standard(text string) string {
	if !strings.ContainsAny(text, "@+. \t\n[") { // Most cells are ids, which have no other spelling.
		return text
	}
	return cmp.Or(number(text), standardSpelling(text))
}

// Readings returns all that some cells may stand for. The cells equal some members if these readings include all
// [Values] of the members. An empty cell has none, because it proves nothing.
func Readings(cells []gjson.Result) []string {
	readings := []string{}
	for i, c := range cells {
		place, text := strconv.Itoa(i), Text(c)
		if text != "" {
			readings = append(readings, place+" text "+standardSpelling(text))
		}
		if n := number(text); n != "" {
			readings = append(readings, place+" number "+n)
		}
		if truth := strings.ToLower(text); truth == "true" || truth == "false" {
			readings = append(readings, place+" boolean "+truth)
		}
	}
	return readings
}

// Values returns the one reading of each member.
func Values(members []gjson.Result) (values []string) {
	for i, m := range members {
		switch place := strconv.Itoa(i); {
		case m.Type == gjson.Number:
			values = append(values, place+" number "+number(m.Raw))
		case m.IsBool():
			values = append(values, place+" boolean "+m.Raw)
		default:
			values = append(values, place+" text "+standardSpelling(Text(m)))
		}
	}
	return values
}

// Likeness returns what remains of values without case, accents, signs and leading zeros. Equal values have the same
// likeness. So have those that a provider or a spreadsheet has respelled, which may or may not be the same.
func Likeness(values []gjson.Result) string {
	var all strings.Builder
	for _, v := range values {
		all.WriteString(likenessOf(standardSpelling(Text(v))) + " ")
	}
	return all.String()
}

func likenessOf(text string) string {
	if strings.ContainsAny(text, ".,") && (decimal.MatchString(text) || amount.MatchString(text)) {
		return strings.TrimLeft(digits(text), "0")
	}
	return strings.TrimLeft(heading.Fold(text), "0")
}

// digits returns the letters and digits of a number, without the zeros at the end of its fraction.
func digits(text string) string {
	point := strings.LastIndexAny(text, ".,")
	if point < 0 {
		return heading.Fold(text)
	}
	return heading.Fold(text[:point]) + strings.TrimRight(heading.Fold(text[point:]), "0")
}
