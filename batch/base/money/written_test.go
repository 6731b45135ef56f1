package money_test

import (
	"testing"

	"reprise.dev/reprise/batch/base/money"
)

func TestP27_Read(t *testing.T) {
	for text, want := range map[string]float64{
		"1201.10": 1201.1, "1 201,10": 1201.1, "1\u00a0201,10": 1201.1, "1\u202f201,10 €": 1201.1, "1'201.10": 1201.1,
		"1.201,10 kr.": 1201.1, "CHF 1’201.10": 1201.1, "USD5": 5, "R$ -5,00": -5, "(5.00)": -5, "1,200": 1200,
	} {
		if written, isAmount := money.Read(text); !isAmount || written.Value() != want {
			t.Errorf("%q is %v (%t), want %v", text, written.Value(), isAmount, want)
		}
	}
	for _, text := range []string{"", "ch1", "re_81", "2027-01-08", "14:02", "+15550001", "1a2", "order number 7"} {
		if written, isAmount := money.Read(text); isAmount || written.Readings() != nil {
			t.Errorf("%q passes for %v", text, written.Value())
		}
	}
}
