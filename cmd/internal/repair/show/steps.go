package show

import (
	"maps"
	"strings"

	"reprise.dev/reprise/batch/base/money"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/repair/counts"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/schema/bilingual"
)

// showStepsToDo prints the table of an approval, with a line for each step, amount and currency.
func (p *Plan) showStepsToDo() {
	out := p.Session.Out
	var table text.SumTable
	for _, count := range p.Tally.Steps {
		var lines text.SumTable
		if out.Shows(count.Work()) {
			lines = p.sumLines(count)
		}
		lines = out.LinesOfKind(text.CleanLine(p.Printer.titleOf(count.Step)), count.Work(), lines)
		lines[0].Remark = strings.TrimPrefix(lines[0].Remark+"  "+p.wayOf(count), "  ")
		table = append(table, lines...)
	}
	out.PrintSumTable(table)
}

// wayOf says where a step goes, and what has become of it so far.
func (p *Plan) wayOf(count *counts.StepCount) string {
	out := p.Session.Out
	way := out.Say(bilingual.Text{"statement", "comando"})
	if !count.Step.IsStatement() {
		way = text.CleanLine(count.Step.Destination())
	}
	if count.Step.Per != "" {
		way += out.Say(bilingual.Text{", once per %s", ", uma vez por %s"}, count.Step.Per)
	}
	before := maps.Clone(count.Outcomes)
	delete(before, rowstore.Unsent)
	if said := p.Printer.outcomes(before); said != "" {
		way += out.Say(bilingual.Text{"; so far: %s", "; até agora: %s"}, said)
	}
	return way
}

// sumLines returns the sums of a step's columns, and those of its requests that no column has.
func (p *Plan) sumLines(count *counts.StepCount) (lines text.SumTable) {
	out := p.Session.Out
	for _, sum := range count.ToDo {
		if money.NamesIdentifier(sum.Column) {
			continue
		}
		for currency, part := range sum.Parts() {
			line := text.SumLine{Notation: money.NotationOf(sum.Column, "", currency, part.Total()), After: part.Total()}
			// The rows of a group may differ in their currencies, so only a row's own step can be counted by them.
			if count.Step.Per == "" {
				line.Count = part.Count
			}
			line.Remark = p.rangeOf(part, line.Notation)
			lines = append(lines, line)
		}
	}
	for _, sum := range count.RequestsToDo {
		total := sum.Total.String()
		lines = append(lines, text.SumLine{
			Notation: money.NotationOf(sum.Member, "", sum.Currency, total), After: total,
			Remark: out.S(bilingual.Text{"(in the requests)", "(nas chamadas)"}),
		})
	}
	return lines
}

// rangeOf writes the least and the greatest value of a sum, because a single wrong row shows in those.
func (p *Plan) rangeOf(sum *counts.Sum, notation money.Notation) string {
	out := p.Session.Out
	bare := money.Notation{Places: notation.Places}
	switch least, greatest := sum.Range(); least {
	case "":
		return ""
	case greatest:
		return out.S(bilingual.Text{"(each %s)", "(cada %s)"}, out.Amount(bare, least.String()))
	default:
		return out.S(bilingual.Text{"(%s to %s)", "(%s a %s)"},
			out.Amount(bare, least.String()), out.Amount(bare, greatest.String()))
	}
}
