package money

import (
	"math/big"
	"strconv"
	"strings"
)

// Total is an exact sum of decimal numbers. Its zero value is 0.
type Total struct {
	// Most amounts are small and whole, and those cost no allocation.
	whole  int64
	others big.Rat
	places int
}

// Add adds a number as JSON writes it. It reports false, and adds nothing, for any other text.
func (t *Total) Add(number string) bool {
	if value, err := strconv.ParseInt(number, 10, 32); err == nil {
		t.whole += value
		return true
	}
	exact, isNumber := new(big.Rat).SetString(number)
	if !isNumber {
		return false
	}
	_, fraction, _ := strings.Cut(number, ".")
	places := len(fraction)
	if strings.ContainsAny(number, "eE") {
		places, _ = exact.FloatPrec()
	}
	t.places = max(t.places, places)
	t.others.Add(&t.others, exact)
	return true
}

// String has as many decimal places as the longest number had.
func (t *Total) String() string { return t.Exact().FloatString(t.places) }

// Exact returns the sum as a fraction.
func (t *Total) Exact() *big.Rat { return new(big.Rat).Add(&t.others, big.NewRat(t.whole, 1)) }

// Plus adds two decimal numbers. If one of them is none, it returns the other.
func Plus(a, b string) string {
	var total Total
	hasFirst := total.Add(a)
	if hasSecond := total.Add(b); hasFirst || hasSecond {
		return total.String()
	}
	return ""
}
