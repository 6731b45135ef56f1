package value

import (
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"golang.org/x/text/currency"
)

// isoDigits has the currencies of ISO 4217 that package currency lacks, or gives the digits of everyday display for.
var isoDigits = func() map[string]int {
	digits := map[string]int{"IQD": 3, "UYW": 4}
	for code := range strings.FieldsSeq(`AFN ALL AMD COP GYD IDR IRR KPW LAK LBP MGA MMK MNT MRU MUR PKR RSD SLE SLL SOS
		SYP TZS UZS VED VES XAD XCG YER ZWG`) {
		digits[code] = 2
	}
	return digits
}()

// CurrencyDigits returns the number of decimal digits of a currency's minor unit, by ISO 4217.
func CurrencyDigits(code string) (int, *Fault) {
	if digits, listed := isoDigits[strings.ToUpper(code)]; listed {
		return digits, nil
	}
	return DisplayDigits(code)
}

// DisplayDigits returns the number of decimal digits with which amounts of a currency are usually shown.
func DisplayDigits(code string) (int, *Fault) {
	unit, err := currency.ParseISO(code)
	if err != nil {
		return 0, Faultf(CodeNumber, "currency %q is not known", "a moeda %q é desconhecida", Excerpt(code))
	}
	digits, _ := currency.Standard.Rounding(unit)
	return digits, nil
}

// MinorUnits converts 159.90 to 15990, digit by digit. It refuses more digits than the currency has, unless they are
// zeros. In 1.500 they may also be the end of a thousand.
func MinorUnits(amount string, digits int) (string, *Fault) {
	amount, f := Decimal(amount)
	if f != nil {
		return "", f
	}
	whole, fraction, _ := strings.Cut(amount, ".")
	if grouped := len(fraction) == 3 && len(strings.TrimLeft(whole, "-0")) > 0 &&
		len(strings.TrimPrefix(whole, "-")) <= 3; !grouped {
		fraction = strings.TrimRight(fraction, "0")
	}
	if len(fraction) > digits {
		return "", Faultf(CodeNumber,
			"amount %s has more digits than its currency",
			"o valor %s tem mais casas que a moeda",
			Excerpt(amount),
		)
	}
	sign := ""
	if whole, found := strings.CutPrefix(whole, "-"); found {
		sign, amount = "-", whole
	} else {
		amount = whole
	}
	units := strings.TrimLeft(amount+fraction+strings.Repeat("0", digits-len(fraction)), "0")
	if units == "" {
		return "0", nil
	}
	if _, ok := WholeNumber([]byte(units)); !ok {
		return "", Faultf(CodeNumber, "amount %s is too large", "o valor %s é grande demais", Excerpt(amount))
	}
	return sign + units, nil
}

var withComma = lazy.Regexp(`^-?([0-9]{1,3}(\.[0-9]{3})+|[0-9]+)(,[0-9]+)?$`)

// DecimalComma converts 1.599,00 to 1599.00. It refuses points that do not group thousands.
func DecimalComma(text string) (string, *Fault) {
	if !withComma().MatchString(text) {
		return "", Faultf(CodeNumber,
			"%q is not a number with a decimal comma, like 1.599,00",
			"%q não é um número com vírgula decimal, como 1.599,00",
			Excerpt(text),
		)
	}
	return strings.ReplaceAll(strings.ReplaceAll(text, ".", ""), ",", "."), nil
}

// Decimal accepts only a number with a decimal point: commas and per cent signs have different meanings in different
// places.
func Decimal(text string) (string, *Fault) {
	digits := strings.TrimPrefix(text, "-")
	whole, fraction, point := strings.Cut(digits, ".")
	if !isDigits(whole) || point && !isDigits(fraction) || len(whole) > 1 && whole[0] == '0' ||
		len(digits) > plainNumber {
		return "", Faultf(CodeNumber,
			"%q is not a decimal number like 1.15",
			"%q não é um número decimal como 1.15",
			Excerpt(text),
		)
	}
	return text, nil
}

func isDigits(text string) bool {
	return text != "" && strings.Trim(text, "0123456789") == ""
}

// ShiftPoint moves the point of a decimal number to the right.
func ShiftPoint(number string, places int) string {
	sign := ""
	if rest, found := strings.CutPrefix(number, "-"); found {
		sign, number = "-", rest
	}
	whole, fraction, _ := strings.Cut(number, ".")
	fraction += strings.Repeat("0", max(0, places-len(fraction)))
	whole, fraction = strings.TrimLeft(whole+fraction[:places], "0"), strings.TrimRight(fraction[places:], "0")
	if whole == "" {
		whole = "0"
	}
	if fraction != "" {
		whole += "." + fraction
	}
	return sign + whole
}
