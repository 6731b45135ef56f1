package record

import "encoding/json"

// A plain total is null in JSON if it would add currencies. The sums by currency stand beside it.

// MarshalJSON leaves out the amounts of several currencies.
func (f Findings) MarshalJSON() ([]byte, error) {
	type plain Findings
	if !f.hasMixedCurrencies() {
		return json.Marshal(plain(f))
	}
	return json.Marshal(struct {
		plain
		Amount, Absolute *string
	}{plain: plain(f)})
}

// MarshalJSON leaves out the sums of several currencies.
func (t DiffTotals) MarshalJSON() ([]byte, error) {
	type plain DiffTotals
	return json.Marshal(struct {
		plain
		NewAfter, ChangedBefore, ChangedAfter *string
	}{
		plain(t), t.NewByCurrency.UnlessMixed(t.NewAfter),
		t.ChangedByCurrency.UnlessMixed(t.ChangedBefore), t.ChangedByCurrency.UnlessMixed(t.ChangedAfter),
	})
}

// MarshalJSON leaves out the sums of several currencies.
func (s ToldSum) MarshalJSON() ([]byte, error) {
	type plain ToldSum
	return json.Marshal(struct {
		plain
		Told, True *string
	}{plain(s), s.ByCurrency.UnlessMixed(s.Told), s.ByCurrency.UnlessMixed(s.True)})
}
