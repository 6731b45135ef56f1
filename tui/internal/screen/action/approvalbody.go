package action

import (
	"maps"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/form"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/screen"
)

// body has the sheet, the warnings and the details, in this sequence, because a small screen shows only the beginning.
func (d approvalDialog) body(values form.Values, w int) layout.Block {
	e := d.env
	if d.needsNewSheet(values) {
		return e.Paragraph(e.S(bilingual.Text{
			"These choices change what the apply does. Go on to see its new sheet; nothing is queued yet.",
			"Estas escolhas mudam o que a aplicação faz. Continue para ver o novo resumo; nada entra na fila ainda.",
		}), e.Theme.Text, w)
	}
	sheet, cutRequests := d.sheetBlock(values, w)
	return slices.Concat(sheet, d.warnings(w), d.details(values, w, cutRequests))
}

// sheetBlock has the table, what is held, and the requests. It also returns whole those requests that it has cut.
func (d approvalDialog) sheetBlock(values form.Values, w int) (lines layout.Block, cutRequests []string) {
	e := d.env
	table, parts := e.ApprovalSheet(d.preview, d.limitsOf(values))
	for i, line := range e.SumTable(table, w) {
		style := e.Theme.Text
		if i == 0 {
			style = e.Theme.Muted
		}
		// The dialog would cut a wider line, and with it a number.
		if text.Width(line) > w {
			lines = append(lines, e.Paragraph(strings.Join(strings.Fields(line), " "), style, w)...)
		} else {
			lines = append(lines, style.Render(line))
		}
	}
	var labelWidth int
	for _, part := range parts {
		labelWidth = max(labelWidth, text.Width(e.S(part.Label))+2)
	}
	// A dialog of 80 by 24 has fourteen lines above its fields, which a long table and its requests have to share.
	const smallWidth = 76
	const longTable = 7
	requestWidth := 2*(w-labelWidth) - 1
	if w <= smallWidth && len(table) > longTable {
		requestWidth = w - labelWidth
	}
	below := e.Facts()
	for _, part := range parts {
		label := part.Label
		style := e.Theme.Text
		if part.IsHeld {
			style = e.Theme.Warn
		}
		for _, line := range part.Lines {
			if part.IsExample && text.Width(line) > requestWidth {
				cutRequests = append(cutRequests, line)
				line = text.Truncate(line, requestWidth)
			}
			below.Add(label, line, style)
			label = bilingual.Text{}
		}
	}
	return append(lines, below.Block(w)...), cutRequests
}

// reminder counts what the sums of many kinds and currencies may have pushed off a small screen.
func (d approvalDialog) reminder() string {
	e := d.env
	var rows, effects int64
	for _, held := range d.sheet.Held {
		if held.Kind == "" {
			rows += held.Count
		} else {
			effects += held.Count
		}
	}
	var said []string
	if rows+effects > 0 {
		said = append(said, e.S(bilingual.Text{
			"held: %s {row|rows}, %s {effect|effects}", "retém %s {linha|linhas}, %s {efeito|efeitos}",
		}, e.Int(rows), e.Int(effects)))
	}
	const anyWidth = 80
	if _, count := d.listWarnings(anyWidth); count != "" {
		said = append(said, count)
	}
	return strings.Join(said, "; ")
}

// warnings begins with their number, so that a reader knows of those that are a page away.
func (d approvalDialog) warnings(w int) layout.Block {
	lines, count := d.listWarnings(w)
	if len(lines) == 0 {
		return nil
	}
	return append(layout.Block{d.env.Section(count, "", w)}, lines...)
}

// listWarnings also returns their number in words, unless there are none.
func (d approvalDialog) listWarnings(w int) (lines layout.Block, counted string) {
	e := d.env
	p := d.preview
	var said []string
	for _, warning := range slices.Concat(p.Warnings, p.Drift) {
		said = append(said, e.Message(warning))
	}
	if summary := p.Simulation.Summary; summary != nil && summary.GapCount > 0 {
		said = append(said, e.Gaps(summary))
	}
	if len(p.Moved) > 0 {
		said = append(said, e.S(text.ApproveMoved))
	}
	lines = screen.Attention(e, p.Simulation, w)
	for _, warning := range said {
		lines = append(lines, e.Paragraph(e.Theme.Warning+" "+warning, e.Theme.Warn, w)...)
	}
	if len(lines) == 0 {
		return nil, ""
	}
	beginsWarning := func(line string) bool {
		return strings.Contains(line, e.Theme.Warning+" ") || strings.Contains(line, e.Theme.Failed+" ")
	}
	count := len(lines) - len(slices.DeleteFunc(slices.Clone(lines), beginsWarning))
	return lines, e.S(bilingual.Text{"%s {warning|warnings}", "%s {aviso|avisos}"}, e.Int(int64(count)))
}

func (d approvalDialog) details(values form.Values, w int, requests []string) layout.Block {
	e := d.env
	p := d.preview
	simulation := p.Simulation
	facts := e.Facts()
	if simulation.Abilities().StandsAlone {
		facts.Add(bilingual.Text{"apply", "aplicação"}, text.Clean(p.NewID))
	}
	if limits := d.limitsOf(values); limits.Effects > 0 || simulation.Limits.Effects > 0 {
		facts.Add(text.LabelLimit, e.Limit(limits, simulation))
	}
	if keys := p.LeftOut.Orders; len(keys) > 0 {
		named := strings.Join(keys[:min(len(keys), 100)], ", ")
		facts.Add(text.LabelLeftOut, e.S(text.LeftOutOrders, text.Truncate(text.Clean(named), 300)))
	}
	for _, request := range requests {
		facts.Add(text.LabelRequest, request)
	}
	if p.Totals.Told > 0 {
		facts.Add(text.LabelTold, e.S(text.ApproveTold, e.Int(p.Totals.Told), e.Int(p.Totals.Corrected)), e.Theme.Warn)
		for _, sum := range p.Told {
			facts.Add(bilingual.Text{}, e.ToldSum(p.Totals.Shape.Measure, sum))
		}
	}
	for _, k := range p.Sends {
		facts.Add(text.LabelOldest, e.S(text.OldestOfKind, text.Clean(k.Kind), e.Time(k.Oldest), e.AgeInWords(k.Age)))
	}
	when := e.S(text.ApproveAtOnce)
	if p.Hours != "" {
		when = e.S(text.ApproveHours, text.Clean(p.Hours))
	}
	facts.Add(text.LabelSending, when).
		Add(text.LabelScope, e.Scope(simulation.Scope)).
		Add(text.LabelUTC, e.ScopeUTC(simulation.Scope)).
		Add(text.LabelRequestedBy, text.Clean(p.RequestedBy))
	lines := append(layout.Block{e.Section(e.S(bilingual.Text{"Details", "Detalhes"}), "", w)}, facts.Block(w)...)
	if summary := simulation.Summary; summary != nil && summary.GapsFrom != nil {
		lines = append(lines, e.Paragraph(e.S(text.AccountGapsFrom, e.Int(*summary.GapsFrom)), e.Theme.Muted, w)...)
	}
	for _, kind := range slices.Sorted(maps.Keys(p.Rules)) {
		lines = append(lines, e.Paragraph(text.Clean(kind)+": "+Rule(e, p.Rules[kind]), e.Theme.Muted, w)...)
	}
	return lines
}
