package counts

import (
	"cmp"
	"encoding/json"
	"iter"
	"maps"
	"slices"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/money"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/planner"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// Sum is the exact sum of a column.
type Sum struct {
	Column string
	total  money.Total
	// Nulls counts the rows without a value.
	Nulls int64
	// Count counts the others.
	Count int64

	least, greatest gjson.Result
	// ByCurrency has the sum for each value of currencyColumn, if the query has such a column.
	ByCurrency     map[string]*Sum
	currencyColumn string
}

// Range returns the least and the greatest value. Both are empty if there was none.
func (s *Sum) Range() (least, greatest json.Number) {
	return json.Number(s.least.Raw), json.Number(s.greatest.Raw)
}

func (s *Sum) add(value gjson.Result) {
	if !s.total.Add(value.Raw) {
		return
	}
	s.Count++
	if s.least.Raw == "" || value.Num < s.least.Num {
		s.least = value
	}
	if s.greatest.Raw == "" || value.Num > s.greatest.Num {
		s.greatest = value
	}
}

// Total returns the sum, with as many decimal places as the longest value had.
func (s *Sum) Total() string { return s.total.String() }

// Parts returns the sum of each currency in their sequence, or the sum itself if the rows name none.
func (s *Sum) Parts() iter.Seq2[string, *Sum] {
	return func(yield func(string, *Sum) bool) {
		if len(s.ByCurrency) == 0 {
			yield("", s)
		}
		for _, currency := range slices.Sorted(maps.Keys(s.ByCurrency)) {
			if !yield(currency, s.ByCurrency[currency]) {
				return
			}
		}
	}
}

// MarshalJSON writes the total as a number, or as null if it would add currencies.
func (s *Sum) MarshalJSON() ([]byte, error) {
	written := struct {
		Column          string
		Total           *json.Number
		Least, Greatest json.Number     `json:",omitempty"`
		ByCurrency      map[string]*Sum `json:",omitempty"`
	}{Column: s.Column, ByCurrency: s.ByCurrency}
	if len(s.ByCurrency) <= 1 {
		written.Total = new(json.Number(s.Total()))
		written.Least, written.Greatest = s.Range()
	}
	return json.Marshal(written)
}

// sumsOf returns empty sums for the amounts that a step uses. It returns none for a step that the file no longer has,
// because nothing says which amounts that has used.
func (c *counter) sumsOf(step *file.Step) (sums []*Sum) {
	var names []string
	for _, column := range c.Columns {
		names = append(names, column.Name)
	}
	for _, column := range c.Columns {
		if slices.Contains(c.File.AllSteps(), step) && planner.IsSummed(column, step) {
			sums = append(sums, &Sum{
				Column: column.Name, currencyColumn: money.CurrencyOf(column.Name, names),
				ByCurrency: map[string]*Sum{},
			})
		}
	}
	return sums
}

func addRow(sums []*Sum, values []byte) {
	for _, sum := range sums {
		value := rowstore.Cell(values, sum.Column)
		if value.Type != gjson.Number {
			sum.Nulls++
			continue
		}
		sum.add(value)
		if sum.currencyColumn != "" {
			currency := rowstore.Cell(values, sum.currencyColumn).String()
			sum.ByCurrency[currency] = cmp.Or(sum.ByCurrency[currency], &Sum{Column: sum.Column})
			sum.ByCurrency[currency].add(value)
		}
	}
}

// addContent adds a row, or each row of a group.
func addContent(sums []*Sum, state rowstore.StepState) {
	if state.Step.Per == "" {
		addRow(sums, state.Content)
		return
	}
	for _, row := range gjson.GetBytes(state.Content, "rows").Array() {
		addRow(sums, []byte(row.Raw))
	}
}
