package text

import (
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/batch/exports/match"
	"reprise.dev/reprise/schema/bilingual"
)

// LabelledLine is one fact of a preview, which the command line and the dashboard each lay out in their way.
type LabelledLine struct {
	Label bilingual.Text
	Said  string
}

// MatchGroup is one of the three groups of a preview, with its name.
type MatchGroup struct {
	match.Group
	Label, follows bilingual.Text
}

// MatchGroups returns the arrived, the absent and the unclear effects.
func (p *Printer) MatchGroups(preview match.Preview) []MatchGroup {
	confirmed := bilingual.Text{"to be confirmed", "a confirmar"}
	if preview.ReceiptColumn != "" {
		confirmed = bilingual.Text{"to be confirmed with their receipts", "a confirmar com os seus recibos"}
	}
	return []MatchGroup{
		{preview.Arrived, bilingual.Text{"arrived", "chegaram"}, confirmed},
		{preview.Absent, bilingual.Text{"absent", "ausentes"}, bilingual.Text{"to be sent again", "a reenviar"}},
		{preview.Unclear, bilingual.Text{"unclear", "em dúvida"}, bilingual.Text{"left in the queue", "ficam na fila"}},
	}
}

// Match describes what a provider's list shows: first the three groups, and then how the list was read.
func (p *Printer) Match(preview match.Preview) (lines []LabelledLine) {
	add := func(label bilingual.Text, said string) { lines = append(lines, LabelledLine{label, said}) }
	for _, group := range p.MatchGroups(preview) {
		said := p.Int(int64(len(group.Effects)))
		if len(group.Effects) > 0 {
			said += ", " + p.S(group.follows)
		}
		if sums := p.SumsByCurrency(group.Sums); sums != "" {
			said += " (" + sums + ")"
		}
		add(group.Label, said)
	}
	for _, doubt := range preview.Doubts {
		add(bilingual.Text{}, p.Int(doubt.Effects)+": "+p.Message(doubt.Why))
	}
	if _, waiting, wait := preview.Decidable(); waiting > 0 {
		add(bilingual.Text{"too early", "cedo"}, p.S(bilingual.Text{
			"%s cannot be decided while a call may still act; give the list again in %s",
			"%s sem decisão enquanto uma chamada ainda pode agir; informe a lista de novo em %s",
		}, p.Int(waiting), p.Duration(wait.Truncate(time.Second)+time.Second)))
	}
	for _, warning := range preview.Warnings {
		add(bilingual.Text{"warning", "atenção"}, p.Message(warning))
	}
	var columns []string
	for _, link := range slices.Concat(preview.Links, preview.Compared) {
		columns = append(columns, p.S(bilingual.Text{"%q has %s", "%q tem %s"}, link.Column, CleanLine(link.Member)))
	}
	columns = append(columns, p.S(bilingual.Text{"%q has the time", "%q tem o horário"}, preview.TimeColumn))
	if preview.ReceiptColumn != "" {
		columns = append(columns, p.S(bilingual.Text{"%q has the receipt", "%q tem o recibo"}, preview.ReceiptColumn))
	} else {
		columns = append(columns, p.S(bilingual.Text{"none is known to have the receipt", "nenhuma é sabidamente a do recibo"}))
	}
	add(bilingual.Text{"kind", "tipo"}, CleanLine(preview.Kind))
	add(bilingual.Text{"columns", "colunas"}, strings.Join(columns, "; "))
	counts := preview.Lines
	add(bilingual.Text{"lines", "linhas"}, p.S(bilingual.Text{
		"from %s to %s: %s matched, %s failed, %s unclear, %s of no effect", "de %s a %s: %s de efeitos, %s com falha, %s em dúvida, %s sem efeito",
	}, p.Time(preview.First), p.Time(preview.Last), p.Int(counts.Matched), p.Int(counts.Failed),
		p.Int(counts.Unclear), p.Int(counts.OfNoEffect)))
	return lines
}
