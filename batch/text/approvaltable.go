package text

import (
	"cmp"
	"slices"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/base/money"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/facts"
	"reprise.dev/reprise/ledger"
)

// This file makes the lines of an approval's table.

// rowLines returns the lines of the changed and of the new rows.
func (p *Printer) rowLines(rows record.RowsToWrite, measure record.Measure) (table SumTable) {
	linesOf := func(sums money.Shifts, counts map[string]int64, hasBefore bool) (lines SumTable) {
		if measure.Column == "" {
			return nil
		}
		// A currency that only loses rows comes last, so that the counts of the others stand together.
		sums = slices.SortedStableFunc(slices.Values(sums), func(a, b money.Shift) int {
			return cmp.Compare(min(counts[b.Currency], 1), min(counts[a.Currency], 1))
		})
		for _, sum := range sums {
			line := SumLine{Count: counts[sum.Currency], Notation: measure.In(sum.Currency), After: sum.After}
			if sum.Currency == money.UnknownCurrency {
				line.After = ""
				line.Remark = p.S(InUnknownCurrencies)
			} else if hasBefore {
				line.Before = sum.Before
			}
			lines = append(lines, line)
		}
		return lines
	}
	if rows.Changed > 0 {
		table = p.LinesOfKind(p.S(sheetChanged), rows.Changed, linesOf(rows.ChangedSums, rows.ChangedIn, true))
		if rows.Deleted > 0 {
			last := &table[len(table)-1]
			last.Remark = strings.TrimSpace(last.Remark + p.S(diffDeletions, p.Int(rows.Deleted)))
		}
	}
	if rows.New > 0 {
		table = append(table, p.LinesOfKind(p.S(sheetNew), rows.New, linesOf(rows.NewSums, rows.NewIn, false))...)
	}
	return table
}

var amountName = lazy.Regexp(`(?i)` + ledger.AmountName)

// amountLines returns a line for each amount and currency of a kind. If some members have the name of an amount, the
// sums of the others are returned apart. A correction has only the members that it changes.
func amountLines(effects record.EffectsToSend, measure record.Measure) (lines SumTable, others facts.Sums) {
	shifts := shiftsOf(effects)
	isAmount := func(shift memberShift) bool {
		return amountName().MatchString(shift.Member) || money.NamesMinorUnits(shift.Member) ||
			money.IsSameName(shift.Member, measure.Column)
	}
	showsAll := effects.IsCorrection || !slices.ContainsFunc(shifts, isAmount)
	members := map[string]bool{}
	for _, shift := range shifts {
		hasRoom := members[shift.Member] || len(members) < mostSums
		if !hasRoom || (!showsAll && !isAmount(shift)) {
			others = append(others, facts.Sum(shift.Sum))
			continue
		}
		members[shift.Member] = true
		after := shift.Total.String()
		lines = append(lines, SumLine{
			Count: shift.Count, Before: shift.before, After: after,
			Notation: measure.OfMember(shift.Member, shift.Currency, shift.before, after),
		})
	}
	return lines, others
}

// memberShift is a sum that will be sent. before is what a correction replaces, and empty for any other effect.
type memberShift struct {
	money.Sum
	before string
}

func shiftsOf(effects record.EffectsToSend) (shifts []memberShift) {
	for _, sum := range effects.Sums {
		shift := memberShift{Sum: sum}
		if effects.IsCorrection && len(effects.ToldSums) > 0 {
			shift.before = "0"
		}
		shifts = append(shifts, shift)
	}
	for _, told := range effects.ToldSums {
		at, isStillSent := slices.BinarySearchFunc(shifts, told, func(shift memberShift, wanted money.Sum) int {
			return money.CompareSums(shift.Sum, wanted)
		})
		if !isStillSent {
			takenBack := told
			takenBack.Total = "0"
			shifts = slices.Insert(shifts, at, memberShift{Sum: takenBack})
		}
		shifts[at].before = told.Total.String()
		shifts[at].IsUnclear = shifts[at].IsUnclear || told.IsUnclear
	}
	isChanged := map[string]bool{}
	for _, shift := range shifts {
		isChanged[shift.Member] = isChanged[shift.Member] || shift.before != shift.Total.String()
	}
	return slices.DeleteFunc(shifts, func(shift memberShift) bool {
		return shift.IsUnclear || !isChanged[shift.Member]
	})
}
