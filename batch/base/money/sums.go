package money

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"github.com/tidwall/gjson"
)

// decimalText matches an amount that is sent as a text, so that it is not rounded.
var decimalText = lazy.Regexp(`^-?[0-9]+[.,][0-9]+$`)

// Sum is the exact total of one member in one currency. The currency is empty if the contents name none.
type Sum struct {
	Member, Currency string
	Total            json.Number
	// IsUnclear says that the total lacks a text such as "1,200", which may be a thousand times another.
	IsUnclear bool `json:",omitempty"`
	// Count is the number of contents that have the member in this currency. Only an [Adder] counts them.
	Count int64 `json:",omitempty"`
}

// CompareSums sorts by member and currency.
func CompareSums(a, b Sum) int {
	return cmp.Or(cmp.Compare(a.Member, b.Member), cmp.Compare(a.Currency, b.Currency))
}

// Sums has the totals of the numbers in some contents, sorted by member and currency.
type Sums []Sum

// AmountsIn returns each number of a content as it is written, with its path and its currency. It leaves out those
// that are called ids. A member is named by its path, so that a total and its items stay apart.
func AmountsIn(content []byte) []Sum { return appendAmounts(nil, "", "", gjson.ParseBytes(content)) }

func appendAmounts(amounts []Sum, path, currency string, value gjson.Result) []Sum {
	switch {
	case value.IsArray():
		for _, item := range value.Array() {
			amounts = appendAmounts(amounts, path, currency, item)
		}
	case value.IsObject():
		members := membersOf(value)
		for _, name := range members.names {
			inner := members.values[name]
			mayHaveAmount := inner.Type == gjson.JSON || isAmount(inner)
			if mayHaveAmount && !NamesIdentifier(name) {
				innerPath := strings.TrimPrefix(path+"."+name, ".")
				amounts = appendAmounts(amounts, innerPath, members.currencyOf(name, currency), inner)
			}
		}
	case isAmount(value):
		return append(amounts, Sum{Member: path, Currency: currency, Total: json.Number(cmp.Or(value.Str, value.Raw))})
	}
	return amounts
}

func isAmount(value gjson.Result) bool {
	return value.Type == gjson.Number || (value.Type == gjson.String && decimalText().MatchString(value.Str))
}

// objectMembers are the members of a JSON object, with their names as they are written.
type objectMembers struct {
	names  []string
	values map[string]gjson.Result
}

func membersOf(object gjson.Result) objectMembers {
	members := objectMembers{values: map[string]gjson.Result{}}
	object.ForEach(func(name, value gjson.Result) bool {
		members.names = append(members.names, name.Str)
		members.values[name.Str] = value
		return true
	})
	return members
}

// currencyOf returns the currency of a member. If the object names none, it is that of the object around it.
func (m objectMembers) currencyOf(name, outer string) string {
	if member := CurrencyOf(name, m.names); member != "" {
		return cmp.Or(m.values[member].String(), outer)
	}
	return outer
}

// Adder sums up the contents of many effects. Its zero value is ready.
type Adder struct {
	totals map[memberInCurrency]*runningTotal
	// amountMembers has the members of which some value was more than a name of its effect.
	amountMembers map[string]bool
	contents      int
}

type memberInCurrency struct{ member, currency string }

type runningTotal struct {
	Total
	isUnclear bool
	count     int64
	// lastContent numbers the content that was counted last, because its lists may have the member many times.
	lastContent int
}

// mostTotals bounds the memory, because a content may use data as the names of its members.
const mostTotals = 1000

// Add takes the numbers of a content. names are the key of its row and the id of its event.
func (a *Adder) Add(content []byte, names ...string) {
	if a.totals == nil {
		a.totals = map[memberInCurrency]*runningTotal{}
		a.amountMembers = map[string]bool{}
	}
	a.contents++
	for _, amount := range AmountsIn(content) {
		if hasNoName := amount.Member == ""; hasNoName {
			continue
		}
		place := memberInCurrency{amount.Member, amount.Currency}
		total := a.totals[place]
		if total == nil {
			if _, isKnownMember := a.amountMembers[amount.Member]; len(a.totals) >= mostTotals && !isKnownMember {
				continue
			}
			total = &runningTotal{}
			a.totals[place] = total
		}
		total.isUnclear = !total.Add(amount.Total.String()) || total.isUnclear
		if total.lastContent != a.contents {
			total.lastContent = a.contents
			total.count++
		}
		repeatsName := slices.Contains(names, amount.Total.String())
		a.amountMembers[amount.Member] = a.amountMembers[amount.Member] || !repeatsName
	}
}

// Sums leaves out each member that has always repeated a name of its effect. A single effect cannot show that.
func (a *Adder) Sums() (sums Sums) {
	for place, total := range a.totals {
		if a.amountMembers[place.member] || a.contents == 1 {
			sums = append(sums, Sum{
				Member: place.member, Currency: place.currency, Total: json.Number(total.String()),
				IsUnclear: total.isUnclear, Count: total.count,
			})
		}
	}
	slices.SortFunc(sums, CompareSums)
	return sums
}
