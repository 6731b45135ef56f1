package repairplan

import (
	"encoding/json"
	"math/big"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/cmd/internal/repairfile"
)

// Sum is the exact sum of a column.
type Sum struct {
	Column string
	total  big.Rat
	places int
	// Nulls counts the rows without a value.
	Nulls int64
}

// HasFraction reports whether any value had decimal places.
func (s *Sum) HasFraction() bool { return s.places > 0 }

// Total has as many decimal places as the longest value had.
func (s *Sum) Total() string { return s.total.FloatString(s.places) }

// MarshalJSON writes the total as a number.
func (s *Sum) MarshalJSON() ([]byte, error) {
	return json.Marshal(struct {
		Column string
		Total  json.Number
	}{s.Column, json.Number(s.Total())})
}

// sumsOf returns empty sums for the numbers that a step uses. Keys are numbers too, but their sums say nothing.
// Of a step that the file no longer has, nothing says which they were.
func (r *Repair) sumsOf(step *repairfile.Step) (sums []*Sum) {
	if !slices.Contains(r.File.AllSteps(), step) {
		return nil
	}
	for _, column := range r.columns {
		isName := column.IsKey || column.Name == "id" || column.Name == step.Per
		if column.IsNumber && !isName && step.Uses(column.Name) {
			sums = append(sums, &Sum{Column: column.Name})
		}
	}
	return sums
}

func addRow(sums []*Sum, values []byte) {
	for _, sum := range sums {
		value := cell(values, sum.Column)
		if value.Type != gjson.Number {
			sum.Nulls++
			continue
		}
		if exact, isNumber := new(big.Rat).SetString(value.Raw); isNumber {
			_, fraction, _ := strings.Cut(value.Raw, ".")
			sum.places = max(sum.places, len(fraction))
			sum.total.Add(&sum.total, exact)
		}
	}
}

// addContent adds a row, or each row of a group.
func addContent(sums []*Sum, state StepState) {
	if state.Step.Per == "" {
		addRow(sums, state.Content)
		return
	}
	for _, row := range gjson.GetBytes(state.Content, "rows").Array() {
		addRow(sums, []byte(row.Raw))
	}
}
