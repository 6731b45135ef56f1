package record

import (
	"encoding/json"
	"math/big"
	"slices"

	"reprise.dev/reprise/batch/base/money"
)

// DiffRow is one order whose state a replay changes, or would change.
type DiffRow struct {
	OrderID       string
	Before        *int64 // nil: a new order
	After         int64
	BeforeVersion *int64
	AfterVersion  *int64
	// BeforeState and AfterState are all values of the row, as objects; nil if Before and After are all.
	BeforeState json.RawMessage `json:",omitempty"`
	AfterState  json.RawMessage `json:",omitempty"`

	// BeforeCurrency and AfterCurrency are those of Before and After, if the table has a column for that.
	BeforeCurrency, AfterCurrency string `json:",omitempty" db:"-"`
}

// Deleted reports whether the replay deletes the row. After is then 0, and AfterState the JSON value null.
func (r DiffRow) Deleted() bool { return string(r.AfterState) == "null" }

// WithCurrencies returns the row with the currencies that its own values name, unless it has some already.
func (r DiffRow) WithCurrencies(s Shape) DiffRow {
	if s.Currency != "" && r.BeforeCurrency+r.AfterCurrency == "" {
		r.BeforeCurrency = money.CurrencyIn(r.BeforeState, s.Measure.Column)
		r.AfterCurrency = money.CurrencyIn(r.AfterState, s.Measure.Column)
		if r.Deleted() {
			r.AfterCurrency = r.BeforeCurrency
		}
	}
	return r
}

// ChangesCurrency reports whether Before and After are in different currencies, so that their difference says nothing.
func (r DiffRow) ChangesCurrency() bool {
	return r.Before != nil && r.BeforeCurrency != r.AfterCurrency
}

// Shape describes the columns of a diff. The zero value has neither a measure nor other values.
type Shape struct {
	Word    string   // name of a key; "": an order
	Measure Measure  // meaning of Before and After
	Columns []string // the values of BeforeState and AfterState, if there are more than the measure
	Lists   []List   `json:",omitempty"` // those of Columns that hold the rows of a child table

	// Currency names the column that says in which currency a row's measure is. It is empty if there is none.
	Currency string `json:",omitempty"`
}

// Change is the old and the new value of a column, as JSON; "" where there is no row.
type Change struct{ Column, Before, After string }

// Values returns all values of a row, before and after.
func (r DiffRow) Values(s Shape) []Change {
	var before, after map[string]json.RawMessage
	_ = json.Unmarshal(r.BeforeState, &before) // empty, or an object that the database made
	_ = json.Unmarshal(r.AfterState, &after)
	values := make([]Change, len(s.Columns))
	for i, column := range s.Columns {
		values[i] = Change{column, string(before[column]), string(after[column])}
	}
	return values
}

// Changes returns the values that differ; for a new row, all values. Of a list it returns the rows that differ.
func (r DiffRow) Changes(s Shape) []Change {
	changes := []Change{}
	for _, c := range r.Values(s) {
		i := slices.IndexFunc(s.Lists, func(l List) bool { return l.Name == c.Column })
		switch {
		case c.Before == c.After || c.Before == "" && c.After == "null":
		case i >= 0:
			changes = append(changes, s.Lists[i].changes(c)...)
		default:
			changes = append(changes, c)
		}
	}
	return changes
}

// DiffSort is a column to order a diff by.
type DiffSort string

// The columns that a diff can be ordered by.
const (
	ByOrder   DiffSort = "pedido"
	ByDelta   DiffSort = "delta"
	ByBefore  DiffSort = "antes"
	ByAfter   DiffSort = "depois"
	ByPercent DiffSort = "percentual" // of the change; new orders and those that were 0 have none
	ByVersion DiffSort = "versao"     // of the event that led to the new state
	ByChange  DiffSort = "mudanca"    // by the absolute difference
)

// DiffQuery selects a page of a diff.
type DiffQuery struct {
	Execution   string
	Sort        DiffSort // "": ByOrder
	Descending  bool
	Prefix      string // start of the order id
	NewOnly     bool
	ChangedOnly bool     // only orders that had another value before; new ones had none
	After       *DiffRow // the last row of the page before
	Limit       int      // 0: 100

	// DifferingOnly selects the changed orders and the new ones.
	DifferingOnly bool
}

// DiffTotals sums up a diff. New orders are separate from changed ones, since they have no value before.
type DiffTotals struct {
	Shape              Shape
	New, Changed, Same int64
	NewAfter           string // exact sums: they may exceed 64 bits
	ChangedBefore      string
	ChangedAfter       string
	Histogram          []DiffBucket
	Told               int64 // effects that already went out with another value
	Corrected          int64 // of them, those that the replay corrects, or would
	Deleted            int64 // of the changed orders, those whose row is deleted

	// ChangedByCurrency and NewByCurrency have the sums above for each currency, if the rows name any.
	ChangedByCurrency, NewByCurrency *money.Shifts `json:",omitempty" db:"-"`
}

// ChangedSums returns the sums of the changed rows, one for each currency.
func (t DiffTotals) ChangedSums() money.Shifts {
	return t.ChangedByCurrency.OrPlain(t.ChangedBefore, t.ChangedAfter)
}

// NewSums returns the sums of the new rows, one for each currency.
func (t DiffTotals) NewSums() money.Shifts { return t.NewByCurrency.OrPlain("0", t.NewAfter) }

// DiffBucket counts orders by the size of their change.
type DiffBucket struct {
	From, To int64 // of after - before, in whole units; [From, To)
	Orders   int64

	Least, Greatest int64 // of the changes in it
}

// ToldSum sums up one number over the effects of a kind that were sent with another value: as sent, and as it should
// be.
type ToldSum struct {
	Name, Told, True string
	Kind             string `json:",omitempty"`

	// ByCurrency has Told and True for each currency, if the contents name any.
	ByCurrency *money.Shifts `json:",omitempty" db:"-"`
}

// Sums returns what was told and what is true, for each currency.
func (s ToldSum) Sums() money.Shifts { return s.ByCurrency.OrPlain(s.Told, s.True) }

// Path is the name of the number with its kind, as in "mail.total".
func (s ToldSum) Path() string {
	if s.Kind == "" {
		return s.Name
	}
	return s.Kind + "." + s.Name
}

// Divergence is an effect that was sent, or may have been, with another value than it would have now.
type Divergence struct {
	Key, OrderID    string
	Sent, WouldSend string // JSON; Sent "": unknown; WouldSend "": the effect should not have been sent
	Correction      string // key of the effect that corrects it; "": none
	Unsure          bool   // not settled: it may have been sent
}

// Delta is After - Before (0 for a new order), exact: it may exceed 64 bits.
func (r DiffRow) Delta() string {
	d := big.NewInt(r.After)
	if r.Before != nil {
		d.Sub(d, big.NewInt(*r.Before))
	}
	return d.String()
}
