package money

import (
	"cmp"
	"slices"
)

// Shift has what some amounts of one currency add up to before and after a repair.
type Shift struct{ Currency, Before, After string }

// Shifts has one [Shift] for each currency, sorted by it.
type Shifts []Shift

// ShiftOf returns the shifts of one amount. If its currency changes, the old amount leaves one sum and the new amount
// enters another.
func ShiftOf(before, beforeCurrency, after, afterCurrency string) Shifts {
	return Shifts{}.Plus(Shifts{
		{Currency: beforeCurrency, Before: before, After: "0"}, {Currency: afterCurrency, Before: "0", After: after},
	})
}

// Plus returns the sums of both, and changes neither.
func (s Shifts) Plus(more Shifts) Shifts {
	sums := slices.Clone(s)
	for _, added := range more {
		if added.Currency == UnknownCurrency {
			added = Shift{Currency: UnknownCurrency, Before: "0", After: "0"}
		}
		at, isKnown := slices.BinarySearchFunc(sums, added, func(a, b Shift) int {
			return cmp.Compare(a.Currency, b.Currency)
		})
		if !isKnown {
			sums = slices.Insert(sums, at, added)
			continue
		}
		sums[at].Before = Plus(sums[at].Before, added.Before)
		sums[at].After = Plus(sums[at].After, added.After)
	}
	return sums
}

// IfNamed returns nil unless some amount has a currency. Whoever keeps a plain sum too then needs nothing else.
func (s Shifts) IfNamed() *Shifts {
	if slices.ContainsFunc(s, func(shift Shift) bool { return shift.Currency != "" }) {
		return &s
	}
	return nil
}

// OrPlain returns the shifts, or else a plain sum as the only one. s may be nil.
func (s *Shifts) OrPlain(before, after string) Shifts {
	if s != nil {
		return *s
	}
	return Shifts{{Before: before, After: after}}
}

// UnlessMixed returns a plain sum, or nil if it adds currencies that differ or are not known. s may be nil.
func (s *Shifts) UnlessMixed(sum string) *string {
	if s != nil && (len(*s) != 1 || (*s)[0].Currency == UnknownCurrency) {
		return nil
	}
	return &sum
}
