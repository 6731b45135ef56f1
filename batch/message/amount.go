package message

import (
	"strings"
	"unicode"

	"reprise.dev/reprise/batch/base/money"
)

// Commands, the dashboard and reports write every amount with [WriteAmount].

// WriteAmount writes a decimal number of any size in a notation: "EUR 25.55", "-500 kWh" or "fee 2,555 EUR". The number
// may begin with a plus.
func WriteAmount(n money.Notation, number string, l Language) string {
	return placeAmount(n, number, func(digits string) string { return Decimal(digits, l) })
}

func placeAmount(n money.Notation, number string, writeDigits func(string) string) string {
	unsigned := strings.TrimLeft(number, "+-")
	sign := strings.TrimSuffix(number, unsigned)
	digits := writeDigits(n.Scaled(unsigned))
	switch {
	case n.Unit == "":
		digits = sign + digits
	case unicode.IsLower([]rune(n.Unit)[0]):
		digits = sign + digits + " " + n.Unit
	default:
		digits = sign + n.Unit + " " + digits
	}
	return strings.TrimSpace(n.Name + " " + digits + " " + n.Currency)
}

// Decimal writes a decimal number of any size with the reader's separators. Any other text stays as it is.
func Decimal(number string, l Language) string {
	if !money.IsDecimal(number) {
		return number
	}
	whole, fraction, hasFraction := strings.Cut(number, ".")
	if !hasFraction {
		return Group(whole, l)
	}
	_, point := Separators(l)
	return Group(whole, l) + point + fraction
}

// Signed puts a plus before a number above zero.
func Signed(number string) string {
	if money.IsDecimal(number) && !strings.HasPrefix(number, "-") && strings.Trim(number, "0.") != "" {
		return "+" + number
	}
	return number
}

// Amount is [WriteAmount] for a part of a message.
func Amount(n money.Notation, number string) Message {
	unsigned := strings.TrimLeft(number, "+-")
	return say(amount, Args{
		"nome": n.Name, "unidade": n.Unit, "moeda": n.Currency,
		"numero": strings.TrimSuffix(number, unsigned) + n.Scaled(unsigned),
	})
}

// writtenAmount renders an [Amount].
func (m Message) writtenAmount(r reader) (said string, isValid bool) {
	part := func(name string) string {
		text, _ := m.args[name].(string)
		return r.foreign(text)
	}
	n := money.Notation{Name: part("nome"), Unit: part("unidade"), Currency: part("moeda")}
	number := part("numero")
	if r.stored {
		return placeAmount(n, number, func(digits string) string { return digits }), number != ""
	}
	return WriteAmount(n, number, r.language), number != ""
}
