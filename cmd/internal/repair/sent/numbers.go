package sent

import (
	"cmp"
	"encoding/json"
	"maps"
	"math/big"
	"slices"
	"strings"
	"sync"

	"reprise.dev/reprise/schema/lazy"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/money"
	"reprise.dev/reprise/batch/record/facts"
)

var (
	numberText = lazy.Regexp(`^-?(0|[1-9][0-9]*)(\.[0-9]+)?$`)
	// amountName matches the names of members that hold amounts. A text of digits counts as a number only under such a
	// name, because it could also be a telephone number or a postcode.
	amountName = lazy.Regexp(`(?i)amount|cents|value|total|price|sum|quantity|points|fee|valor|centavos`)
)

// nameFacts is what the name of a member says of its value.
type nameFacts struct{ isIdentifier, isAmount, isCurrency bool }

// knownNames caches the results of [factsOf], so that the patterns do not run again for each row.
var knownNames sync.Map

func factsOf(name string) nameFacts {
	known, isKnown := knownNames.Load(name)
	if !isKnown {
		known = nameFacts{money.NamesIdentifier(name), amountName().MatchString(name), money.CurrencyOf("", []string{name}) != ""}
		knownNames.Store(name, known)
	}
	return known.(nameFacts)
}

// number is one that a request carries. Its member is the path within the body, without the indexes of lists.
type number struct{ member, currency, text string }

// eachNumber visits the numbers of a request, except for identifiers. A number gets the given currency if the request
// names none for it.
func eachNumber(request json.RawMessage, currency string, visit func(number)) {
	whole := gjson.ParseBytes(request)
	if !whole.IsObject() {
		return
	}
	whole.ForEach(func(part, value gjson.Result) bool {
		switch part.Str {
		case "headers", "path", "method":
		case "text":
			visitNumbers(number{currency: currency}, "", gjson.Parse(value.Str), visit)
		case "body", "form", "query":
			visitNumbers(number{currency: currency}, "", value, visit)
		default: // A program or a transport of the team gets the result as it is.
			visitNumbers(number{member: part.Str, currency: currency}, part.Str, value, visit)
		}
		return true
	})
}

func visitNumbers(at number, name string, value gjson.Result, visit func(number)) {
	switch {
	case name != "" && factsOf(name).isIdentifier:
	case value.IsArray():
		value.ForEach(func(_, item gjson.Result) bool {
			visitNumbers(at, name, item, visit)
			return true
		})
	case value.IsObject():
		currency := cmp.Or(currencyIn(value), at.currency)
		value.ForEach(func(member, inner gjson.Result) bool {
			path := member.Str
			if at.member != "" {
				path = at.member + "." + path
			}
			visitNumbers(number{member: path, currency: currency}, member.Str, inner, visit)
			return true
		})
	case at.member == "":
	case value.Type == gjson.Number:
		at.text = value.Raw
		visit(at)
	case (factsOf(name).isAmount || strings.Contains(value.Str, ".")) && numberText().MatchString(value.Str):
		at.text = value.Str
		visit(at)
	}
}

func currencyIn(object gjson.Result) (currency string) {
	object.ForEach(func(name, value gjson.Result) bool {
		if value.Type == gjson.String && factsOf(name.Str).isCurrency {
			currency = value.Str
		}
		return currency == ""
	})
	return currency
}

func addTo[Key comparable](totals map[Key]*money.Total, key Key, text string) {
	if totals[key] == nil {
		totals[key] = new(money.Total)
	}
	totals[key].Add(text)
}

// Sums adds up the numbers of some requests, and beside them the columns of their rows. Its zero value is empty.
type Sums struct {
	ofMembers map[number]*money.Total
	ofColumns map[string]*money.Total
}

// Add adds the numbers of a request, and those of the content of which it was made. The content of a group includes its
// rows.
func (s *Sums) Add(request, content json.RawMessage) {
	if s.ofMembers == nil {
		s.ofMembers = map[number]*money.Total{}
		s.ofColumns = map[string]*money.Total{}
	}
	row := gjson.ParseBytes(content)
	currency := cmp.Or(currencyIn(row), currencyIn(row.Get("rows.0")))
	eachNumber(request, currency, func(found number) {
		addTo(s.ofMembers, number{member: found.member, currency: found.currency}, found.text)
	})
	s.addColumns("", row)
}

func (s *Sums) addColumns(name string, value gjson.Result) {
	switch {
	case value.Type == gjson.JSON:
		value.ForEach(func(member, inner gjson.Result) bool {
			s.addColumns(name+"."+member.Str, inner)
			return true
		})
	case value.Type == gjson.Number:
		addTo(s.ofColumns, name, value.Raw)
	case value.Str != "" && value.Str[0] <= '9' && numberText().MatchString(value.Str):
		addTo(s.ofColumns, name, value.Str)
	}
}

// All returns the total of each member in each currency.
func (s *Sums) All() (sums facts.Sums) {
	for _, key := range slices.SortedFunc(maps.Keys(s.ofMembers), func(a, b number) int {
		return cmp.Or(cmp.Compare(a.member, b.member), cmp.Compare(a.currency, b.currency))
	}) {
		sum := s.ofMembers[key]
		sums = append(sums, facts.Sum{
			Member: key.member, Currency: key.currency, Total: json.Number(sum.String()),
		})
	}
	return sums
}

// BeyondColumns returns the totals of those members that add up to something else than any column does.
func (s *Sums) BeyondColumns() facts.Sums {
	ofMember := map[string]*big.Rat{}
	for key, sum := range s.ofMembers {
		ofMember[key.member] = new(big.Rat).Add(cmp.Or(ofMember[key.member], new(big.Rat)), sum.Exact())
	}
	return slices.DeleteFunc(s.All(), func(sum facts.Sum) bool {
		for column, ofColumn := range s.ofColumns {
			// If the sum of an amount equals that of an id column, that is chance. The amount's sum is kept then,
			// because the plan shows no sum of ids.
			isChance := factsOf(lastName(column)).isIdentifier && factsOf(lastName(sum.Member)).isAmount
			if !isChance && ofColumn.Exact().Cmp(ofMember[sum.Member]) == 0 {
				return true
			}
		}
		return false
	})
}

func lastName(path string) string { return path[strings.LastIndex(path, ".")+1:] }
