// Package cell compares the cells of a provider's log with the members of an effect's content. A table has only texts,
// so the member's type says how a cell is read.
package cell

import (
	"cmp"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"github.com/cespare/xxhash/v2"

	"reprise.dev/reprise/batch/base/money"

	"github.com/tidwall/gjson"
	"golang.org/x/text/unicode/norm"

	"reprise.dev/reprise/batch/base/heading"
)

var decimal = lazy.Regexp(`^-?(0|[1-9]\d*)(\.\d+)?$`)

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

// Of returns the cell with a text.
func Of(text string) gjson.Result { return gjson.Result{Type: gjson.String, Str: text} }

// number returns the shortest spelling of a decimal number; "" for any other text.
func number(text string) string {
	switch {
	case !decimal().MatchString(text):
		return ""
	case strings.Contains(text, "."):
		return strings.TrimSuffix(strings.TrimRight(text, "0"), ".")
	}
	return text
}

// Loose spells a value without what providers and spreadsheets change in a whole column: the case of an address, the
// channel and the plus sign of a phone number, and leading zeros.
func Loose(text string) string {
	if channel, number, hasChannel := strings.Cut(text, ":+"); hasChannel && !strings.Contains(channel, " ") {
		text = "+" + number
	}
	if strings.Contains(text, ".") {
		text = cmp.Or(number(text), text)
	}
	text = standardSpelling(text)
	if digits := strings.TrimPrefix(text, "+"); IsBareNumber(digits) {
		return cmp.Or(strings.TrimLeft(digits, "0"), "0")
	}
	if strings.Contains(text, "@") {
		return strings.ToLower(text)
	}
	return text
}

// IsBareNumber reports whether a text has digits, and nothing else.
func IsBareNumber(text string) bool {
	return text != "" && !strings.ContainsFunc(text, func(letter rune) bool { return letter < '0' || letter > '9' })
}

// IsShortNumber reports whether a value would meet others by chance far more often than an id does.
func IsShortNumber(text string) bool { return len(text) < shortestPhone && IsBareNumber(text) }

// Equal reports whether a cell is provably a member. An empty cell is none, because it proves nothing.
func Equal(member, cell gjson.Result) bool {
	own := Text(member)
	written := Text(cell)
	switch {
	case written == "" || own == written:
		return written != ""
	case member.Type == gjson.Number:
		return number(own) != "" && number(own) == number(written)
	case member.IsBool():
		return strings.EqualFold(own, written)
	}
	return standardSpelling(own) == standardSpelling(written)
}

// EqualInAnyCase is [Equal] without regard to the case of an address. A mail server may heed it, but hardly any does,
// and many providers write it in lower case.
func EqualInAnyCase(member, cell gjson.Result) bool {
	isAddress := strings.Contains(member.Str, "@")
	return Equal(member, cell) || (isAddress && strings.EqualFold(standardSpelling(Text(member)),
		standardSpelling(Text(cell))))
}

// SaysTheSame reports whether a cell has the letters and digits of a text. Providers change quotes, spaces and case.
func SaysTheSame(text, written string) bool {
	if text == written {
		return true
	}
	folded := heading.Fold(Loose(text))
	return folded != "" && folded == heading.Fold(Loose(written))
}

// Likeness returns a number for what remains of values without case, accents, signs and leading zeros. Equal values
// have the same likeness. So have those that a provider or a spreadsheet has respelled, which may or may not be the
// same.
func Likeness(values []gjson.Result) (likeness uint64) {
	for _, v := range values {
		likeness = likeness*oddMultiplier + xxhash.Sum64String(likenessOf(standardSpelling(Text(v))))
	}
	return likeness
}

// oddMultiplier mixes the hashes of several values.
const oddMultiplier = 1099511628211

func likenessOf(text string) string {
	if written, _ := money.Read(text); written.Decimals > 0 {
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
