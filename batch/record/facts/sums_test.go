package facts_test

import (
	"slices"
	"testing"

	"reprise.dev/reprise/batch/record/facts"
)

func TestSums_KeepApartWhatDoesNotAddUp(t *testing.T) {
	t.Parallel()
	var sums facts.Sums
	for _, content := range []string{
		`{"id": 7, "cents": 100, "currency": "eur", "items": [{"cents": 60}, {"cents": 40}]}`,
		`{"orderId": 8, "cents": 5, "currency": "usd", "fee": "0.10", "fee_currency": "brl"}`,
		`{"cents": 90071992547409931, "currency": "eur", "tax": "1,200"}`,
	} {
		sums.Add([]byte(content))
	}
	want := facts.Sums{
		{Member: "cents", Currency: "eur", Total: "90071992547410031"},
		{Member: "cents", Currency: "usd", Total: "5"},
		{Member: "fee", Currency: "brl", Total: "0.10"},
		{Member: "items.cents", Currency: "eur", Total: "100"},
		{Member: "tax", Currency: "eur", Total: "0", IsUnclear: true},
	}
	if !slices.Equal(sums, want) {
		t.Errorf("got %v, want %v", sums, want)
	}
}
