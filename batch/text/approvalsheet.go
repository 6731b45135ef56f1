package text

import (
	"slices"
	"strings"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/facts"
	"reprise.dev/reprise/schema/bilingual"
)

// SheetPart is a part of an approval below its table. Its lines are clean, and not yet wrapped.
type SheetPart struct {
	Label bilingual.Text
	Lines []string
	// IsHeld marks the part about what the apply will not do.
	IsHeld bool
	// IsExample marks the requests, of which a small screen shows only the beginning.
	IsExample bool
}

// ApprovalSheet words what an apply will write and send as a table, and below it what it holds back and one request of
// each kind. limits are those that the approver has chosen.
func (p *Printer) ApprovalSheet(preview record.ApprovalPreview, limits record.Limits) (SumTable, []SheetPart) {
	sheet := preview.AsSheet()
	measure := preview.Totals.Shape.Measure
	table := p.rowLines(sheet.Rows, measure)
	writes := SheetPart{Label: labelWrites}
	sends := SheetPart{Label: labelSends}
	if len(table) == 0 && !preview.Simulation.EffectsOnly() {
		writes.Lines = []string{p.S(sheetNoRow)}
	}
	if all := sheet.CountEffects(record.Limits{}); all == 0 {
		sends.Lines = []string{p.S(sheetNoEffect)}
	} else if sheet.CountEffects(limits) < all {
		sends.Lines = []string{p.S(sheetLimited, p.Int(limits.Effects), p.Int(all))}
	}
	besides := SheetPart{Label: labelBesides, Lines: p.doubtsOfFigures(sheet)}
	examples := SheetPart{Label: LabelRequest, IsExample: true}
	for _, effects := range sheet.Effects {
		kind := CleanLine(effects.Kind)
		amounts, others := amountLines(effects, measure)
		table = append(table, p.LinesOfKind(p.S(sheetSend, kind), effects.Count, amounts)...)
		examples.Lines = append(examples.Lines, p.exampleOf(effects))
		if said := p.SumsByCurrency(others); said != "" {
			table[len(table)-1].Remark = p.S(sheetOtherSums, said)
		}
		if effects.IsStopped {
			sends.Lines = append(sends.Lines, p.S(sheetStopped, kind))
		}
	}
	holds := SheetPart{Label: labelHolds, Lines: p.allHeldBack(sheet.Held), IsHeld: true}
	parts := []SheetPart{writes, sends, besides, holds, examples}
	return table, slices.DeleteFunc(parts, func(part SheetPart) bool { return len(part.Lines) == 0 })
}

// doubtsOfFigures says in which ways the apply may do something else than the table says.
func (p *Printer) doubtsOfFigures(sheet record.ApprovalSheet) (said []string) {
	if sheet.LaterEvents > 0 {
		said = append(said, p.S(sheetLaterEvents, p.Int(sheet.LaterEvents)))
	}
	if sheet.RowsOnNewBasis > 0 {
		said = append(said, p.S(sheetNewBasis, p.Int(sheet.RowsOnNewBasis)))
	}
	if sheet.IsUpperBound {
		said = append(said, p.S(sheetUpperBound))
	}
	return said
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

// exampleOf says where the effects of a kind go, and shows the first of them.
func (p *Printer) exampleOf(effects record.EffectsToSend) string {
	const widestRequest = 600
	said := p.S(sheetEffects, CleanLine(effects.Kind), CleanLine(effects.Provider)) + p.recipientsOf(effects)
	example := effects.Example
	shown := example.Request
	if shown == nil {
		shown = example.Content
	}
	switch {
	case !example.Error.IsZero():
		return said + ": " + p.Message(example.Error)
	case len(shown) == 0:
		return said
	}
	said += ": " + Truncate(CleanLine(string(shown)), widestRequest)
	if example.Needs != "" {
		said += p.S(sheetNeeds, CleanLine(example.Needs))
	}
	return said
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
	if sums := p.SumsByCurrency(facts.SumsOf(held.Sums)); sums != "" {
		said += p.S(sheetSum, sums)
	}
	return said
}
