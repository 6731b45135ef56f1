package record

import (
	"encoding/json"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/message"
)

func TestMeasure_WritesRowsAndContentsAlike(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		measure                        Measure
		currency, units, content, want string
	}{
		{Measure{Column: "cents"}, "EUR", "2500", "2500", "EUR 25.00"},
		{Measure{Column: "fee"}, "EUR", "2500", "2500", "fee 2,500 EUR"},
		{Measure{Column: "fee", Unit: "R$", Places: 2}, "", "2500", "2500", "R$ 25.00"},
		{Measure{Column: "fee", Unit: "R$", Places: 2, ColumnPlaces: 2}, "", "2500", "25.00", "R$ 25.00"},
		{Measure{Column: "cents", Places: 2, ColumnPlaces: 2}, "EUR", "2500", "25.00", "cents 25.00 EUR"},
	} {
		ofRow := c.measure.In(c.currency).Amount(c.units).In(message.English)
		notation := c.measure.OfMember(c.measure.Column, c.currency, c.content)
		ofContent := notation.Amount(c.content).In(message.English)
		if ofRow != c.want || ofContent != c.want {
			t.Errorf("%+v: the row has %q, and the content %q", c, ofRow, ofContent)
		}
	}
}

func TestTolerance_ComparesEachCurrency(t *testing.T) {
	t.Parallel()
	tolerance := Tolerance{State: 10, Amount: 500}
	for name, c := range map[string]struct {
		amounts   []AmountOff
		isAllowed bool
	}{
		"each is within it":       {[]AmountOff{{"EUR", "400", "400"}, {"JPY", "-400", "400"}}, true},
		"one is beyond it":        {[]AmountOff{{"EUR", "1", "1"}, {"JPY", "-501", "501"}}, false},
		"one currency is unknown": {[]AmountOff{{"?", "0", "0"}, {"EUR", "1", "1"}}, false},
	} {
		found := Findings{Wrong: 2, Amount: "0", Absolute: "800", ByCurrency: &c.amounts}
		if tolerance.Allows(found) != c.isAllowed {
			t.Errorf("%s: allowed is %v", name, !c.isAllowed)
		}
		written, err := json.Marshal(found)
		if err != nil || !strings.HasSuffix(string(written), `"Amount":null,"Absolute":null}`) {
			t.Errorf("%s: the JSON adds currencies: %s, %v", name, written, err)
		}
	}
	if tolerance.Allows(Findings{Wrong: 1, Absolute: "501"}) || !tolerance.Allows(Findings{Wrong: 1, Absolute: "500"}) {
		t.Error("an amount without a currency is compared as it is")
	}
}
