package money

import (
	"strings"
	"unicode"

	"reprise.dev/reprise/schema/lazy"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/ledger"
)

var (
	identifierName = lazy.Regexp(`(?i:` + ledger.IdentifierName + `)|[a-z]I[dD]$`)
	currencyName   = lazy.Regexp(`(?i)^(\w+_)?(currency|curr|ccy|moeda)(_?(code|iso|id))?$`)
	// camelCaseCurrencyName matches a name such as "feeCurrency".
	camelCaseCurrencyName = lazy.Regexp(`^[a-z]\w*(Currency|Ccy)(Code|Iso|Id)?$`)
)

// NamesIdentifier reports whether a number with this name identifies something, so that its sum says nothing.
func NamesIdentifier(name string) bool { return identifierName().MatchString(name) }

// CurrencyOf returns which of some names has the currency of an amount: "fee_currency" for "fee", or else the first.
// A plain "currency" goes before the currency of another amount.
func CurrencyOf(amount string, names []string) (currency string) {
	stem := stemOf(amount)
	for _, name := range names {
		if !namesCurrency(name) {
			continue
		}
		isOfThisAmount := stemOf(name) == stem && name != stem
		if isOfThisAmount {
			return name
		}
		isFirstPlainName := namesCurrency(stemOf(name)) && !namesCurrency(stemOf(currency))
		if currency == "" || isFirstPlainName {
			currency = name
		}
	}
	return currency
}

func namesCurrency(name string) bool {
	// The patterns are slow, and most names have none of these letters.
	lowerName := strings.ToLower(name)
	mayMatch := strings.Contains(lowerName, "curr") || strings.Contains(lowerName, "ccy") ||
		strings.Contains(lowerName, "moeda")
	return mayMatch && (currencyName().MatchString(name) || camelCaseCurrencyName().MatchString(name))
}

// stemOf returns the first word of a name, such as "fee" of "fee_cents" and of "feeCents".
func stemOf(name string) string {
	endsWord := func(letter rune) bool { return letter == '_' || ('A' <= letter && letter <= 'Z') }
	if name == strings.ToUpper(name) {
		name = strings.ToLower(name)
	}
	if end := strings.IndexFunc(name[min(1, len(name)):], endsWord); end >= 0 {
		return name[:end+1]
	}
	return name
}

// CurrencyIn returns the currency of a member of a content, or "" if the content names none. The names of nested
// members are joined by dots, and the innermost currency counts.
func CurrencyIn(content []byte, member string) (currency string) {
	object := gjson.ParseBytes(content)
	for name := range strings.SplitSeq(member, ".") {
		if !object.IsObject() {
			break
		}
		members := membersOf(object)
		currency = members.currencyOf(name, currency)
		object = members.values[name]
	}
	return currency
}

// smallUnitName matches the units that every currency has, unlike a symbol such as "R$".
var smallUnitName = lazy.Regexp(`(?i)cent|minor|pence`)

// MayBeUnitOfMoney is false for a unit such as "kWh" or "points", whose sums have nothing to do with a currency.
func MayBeUnitOfMoney(unit string) bool {
	isWord := unit != "" && unicode.IsLower([]rune(unit)[0])
	return !isWord || smallUnitName().MatchString(unit)
}

// UnknownCurrency stands for the currency of a missing row, if only the row could name it. Such amounts have no sum.
const UnknownCurrency = "?"

// CurrenciesSQL returns the SQL for those members of a JSON object that may name a currency, as an object or null. A
// statement groups its sums by that, and leaves it to [CurrencyIn] to say which of them does.
func CurrenciesSQL(object string) string {
	return `(select jsonb_object_agg(key, value)
		from jsonb_each(case when jsonb_typeof(` + object + `) = 'object' then ` + object + ` end)
		where key ~* 'curr|ccy|moeda')`
}
