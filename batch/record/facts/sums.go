package facts

import (
	"encoding/json"
	"slices"

	"reprise.dev/reprise/batch/base/money"
)

// This file lets the command line and the dashboard use the one piece that sums money.

// Sum is the exact total of one member in one currency. The currency is empty if the contents name none.
type Sum money.Sum

// Sums has the totals of the numbers in some contents, sorted by member and currency.
type Sums []Sum

// SumsOf takes the sums of a [money.Adder], or those on an approval's sheet.
func SumsOf(totals money.Sums) (sums Sums) {
	for _, total := range totals {
		sums = append(sums, Sum(total))
	}
	return sums
}

// Add takes the numbers of a content. A member is named by its path, so that a total and its items stay apart.
func (s *Sums) Add(content []byte) {
	for _, amount := range money.AmountsIn(content) {
		at, isKnown := slices.BinarySearchFunc(*s, amount, func(sum Sum, wanted money.Sum) int {
			return money.CompareSums(money.Sum(sum), wanted)
		})
		if !isKnown {
			*s = slices.Insert(*s, at, Sum{Member: amount.Member, Currency: amount.Currency, Total: "0"})
		}
		sum := &(*s)[at]
		var total money.Total
		total.Add(sum.Total.String())
		sum.IsUnclear = !total.Add(amount.Total.String()) || sum.IsUnclear
		sum.Total = json.Number(total.String())
	}
}

// AmountsIn returns each number of a content as it is written, with its path and its currency.
func AmountsIn(content []byte) Sums { return SumsOf(money.AmountsIn(content)) }
