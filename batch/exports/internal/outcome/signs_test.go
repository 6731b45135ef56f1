package outcome

import (
	"strings"
	"testing"
)

func TestP27_Tally_HasBothSigns(t *testing.T) {
	for values, want := range map[string]bool{
		"200;-200": true, "2.00;(2.00)": true, "$2.00;-$2.00": true, "R$ 2,00;R$ -2,00": true,
		"0.00;-0.30": false, "-200;-100": false, "200;": false, "2026-10-14;A-1": false,
	} {
		var tally Tally
		for value := range strings.SplitSeq(values, ";") {
			tally.Add(value, 1)
		}
		if got := tally.HasBothSigns(); got != want {
			t.Errorf("%s: got %t, want %t", values, got, want)
		}
	}
}
