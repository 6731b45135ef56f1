package message

import (
	"strings"
	"unicode"
)

// Amount is a decimal number of any size with the words beside it. Package money decides on these, and commands, the
// dashboard and reports write every amount through here.
type Amount struct {
	// Number may begin with a plus.
	Number               string
	Name, Unit, Currency string
}

// In writes an amount for a reader: "EUR 25.55", "-500 kWh" or "fee 2,555 EUR".
func (a Amount) In(l Language) string {
	return a.placed(func(digits string) string { return Decimal(digits, l) })
}

func (a Amount) placed(writeDigits func(string) string) string {
	unsigned := strings.TrimLeft(a.Number, "+-")
	sign := strings.TrimSuffix(a.Number, unsigned)
	digits := writeDigits(unsigned)
	switch {
	case a.Unit == "":
		digits = sign + digits
	case unicode.IsLower([]rune(a.Unit)[0]):
		digits = sign + digits + " " + a.Unit
	default:
		digits = sign + a.Unit + " " + digits
	}
	return strings.TrimSpace(a.Name + " " + digits + " " + a.Currency)
}

// Decimal writes a decimal number of any size with the reader's separators. Any other text stays as it is.
func Decimal(number string, l Language) string {
	whole, fraction, hasFraction := strings.Cut(number, ".")
	if strings.Trim(strings.TrimPrefix(whole, "-")+fraction, "0123456789") != "" {
		return number
	}
	if !hasFraction {
		return Group(whole, l)
	}
	_, point := Separators(l)
	return Group(whole, l) + point + fraction
}

// Message returns the amount as a part of a message.
func (a Amount) Message() Message {
	return say(amount, Args{"nome": a.Name, "unidade": a.Unit, "numero": a.Number, "moeda": a.Currency})
}

// writtenAmount renders the result of [Amount.Message].
func (m Message) writtenAmount(r reader) (said string, isValid bool) {
	part := func(name string) string {
		text, _ := m.args[name].(string)
		return r.foreign(text)
	}
	a := Amount{Number: part("numero"), Name: part("nome"), Unit: part("unidade"), Currency: part("moeda")}
	if r.stored {
		return a.placed(func(digits string) string { return digits }), a.Number != ""
	}
	return a.In(r.language), a.Number != ""
}
