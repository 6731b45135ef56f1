package show

import (
	"strings"
	"time"

	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

// warnOfStandingSteps names what an undo will not take back, although its step has an undo.
func (p *Plan) warnOfStandingSteps() {
	if standing := p.Obstacles.SentBefore; standing.Count > 0 {
		p.Session.Warn(bilingual.Text{
			"%s {step was|steps were} sent before the repair, and {is|are} not undone, unlike the other steps of those rows: %s",
			"%s {passo foi enviado|passos foram enviados} antes do reparo, e não {é desfeito|são desfeitos}, ao contrário dos " +
				"outros passos dessas linhas: %s",
		}, standing.Count, sheet.SomeKeys(standing.First, standing.Count))
	}
	if erased := p.Obstacles.Erased; erased.Count > 0 {
		p.Session.Warn(bilingual.Text{
			"this plan lacks %s {step|steps} whose values are erased: %s",
			"este plano não tem %s {passo|passos} cujos valores foram apagados: %s",
		}, erased.Count, SomeKeys(erased))
	}
	if unended := p.Obstacles.Unended; unended.Count > 0 {
		p.Session.Warn(bilingual.Text{
			"this plan lacks %s with a step that is still open: %s", "este plano não tem %s com um passo ainda em aberto: %s",
		}, p.Counted(unended.Count), sheet.SomeKeys(unended.First, unended.Count))
	}
}

// warnOfContracts prints the advice on the contract of each read and step, as for a known host without "like", or for a
// path that the contract does not list.
func (p *Plan) warnOfContracts() {
	warn := func(name string, advice error) {
		if advice != nil {
			p.Session.Warn(bilingual.Text{"%s: %s", "%s: %s"}, name, advice)
		}
	}
	for _, read := range p.Printer.File.Reads {
		warn(read.Name, read.Provider.AdviceOnContract())
	}
	for _, count := range p.Tally.Steps {
		warn(p.Printer.titleOf(count.Step), count.Step.Provider.AdviceOnContract())
	}
}

// warnOfNumbers names the amounts that are null. Statements need no such warning, because they refuse a null.
func (p *Plan) warnOfNumbers() {
	for _, count := range p.Tally.Steps {
		for _, sum := range count.ToDo {
			if sum.Nulls > 0 && !count.Step.IsStatement() {
				p.Session.Warn(bilingual.Text{"%s is null in %s {row|rows} of step %s", "%s é nulo em %s {linha|linhas} do passo %s"},
					sum.Column, sum.Nulls, count.Step.Name)
			}
		}
	}
}

func (p *Plan) warnOfUnreadExport() {
	for _, count := range p.Tally.Steps {
		if len(p.Session.Sent) > 0 && p.List == rowstore.Rows && count.Step.Per != "" && count.Step.Effect.Log != nil {
			p.Session.Warn(bilingual.Text{
				"the export for step %s is read once the rows have ended, so the count may fall, and each run needs --sent",
				"a exportação do passo %s é lida quando as linhas terminam; a contagem pode cair, e cada execução precisa de --sent",
			}, count.Step.Name)
		}
	}
}

// PrintReadingCosts says where a row cannot be read a moment before its first step, or where that slows the repair.
func (p *Plan) PrintReadingCosts() {
	file := p.Printer.File
	if p.List.IsUndo() || (p.List == rowstore.Groups && file.Steps[0].Per == "") {
		return
	}
	out := p.Session.Out
	label := bilingual.Text{"cost", "custo"}
	took := file.SlowAsking().Round(10 * time.Millisecond)
	switch guarded := file.OwnWrites(); {
	case took > 0 && guarded.ReachesOthers:
		out.Fact(label, bilingual.Text{
			"rows takes %s even for a few ids. It runs again for each row, because the statements may change other rows. An index that finds a row by its id makes that quick",
			"rows leva %s mesmo para poucos ids. Ela é repetida para cada linha, pois os comandos podem mudar outras linhas. Um índice que ache a linha pelo id torna isso rápido",
		}, took.String())
	case took > 0:
		out.Fact(label, bilingual.Text{
			"rows takes %s even for a few ids, so a row's reading may be %s old at its first step. If nobody changes these rows now, that does no harm; otherwise add an index that finds a row by its id",
			"rows leva %s mesmo para poucos ids, por isso a leitura de uma linha pode ter %s no primeiro passo. Se ninguém altera essas linhas agora, isso não faz mal; senão, crie um índice que ache a linha pelo id",
		}, took.String(), file.FreshFor().Round(10*time.Millisecond).String())
	}
	if file.OwnWrites().NeedsSequence {
		out.Fact(label, bilingual.Text{
			"the rows go one at a time, because a later step may change %s in other rows",
			"as linhas vão uma por vez, pois um passo posterior pode mudar %s em outras linhas",
		}, strings.Join(file.OwnWrites().Used, ", "))
	}
	if took := p.Printer.Planner.Asker.UsualTime(); took > file.FreshFor() {
		out.Fact(label, bilingual.Text{
			"the reads take %s for a row, so their answer may be that old at its first step. That matters only if others work on these rows now",
			"as leituras levam %s por linha, por isso a resposta pode ter essa idade no primeiro passo. Isso só importa se outros mexem nessas linhas agora",
		}, took.Round(10*time.Millisecond).String())
	}
}
