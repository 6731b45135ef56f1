package mapping

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
)

// TestAmount_Property: an amount is read in every spelling, and refused under the other decimal sign.
func TestAmount_Property(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	pick := func(from ...string) string { return from[random.IntN(len(from))] }
	for range 2000 {
		whole, cents := fmt.Sprint(random.Int64N(1<<random.IntN(50))), fmt.Sprintf("%02d", random.IntN(100))
		want, signs := whole+"."+cents, pick(".,", ",.")
		group := pick("", signs[1:], " ", "\u00a0", "'")
		for at := len(whole) - 3; at > 0; at -= 3 {
			whole = whole[:at] + group + whole[at:]
		}
		form := pick("N", " N ", "+N", "R$ N", "R$\u00a0N", "N BRL", "-N", "-R$ N", "R$ -N", "(R$N)", "−N")
		if strings.ContainsAny(form, "-(−") {
			want = "-" + want
		}
		cell, comma := strings.Replace(form, "N", whole+signs[:1]+cents, 1), signs[0] == ','
		got, unit, wrong := amount(cell, comma)
		if wrong != nil || got != want || inCurrency(cell, unit, "BRL") != nil ||
			(inCurrency(cell, unit, "USD") != nil) != strings.Contains(form, "R") {
			t.Fatalf("%q is %s %s, want %s: %v", cell, unit, got, want, wrong)
		}
		if got, _, wrong := amount(cell, !comma); wrong == nil {
			t.Fatalf("%q is %s under the other decimal sign", cell, got)
		}
	}
	for _, cell := range []string{"1,599", "1 5", "--5", "(-5)", "$5 EUR", "1e3", "1,59.00", "5-", "", "("} {
		if got, _, wrong := amount(cell, false); wrong == nil {
			t.Errorf("%q is %s", cell, got)
		}
	}
}
