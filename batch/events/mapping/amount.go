package mapping

import (
	"cmp"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/base/value"
)

const symbol = `[A-Z]{3}|R\$|US\$|[$€£¥]`

var (
	// A sign, a currency before or behind, and digits with whatever groups them.
	written      = lazy.Regexp(`^([-+]?) *(` + symbol + `)? *(-?)(\d(?:[\d.,' ]*\d)?) *(` + symbol + `)?$`)
	spaced       = lazy.Regexp(`^[1-9]\d{0,2}([ ']\d{3})+([.,]\d+)?$`)
	bareFraction = lazy.Regexp(`^[.,]\d+[^.,]*$`)
	// 1,599 alone may have a decimal comma.
	grouped = lazy.Regexp(`^[1-9]\d{0,2}((,\d{3})+\.\d+|(,\d{3}){2,})$`)

	typography = strings.NewReplacer("\u00a0", " ", "\u202f", " ", "\u2009", " ", "−", "-", "’", "'")
	ungrouped  = strings.NewReplacer(" ", "", "'", "")

	// currencies that a symbol may stand for.
	currencies = map[string]string{
		"R$": "BRL", "US$": "USD", "€": "EUR", "£": "GBP", "¥": "JPY CNY",
		"$": "USD CAD AUD NZD SGD HKD TWD MXN ARS CLP COP UYU",
	}
)

// amount reads a number as people and spreadsheets write it, and returns it with a decimal point, and its currency's
// symbol or code. Which sign is the decimal one is never guessed.
func amount(cell string, decimalComma bool) (number, unit string, wrong *value.Fault) {
	sign, number := "", cell
	if at := strings.IndexAny(cell, "0123456789.,"); at >= 0 && bareFraction().MatchString(cell[at:]) {
		number = cell[:at] + "0" + cell[at:]
	}
	if strings.Trim(cell, "0123456789.,") != "" {
		number = strings.TrimSpace(typography.Replace(number))
		if strings.HasPrefix(number, "(") && strings.HasSuffix(number, ")") { // as accountants write a debit
			number = "-" + number[1:len(number)-1]
		}
		m := written().FindStringSubmatch(number)
		if m == nil || m[1] != "" && m[3] != "" || m[2] != "" && m[5] != "" {
			return "", "", value.Faultf(value.CodeNumber, "%q is not a number", "%q não é um número", value.Excerpt(cell))
		}
		sign, number, unit = strings.TrimPrefix(m[1], "+")+m[3], m[4], m[2]+m[5]
		if spaced().MatchString(number) {
			number = ungrouped.Replace(number)
		}
	}
	switch {
	case decimalComma && strings.ContainsAny(number, ".,"):
		if number, wrong = value.DecimalComma(number); wrong != nil {
			return "", "", wrong
		}
	case !strings.Contains(number, ","):
	case grouped().MatchString(number):
		number = strings.ReplaceAll(number, ",", "")
	default:
		return "", "", value.Faultf(value.CodeNumber,
			"%q has a comma; if that is the decimal sign, say decimal_comma = true in the mapping, else remove it",
			"%q tem vírgula; se ela é o separador decimal, use decimal_comma = true no mapeamento, senão remova-a",
			value.Excerpt(cell))
	}
	number, wrong = value.Decimal(sign + number)
	return number, unit, wrong
}

// inCurrency refuses an amount that names another currency than its field, which may have none.
func inCurrency(cell, unit, currency string) *value.Fault {
	switch {
	case unit == "":
	case currency == "":
		return value.Faultf(value.CodeNumber, `%q is money; read it with as = "cents" and its currency`,
			`%q é dinheiro; leia-o com as = "cents" e a moeda (currency)`, value.Excerpt(cell))
	case !strings.Contains(cmp.Or(currencies[unit], unit), strings.ToUpper(currency)):
		return value.Faultf(value.CodeNumber, "%q is not in %s", "%q não está em %s", value.Excerpt(cell), value.Excerpt(currency))
	}
	return nil
}
