package text

import (
	"slices"
	"strings"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/facts"
	"reprise.dev/reprise/schema/bilingual"
)

// SheetPart is one of the parts with which an approval begins. Its lines are clean, and not yet wrapped.
type SheetPart struct {
	Label bilingual.Text
	Lines []string
	// BriefLines has the same figures in fewer words, for a small screen. It may be nil.
	BriefLines []string
	// IsHeld marks the part about what the apply will not do.
	IsHeld bool
}

// ApprovalSheet words what an apply will write, what it will send, and what it holds back. limits are those that the
// approver has chosen.
func (p *Printer) ApprovalSheet(preview record.ApprovalPreview, limits record.Limits) (parts []SheetPart) {
	sheet := preview.AsSheet()
	if !preview.Simulation.EffectsOnly() {
		written := p.rowsToWrite(sheet.Rows, preview.Totals.Shape.Measure)
		parts = append(parts, SheetPart{Label: labelWrites, Lines: written})
	}
	parts = append(parts, SheetPart{
		Label: labelSends, Lines: p.effectsToSend(sheet, limits, p.kindInFull),
		BriefLines: p.effectsToSend(sheet, limits, p.kindInBrief),
	})
	var besides []string
	if sheet.LaterEvents > 0 {
		besides = append(besides, p.S(sheetLaterEvents, p.Int(sheet.LaterEvents)))
	}
	if sheet.RowsOnNewBasis > 0 {
		besides = append(besides, p.S(sheetNewBasis, p.Int(sheet.RowsOnNewBasis)))
	}
	if sheet.IsUpperBound {
		besides = append(besides, p.S(sheetUpperBound))
	}
	if besides != nil {
		parts = append(parts, SheetPart{Label: labelBesides, Lines: besides})
	}
	if len(sheet.Held) > 0 {
		parts = append(parts, SheetPart{Label: labelHolds, Lines: p.allHeldBack(sheet.Held), IsHeld: true})
	}
	return parts
}

// allHeldBack gives each entry a line. In a longer list the kinds that are held for one reason share a line, so that it
// still fits a small screen.
func (p *Printer) allHeldBack(entries []record.HeldBack) (lines []string) {
	const mostApart = 3
	for i, held := range entries {
		hasSameWords := func(other record.HeldBack) bool {
			return other.Kind != "" && other.Reason == held.Reason && other.Sums == nil && other.Repairs == nil
		}
		switch {
		case len(entries) <= mostApart || !hasSameWords(held):
			lines = append(lines, p.heldBack(held))
		case !slices.ContainsFunc(entries[:i], hasSameWords):
			for _, other := range entries[i+1:] {
				if hasSameWords(other) {
					held.Kind += " + " + other.Kind
					held.Count += other.Count
				}
			}
			lines = append(lines, p.heldBack(held))
		}
	}
	return lines
}

func (p *Printer) rowsToWrite(rows record.RowsToWrite, measure record.Measure) (lines []string) {
	// Without a unit, only its column says what a sum counts.
	name := ""
	if measure.Unit == "" {
		name = CleanLine(measure.Column) + " "
	}
	if rows.Changed > 0 {
		line := p.S(sheetChanged, p.ChangedRows(record.DiffTotals{Changed: rows.Changed, Deleted: rows.Deleted}))
		if measure.Column != "" {
			line += "; " + name + p.MeasureShifts(measure, rows.ChangedSums, bilingual.Text{"from %s to %s", "de %s para %s"})
		}
		lines = append(lines, line)
	}
	if rows.New > 0 {
		line := p.S(sheetNew, p.Int(rows.New))
		if measure.Column != "" {
			line += "; " + name + p.MeasureSums(measure, rows.NewSums)
		}
		lines = append(lines, line)
	}
	if lines == nil {
		return []string{p.S(sheetNoRow)}
	}
	return lines
}

func (p *Printer) effectsToSend(sheet record.ApprovalSheet, limits record.Limits,
	wordKind func(record.EffectsToSend) string,
) (lines []string) {
	if len(sheet.Effects) == 0 {
		return []string{p.S(sheetNoEffect)}
	}
	if all := sheet.CountEffects(record.Limits{}); sheet.CountEffects(limits) < all {
		lines = append(lines, p.S(sheetLimited, p.Int(limits.Effects), p.Int(all)))
	}
	for _, effects := range sheet.Effects {
		line := wordKind(effects)
		if effects.IsStopped {
			line += p.S(sheetStopped)
		}
		lines = append(lines, line)
	}
	return lines
}

func (p *Printer) kindInFull(effects record.EffectsToSend) string {
	return p.S(sheetEffects, CleanLine(effects.Kind), p.Int(effects.Count), CleanLine(effects.Provider)) +
		p.recipientsOf(effects) + p.amountsOf(effects, p.SumsByCurrency)
}

func (p *Printer) kindInBrief(effects record.EffectsToSend) string {
	said := CleanLine(effects.Kind) + ": " + p.Int(effects.Count) + p.recipientsOf(effects)
	if effects.IsCorrection {
		return said + p.amountsOf(effects, p.briefSums)
	}
	if sums := p.briefSums(facts.SumsOf(effects.Sums)); sums != "" {
		said += " (" + sums + ")"
	}
	return said
}

// briefSums does not name the member if all sums are amounts of one.
func (p *Printer) briefSums(sums facts.Sums) string {
	said := make([]string, len(sums))
	for i, sum := range sums {
		if sum.IsUnclear || sum.Currency == "" || sum.Member != sums[0].Member {
			return p.SumsByCurrency(sums)
		}
		said[i] = p.InCurrency(sum.Total.String(), sum.Currency)
	}
	return strings.Join(said, "; ")
}

// recipientsOf names one or two recipients, and counts more.
func (p *Printer) recipientsOf(effects record.EffectsToSend) string {
	const mostNamed = 2
	const widestName = 32
	whom := effects.Recipients
	many := sheetAddresses
	if whom.Count == 0 {
		whom = effects.Keys
		many = sheetKeys
	}
	names := make([]string, len(whom.Keys))
	for i, name := range whom.Keys {
		names[i] = Truncate(CleanLine(name), widestName)
	}
	switch {
	case whom.Count == 0:
		return ""
	case whom.Count > mostNamed:
		return p.S(many, p.Int(whom.Count))
	}
	return p.S(sheetFor, strings.Join(names, ", "))
}

func (p *Printer) amountsOf(effects record.EffectsToSend, wordSums func(facts.Sums) string) string {
	sums := facts.SumsOf(effects.Sums)
	toldSums := facts.SumsOf(effects.ToldSums)
	if !effects.IsCorrection {
		return p.inParentheses(sheetSum, sums)
	}
	// The members that a correction repeats as they were told would only hide the others.
	told := slices.DeleteFunc(slices.Clone(toldSums), func(sum facts.Sum) bool { return slices.Contains(sums, sum) })
	right := slices.DeleteFunc(sums, func(sum facts.Sum) bool { return slices.Contains(toldSums, sum) })
	switch {
	case len(told) > 0 && len(right) > 0:
		return p.S(sheetCorrectedSum, wordSums(right), wordSums(told))
	case len(told) > 0:
		return p.inParentheses(sheetRetractedSum, told)
	}
	return p.inParentheses(sheetRightSum, right)
}

func (p *Printer) inParentheses(format bilingual.Text, sums facts.Sums) string {
	if said := p.SumsByCurrency(sums); said != "" {
		return p.S(format, said)
	}
	return ""
}

func (p *Printer) heldBack(held record.HeldBack) string {
	reasons := heldEffects
	subject := CleanLine(held.Kind) + ": "
	if held.Kind == "" {
		reasons = heldRows
		subject = ""
	}
	said := subject + p.S(reasons[held.Reason], p.Int(held.Count))
	if len(held.Repairs) > 0 {
		said += " (" + CleanLine(strings.Join(held.Repairs, ", ")) + ")"
	}
	return said + p.inParentheses(sheetSum, facts.SumsOf(held.Sums))
}
