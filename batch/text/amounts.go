package text

import (
	"strconv"
	"strings"

	"reprise.dev/reprise/batch/base/money"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/facts"
	"reprise.dev/reprise/schema/bilingual"
)

// InUnknownCurrencies stands in place of a sum.
var InUnknownCurrencies = bilingual.Text{"in unknown currencies", "em moedas desconhecidas"}

// mostSums limits a list of sums, because a content may use data as the names of its members.
const mostSums = 12

// Amount writes a decimal number of any size in a notation. Without a number it returns [None].
func (p *Printer) Amount(n money.Notation, number string) string {
	if number == "" {
		return None
	}
	return CleanLine(n.Amount(number).In(p.Language))
}

// Gained is [Printer.Amount] with a plus before a number above zero.
func (p *Printer) Gained(n money.Notation, number string) string {
	return p.Amount(n, money.Signed(number))
}

// MeasuredOr writes the measure of a row for a cell, or [None].
func (p *Printer) MeasuredOr(n money.Notation, units *int64) string {
	if units == nil {
		return None
	}
	return p.Amount(n.Brief(), strconv.FormatInt(*units, 10))
}

// SumsByCurrency writes exact sums, as in "EUR 43.50; tax EUR 1.20; points 900".
func (p *Printer) SumsByCurrency(sums facts.Sums) string {
	var said []string
	for _, sum := range sums {
		if sum.IsUnclear || money.NamesIdentifier(sum.Member) {
			continue
		}
		if len(said) == mostSums {
			said = append(said, "…")
			break
		}
		total := sum.Total.String()
		said = append(said, p.Amount(money.NotationOf(sum.Member, "", sum.Currency, total), total))
	}
	return strings.Join(said, "; ")
}

// MeasureShifts writes the sums of a measure before and after a repair, one currency after the other.
func (p *Printer) MeasureShifts(m record.Measure, shifts money.Shifts) string {
	return p.eachCurrency(shifts, func(shift money.Shift) string {
		notation := m.In(shift.Currency)
		return p.S(bilingual.Text{"from %s to %s", "de %s para %s"},
			p.Amount(notation, shift.Before), p.Amount(notation.Brief(), shift.After))
	})
}

// MeasureSums is [Printer.MeasureShifts] for new rows, which have only a sum afterwards.
func (p *Printer) MeasureSums(m record.Measure, shifts money.Shifts) string {
	return p.eachCurrency(shifts, func(shift money.Shift) string { return p.Amount(m.In(shift.Currency), shift.After) })
}

func (p *Printer) eachCurrency(shifts money.Shifts, write func(money.Shift) string) string {
	said := make([]string, len(shifts))
	for i, shift := range shifts {
		said[i] = write(shift)
		if shift.Currency == money.UnknownCurrency {
			said[i] = p.S(InUnknownCurrencies)
		}
	}
	return strings.Join(said, "; ")
}

// ToldSum says what was told in all, and what is true in its place.
func (p *Printer) ToldSum(m record.Measure, s record.ToldSum) string {
	var told, truth []string
	for _, sum := range s.Sums() {
		notation := m.OfMember(s.Name, sum.Currency, sum.Before, sum.After).Brief()
		told = append(told, p.Amount(notation, sum.Before))
		truth = append(truth, p.Amount(notation, sum.After))
	}
	return p.S(ToldSum, Clean(s.Path()), strings.Join(told, ", "), strings.Join(truth, ", "))
}
