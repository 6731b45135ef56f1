package facts

import (
	"cmp"
	"encoding/json"
	"maps"
	"math/big"
	"regexp"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/ledger"
)

var (
	identifierName = regexp.MustCompile(`(?i:` + ledger.IdentifierName + `)|[a-z]I[dD]$`)
	currencyName   = regexp.MustCompile(`(?i)^(\w+_)?(currency|curr|ccy|moeda)(_?(code|iso|id))?$`)
	// decimalText matches an amount that is sent as a text, so that it is not rounded.
	decimalText = regexp.MustCompile(`^-?[0-9]+[.,][0-9]+$`)
)

// NamesIdentifier reports whether a number with this name identifies something, so that its sum says nothing.
func NamesIdentifier(name string) bool { return identifierName.MatchString(name) }

// CurrencyOf returns which of some names has the currency of an amount: "fee_currency" for "fee", or else the first.
func CurrencyOf(amount string, names []string) (currency string) {
	stem, _, _ := strings.Cut(amount, "_")
	for _, name := range names {
		if currencyName.MatchString(name) && (currency == "" || strings.HasPrefix(name, stem+"_")) {
			currency = name
		}
	}
	return currency
}

// Sum is the exact total of one member in one currency. The currency is empty if the contents name none.
type Sum struct {
	Member, Currency string
	Total            json.Number
	// IsUnclear says that the total lacks a text such as "1,200", which may be a thousand times another.
	IsUnclear bool `json:",omitempty"`
}

// Sums has the totals of the numbers in some contents, sorted by member and currency.
type Sums []Sum

// Add takes the numbers of a content. A member is named by its path, so that a total and its items stay apart.
func (s *Sums) Add(content []byte) { s.addValue("", "", gjson.ParseBytes(content)) }

func (s *Sums) addValue(path, currency string, value gjson.Result) {
	switch {
	case value.IsArray():
		for _, item := range value.Array() {
			s.addValue(path, currency, item)
		}
	case value.IsObject():
		members := value.Map()
		names := slices.Sorted(maps.Keys(members))
		for _, name := range names {
			if !NamesIdentifier(name) {
				ownCurrency := cmp.Or(members[CurrencyOf(name, names)].String(), currency)
				s.addValue(strings.TrimPrefix(path+"."+name, "."), ownCurrency, members[name])
			}
		}
	case value.Type == gjson.Number, decimalText.MatchString(value.Str):
		s.addNumber(Sum{Member: path, Currency: currency, Total: json.Number(cmp.Or(value.Str, value.Raw))})
	}
}

func (s *Sums) addNumber(added Sum) {
	at, isKnown := slices.BinarySearchFunc(*s, added, func(a, b Sum) int {
		return cmp.Or(cmp.Compare(a.Member, b.Member), cmp.Compare(a.Currency, b.Currency))
	})
	if !isKnown {
		*s = slices.Insert(*s, at, Sum{Member: added.Member, Currency: added.Currency, Total: "0"})
	}
	sum := &(*s)[at]
	number, isExact := new(big.Rat).SetString(added.Total.String())
	if !isExact {
		sum.IsUnclear = true
		return
	}
	total, _ := new(big.Rat).SetString(sum.Total.String()) // Only this method has written it.
	exactPlaces, _ := number.FloatPrec()
	places := max(placesOf(sum.Total), placesOf(added.Total), exactPlaces)
	sum.Total = json.Number(total.Add(total, number).FloatString(places))
}

func placesOf(number json.Number) int {
	_, fraction, _ := strings.Cut(number.String(), ".")
	return len(fraction)
}
