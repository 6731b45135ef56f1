package money

import (
	"slices"
	"testing"
)

func TestCurrencyIn(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ content, member, want string }{
		{`{"cents": 1, "currency": "EUR"}`, "cents", "EUR"},
		{`{"fee_cents": 1, "currency": "EUR", "fee_currency": "USD"}`, "fee_cents", "USD"},
		{`{"total": 1, "base_currency": "USD", "currency": "EUR"}`, "total", "EUR"},
		{`{"feeCents": 1, "netCurrency": "EUR", "feeCurrency": "USD"}`, "feeCents", "USD"},
		{`{"AMOUNT": 1, "CURRENCY_CODE": "JPY"}`, "AMOUNT", "JPY"},
		{`{"currency": "EUR", "amount": {"value": 1, "currency": "CHF"}}`, "amount.value", "CHF"},
		{`{"currency": "EUR", "line": {"cents": 1}}`, "line.cents", "EUR"},
		{`{"cents": 1, "concurrency": 8, "current": "x"}`, "cents", ""},
		{`null`, "cents", ""},
	} {
		if got := CurrencyIn([]byte(c.content), c.member); got != c.want {
			t.Errorf("%s of %s is in %q, want %q", c.member, c.content, got, c.want)
		}
	}
}

func TestAdder_KeepsCurrenciesApartAndNamesOut(t *testing.T) {
	t.Parallel()
	var adder Adder
	adder.Add([]byte(`{"account": 7, "price": "0.10", "ccy": "EUR"}`), "7")
	adder.Add([]byte(`{"account": 8, "price": 2e-1, "ccy": "EUR"}`), "8")
	adder.Add([]byte(`{"account": 9, "price": 9007199254740993, "ccy": "JPY"}`), "9")
	want := Sums{
		{Member: "price", Currency: "EUR", Total: "0.30", Count: 2},
		{Member: "price", Currency: "JPY", Total: "9007199254740993", Count: 1},
	}
	if got := adder.Sums(); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
