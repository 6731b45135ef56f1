package money

import (
	"math/big"
	"slices"
	"strings"
	"unicode"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/message"
)

// Notation says how the numbers of one column or member are shown to a person. A number looks like a price only if its
// scale is known, as in "EUR 25.55". Any other keeps its name, as in "amount 2,555 EUR", because it may count cents.
type Notation struct {
	// Name tells the number from others. It has lost a word such as "cents" if the number is shown in whole units.
	Name string
	// Unit is set if the scale is known: a currency, or the unit that the team has configured.
	Unit string
	// Currency is set in its place if the scale is not known.
	Currency string
	// Places is how far the decimal point moves to the left.
	Places int
}

// NotationOf returns the notation of a column or member. unit is the configured one, and it may be empty, as may the
// currency. numbers are those that will be shown together.
func NotationOf(name, unit, currency string, numbers ...string) Notation {
	if currency == UnknownCurrency {
		return Notation{Name: name}
	}
	if !MayBeUnitOfMoney(unit) {
		return Notation{Name: name, Unit: unit}
	}
	label, isMinor := withoutMinorUnit(name)
	hasMinorUnit := smallUnitName().MatchString(unit)
	if currency == "" && !hasMinorUnit {
		currency = unit
	}
	// Cents with a fraction may have been scaled before, so their name no longer proves anything.
	areWhole := !slices.ContainsFunc(numbers, func(number string) bool { return strings.ContainsAny(number, ".,eE") })
	countsMinorUnits := hasMinorUnit || (isMinor && areWhole)
	digits, fault := value.CurrencyDigits(currency)
	switch {
	case countsMinorUnits && fault == nil:
		return Notation{Name: label, Unit: strings.ToUpper(currency), Places: digits}
	case hasMinorUnit:
		return Notation{Name: name, Unit: strings.TrimSpace(unit + " " + currency)}
	case unit != "" && !countsMinorUnits:
		return Notation{Name: label, Unit: currency}
	}
	return Notation{Name: name, Currency: currency}
}

// Brief returns the notation for a place whose surroundings name the number. It keeps the name only beside a currency
// of unknown scale, because the number alone would pass for whole units.
func (n Notation) Brief() Notation {
	if n.Currency == "" {
		n.Name = ""
	}
	return n
}

// Amount returns a stored number as it is shown. The number may begin with a plus.
func (n Notation) Amount(number string) message.Amount {
	unsigned := strings.TrimPrefix(number, "+")
	shown := strings.TrimSuffix(number, unsigned) + n.Scaled(unsigned)
	return message.Amount{Number: shown, Name: n.Name, Unit: n.Unit, Currency: n.Currency}
}

// Signed puts a plus before a number above zero.
func Signed(number string) string {
	if IsDecimal(number) && !strings.HasPrefix(number, "-") && strings.Trim(number, "0.") != "" {
		return "+" + number
	}
	return number
}

// Scaled returns a decimal number in the unit in which it is shown, exactly. Any other text stays as it is.
func (n Notation) Scaled(number string) string { return ShiftLeft(number, n.Places) }

var decimalNumber = lazy.Regexp(`^-?[0-9]+(\.[0-9]+)?$`)

// IsDecimal reports whether a text is a number with nothing but digits, a minus and a decimal point.
func IsDecimal(text string) bool { return decimalNumber().MatchString(text) }

// ShiftLeft moves the point of a decimal number to the left. Any other text stays as it is.
func ShiftLeft(number string, places int) string {
	if places <= 0 || !IsDecimal(number) {
		return number
	}
	_, fraction, _ := strings.Cut(number, ".")
	exact, _ := new(big.Rat).SetString(number)
	divisor := new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(places)), nil)
	return exact.Quo(exact, new(big.Rat).SetInt(divisor)).FloatString(len(fraction) + places)
}

// Minus returns the difference of two decimal numbers.
func Minus(number, taken string) string {
	if positive, isNegative := strings.CutPrefix(taken, "-"); isNegative {
		return Plus(number, positive)
	}
	return Plus(number, "-"+taken)
}

var (
	// minorWords matches the words of a name that say "minor units". "minor_version" has none.
	minorWords = lazy.Regexp(`(^|_)(in_|em_)?((cents?|centavos?|pence)(_|$)|minor(_units?(_|$)|_amount$|$))`)
	// otherScale matches the names in which "cent" stands for something else.
	otherScale = lazy.Regexp(`(^|_)(per|por|milli|micro)_cent`)
)

// NamesMinorUnits reports whether a name says that its numbers count the minor units of their currency.
func NamesMinorUnits(name string) bool {
	_, isMinor := withoutMinorUnit(name)
	return isMinor
}

// withoutMinorUnit reports whether the last name of a path says that it counts minor units. If so, it returns the path
// without these words: "fee" for "feeCents", and "total" for "total.cents".
func withoutMinorUnit(path string) (label string, isMinor bool) {
	lastAt := strings.LastIndex(path, ".") + 1
	words := wordsOf(path[lastAt:])
	if !minorWords().MatchString(words) || otherScale().MatchString(words) {
		return path, false
	}
	rest := strings.Trim(minorWords().ReplaceAllString(words, "_"), "_")
	return strings.TrimSuffix(path[:lastAt]+rest, "."), true
}

// wordsOf returns the words of a name in lower case, joined by underscores.
func wordsOf(name string) string {
	var words strings.Builder
	var previous rune
	for _, letter := range name {
		if unicode.IsUpper(letter) && unicode.IsLower(previous) {
			words.WriteByte('_')
		}
		previous = letter
		if letter == '-' || letter == ' ' {
			letter = '_'
		}
		words.WriteRune(unicode.ToLower(letter))
	}
	return words.String()
}

// IsSameName ignores how the words of two names are joined, so valor_centavos is valorCentavos.
func IsSameName(a, b string) bool {
	return strings.EqualFold(strings.ReplaceAll(a, "_", ""), strings.ReplaceAll(b, "_", ""))
}
