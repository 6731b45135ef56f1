package sheet

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
)

// Diff prints rows of a diff: the measure, and every other changed value.
func (s Sheet) Diff(shape record.Shape, page []record.DiffRow) error {
	titles := []bilingual.Text{text.ColOrder}
	if shape.Word != "" {
		word := strings.ToUpper(shape.Word)
		titles[0] = bilingual.Text{word, word}
	}
	if shape.Measure.Column != "" {
		titles = append(titles, text.ColBefore, text.ColAfter, text.ColDelta)
	}
	// A version tells the reader something only where no value explains why the row is listed.
	showsVersions := s.IsVerbose || slices.ContainsFunc(page, func(r record.DiffRow) bool {
		hasOtherVersion := digitsOr(r.BeforeVersion) != digitsOr(r.AfterVersion)
		return hasOtherVersion && r.Before != nil && r.Delta() == "0" && len(r.Changes(shape)) == 0
	})
	if showsVersions {
		titles = append(titles, text.ColVersion, bilingual.Text{"NEW VERSION", "VERSÃO NOVA"})
	}
	if len(shape.Columns) > 0 { // last, so that one long row widens no other
		titles = append(titles, text.ColChanges)
	}
	rows := make([][]any, len(page))
	for i, r := range page {
		r = r.WithCurrencies(shape)
		rows[i] = []any{r.OrderID}
		if shape.Measure.Column != "" {
			rows[i] = append(rows[i], s.MeasuredBefore(shape.Measure, r), s.MeasuredAfter(shape.Measure, r),
				s.GainOf(shape.Measure, r))
		}
		if showsVersions {
			rows[i] = append(rows[i], digitsOr(r.BeforeVersion), digitsOr(r.AfterVersion))
		}
		if len(shape.Columns) > 0 {
			rows[i] = append(rows[i], changes(r, shape, s.S(text.DiffDeleted)))
		}
	}
	return s.Table(titles, rows)
}

// changes describes the old and new value of each changed column, as JSON.
func changes(r record.DiffRow, s record.Shape, deleted string) string {
	var said []string
	for _, c := range r.Changes(s) {
		said = append(said, fmt.Sprintf("%s %s → %s", c.Column, cmp.Or(c.Before, "—"), cmp.Or(c.After, deleted)))
	}
	return strings.Join(said, ", ")
}

// ToldSums prints the total error of the effects that were sent with another value.
func (s Sheet) ToldSums(measure record.Measure, sums []record.ToldSum) {
	for _, sum := range sums {
		s.Fact(text.LabelTold, AsIs, s.ToldSum(measure, sum))
	}
}

func digitsOr(n *int64) any {
	if n == nil {
		return text.None
	}
	return Digits(*n)
}

// SomeRows describes a few rows of a diff in one line.
func (s Sheet) SomeRows(shape record.Shape, rows []record.DiffRow) string {
	const widestRow = 120
	var said []string
	for _, row := range rows {
		change := changes(row, shape, s.S(text.DiffDeleted))
		if change == "" && shape.Measure.Column != "" {
			change = s.MeasuredBefore(shape.Measure, row) + " → " + s.MeasuredAfter(shape.Measure, row)
		}
		said = append(said, text.Truncate(text.CleanLine(row.OrderID+" "+change), widestRow))
	}
	return strings.Join(said, "; ")
}
