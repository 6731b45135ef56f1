package money_test

import (
	"testing"

	"reprise.dev/reprise/batch/base/money"
	"reprise.dev/reprise/batch/message"
)

func TestNotation_ScalesOnlyWhatIsKnownToBeMinorUnits(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ name, unit, currency, number, want string }{
		{"cents", "", "EUR", "2555", "EUR 25.55"},
		{"cents", "", "eur", "-5", "-EUR 0.05"},
		{"cents", "", "EUR", "+11650", "+EUR 116.50"},
		{"cents", "", "JPY", "1236", "JPY 1,236"},
		{"cents", "", "KWD", "1236", "KWD 1.236"},
		{"cents", "", "IDR", "1500000", "IDR 15,000.00"},
		{"cents", "", "COP", "1500000", "COP 15,000.00"},
		{"cents", "", "EUR", "92233720368547758080", "EUR 922,337,203,685,477,580.80"},
		{"feeCents", "", "EUR", "100", "fee EUR 1.00"},
		{"TAX_IN_CENTS", "", "EUR", "100", "tax EUR 1.00"},
		{"total.centAmount", "", "EUR", "100", "total.amount EUR 1.00"},
		{"valor_em_centavos", "", "BRL", "100", "valor BRL 1.00"},
		{"amount_minor", "", "GBP", "100", "amount GBP 1.00"},
		{"minor_units", "", "GBP", "100", "GBP 1.00"},
		{"fee", "cents", "EUR", "100", "fee EUR 1.00"},
		{"cents", "USD", "", "100", "USD 1.00"},

		{"amount", "", "EUR", "2555", "amount 2,555 EUR"},
		{"amount", "", "EUR", "25.55", "amount 25.55 EUR"},
		{"cents", "", "", "2555", "cents 2,555"},
		{"cents", "", "BTC", "2555", "cents 2,555 BTC"},
		{"cents", "", "EUR", "25.50", "cents 25.50 EUR"},
		{"cents", "", "EUR", "25,50", "cents 25,50 EUR"},
		{"cents", "R$", "", "2555", "cents 2,555 R$"},
		{"cents", "", money.UnknownCurrency, "2555", "cents 2,555"},
		{"percent", "", "EUR", "15", "percent 15 EUR"},
		{"per_cent", "", "EUR", "15", "per_cent 15 EUR"},
		{"micro_cents", "", "EUR", "15", "micro_cents 15 EUR"},
		{"cost_center", "", "EUR", "15", "cost_center 15 EUR"},
		{"minor_version", "", "EUR", "15", "minor_version 15 EUR"},
		{"cents.count", "", "EUR", "15", "cents.count 15 EUR"},

		{"fee", "R$", "", "-25.55", "fee -R$ 25.55"},
		{"fee", "cents", "", "-500", "fee -500 cents"},
		{"used", "kWh", "EUR", "7", "used 7 kWh"},
	} {
		notation := money.NotationOf(c.name, c.unit, c.currency, c.number)
		if got := notation.Amount(c.number).In(message.English); got != c.want {
			t.Errorf("%+v is written as %q", c, got)
		}
		if got := notation.Amount(c.number).Message().In(message.English, nil); got != c.want {
			t.Errorf("%+v is %q in a message", c, got)
		}
	}
	euros := money.NotationOf("cents", "", "EUR")
	if got := euros.Amount("123456").In(message.Portuguese); got != "EUR 1.234,56" {
		t.Errorf("got %q in Portuguese", got)
	}
}
