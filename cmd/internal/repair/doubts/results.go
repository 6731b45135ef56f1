package doubts

import (
	"context"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/repair/needs"
	"reprise.dev/reprise/cmd/internal/repair/planner"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/cmd/internal/repair/show"
	"reprise.dev/reprise/schema/bilingual"
)

// doubtEqualResults is for the work that another repair has done under other ids or in another spelling.
func (p *Detector) doubtEqualResults(context.Context) error {
	const widestExample = 200
	for _, repeat := range p.Tally.Repeats {
		isNamedByID := slices.ContainsFunc(p.Repeats, func(byID planner.Repeat) bool {
			return byID.Step == repeat.Step && byID.Earlier == repeat.Earlier && byID.Rows.Count >= repeat.Rows.Count
		})
		if isNamedByID {
			continue
		}
		p.doubt(slips.OtherRepair, bilingual.Text{
			"%s would do for %s {row|rows} just what %s has done in the last 30 days, or is about to: %s. Leave {it|them} " +
				"out of the query, unless that is meant. The first has %s",
			"%s faria para %s {linha|linhas} exatamente o que %s fez nos últimos 30 dias, ou está para fazer: %s. " +
				"{Deixe-a|Deixe-as} fora da consulta, a menos que seja de propósito. A primeira tem %s",
		}, repeat.Step, repeat.Rows.Count, repeat.Earlier, show.SomeKeys(repeat.Rows),
			text.Truncate(text.CleanLine(strings.TrimSpace(repeat.Example)), widestExample))
	}
	return nil
}

// doubtUnacceptedResults is [Detector.doubtEqualResults] for an approved apply. It raises nothing if the approval has
// accepted that doubt.
func (p *Detector) doubtUnacceptedResults(ctx context.Context) error {
	if len(p.Tally.Repeats) == 0 {
		return nil
	}
	record, err := slips.ReadRecord(ctx, p.Session.Pool, p.Tally.Repeats[0].Step)
	if err != nil || slices.Contains(record.Accepted, string(slips.OtherRepair)) {
		return err
	}
	return p.doubtEqualResults(ctx)
}

// doubtOwnWrites raises a doubt if the repair's own writes may have changed the values of rows, and no reading at their
// turn would notice.
func (p *Detector) doubtOwnWrites(ctx context.Context) error {
	const name = slips.Name(needs.OwnWrites)
	file := p.Printer.File
	used := strings.Join(file.OwnWrites().Used, ", ")
	if p.List != rowstore.Rows || used == "" {
		return nil
	}
	hasJoinedRows, err := p.Printer.Planner.HasJoinedRows(ctx)
	if hasJoinedRows {
		p.doubt(name, bilingual.Text{
			"rows have joined the plan after the repair began to write, so their %s may be its own doing. That is right for a " +
				"balance that several rows add to, and wrong for two values that are swapped",
			"linhas entraram no plano depois de o reparo começar a gravar, por isso o valor de %s pode ser obra dele. Isso está " +
				"certo para um saldo a que várias linhas somam, e errado para uma troca de dois valores",
		}, used)
	}
	if file.OwnWrites().NeedsSequence && p.Tally.HalfDone.Count > 0 && p.Tally.Overdue.Count > 0 {
		p.doubt(name, bilingual.Text{
			"%s {row has|rows have} begun, and would go on with the planned %s, which later rows may have changed since: %s. " +
				`If that value is outdated, mend the row by hand, and give its step up with "reprise review decide KEY discard"`,
			"%s {linha começou, e continuaria|linhas começaram, e continuariam} com o %s planejado, que linhas posteriores podem " +
				`ter mudado: %s. Se o valor é antigo, corrija a linha à mão, e desista do passo com "reprise review decide CHAVE discard"`,
		}, p.Tally.HalfDone.Count, used, show.SomeKeys(p.Tally.HalfDone))
	}
	return err
}
