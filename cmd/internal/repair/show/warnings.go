package show

import (
	"time"

	"reprise.dev/reprise/batch/jq"
	"reprise.dev/reprise/cmd/internal/repair/handler"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/tui/text"
)

// warnOfStandingSteps names what an undo will not take back, although its step has an undo.
func (p *Plan) warnOfStandingSteps() {
	if standing := p.Obstacles.SentBefore; standing.Count > 0 {
		p.Session.Warn(text.Text{
			"%s {step was|steps were} sent before the repair, and {is|are} not undone, unlike the other steps of those rows: %s",
			"%s {passo foi enviado|passos foram enviados} antes do reparo, e não {é desfeito|são desfeitos}, ao contrário dos " +
				"outros passos dessas linhas: %s",
		}, standing.Count, sheet.SomeKeys(standing.First, standing.Count))
	}
	if erased := p.Obstacles.Erased; erased.Count > 0 {
		p.Session.Warn(text.Text{
			"this plan lacks %s {step|steps} whose values are erased: %s",
			"este plano não tem %s {passo|passos} cujos valores foram apagados: %s",
		}, erased.Count, SomeKeys(erased))
	}
	if unended := p.Obstacles.Unended; unended.Count > 0 {
		p.Session.Warn(text.Text{
			"this plan lacks %s with a step that is still open: %s", "este plano não tem %s com um passo ainda em aberto: %s",
		}, p.Counted(unended.Count), sheet.SomeKeys(unended.First, unended.Count))
	}
}

// warnOfContracts names the contract that a known host lacks, and one that does not list a step's path.
func (p *Plan) warnOfContracts() {
	warn := func(name string, advice error) {
		if advice != nil {
			p.Session.Warn(text.Text{"%s: %s", "%s: %s"}, name, advice)
		}
	}
	for _, read := range p.Printer.File.Reads {
		warn(read.Name, read.Provider.AdviceOnContract())
	}
	for _, count := range p.Tally.Steps {
		warn(p.Printer.titleOf(count.Step), count.Step.Provider.AdviceOnContract())
	}
}

// warnOfNumbers names the amounts that a request would get wrong. A statement refuses a null, and computes exactly.
func (p *Plan) warnOfNumbers() {
	for _, count := range p.Tally.Steps {
		for _, sum := range count.ToDo {
			if sum.Nulls > 0 && !count.Step.IsStatement() {
				p.Session.Warn(text.Text{"%s is null in %s {row|rows} of step %s", "%s é nulo em %s {linha|linhas} do passo %s"},
					sum.Column, sum.Nulls, count.Step.Name)
			}
			if sum.HasFraction() && jq.Outline(count.Step.Provider.Request).HasArithmetic {
				p.Session.Warn(text.Text{
					"%s has decimal places, and the request of step %s computes in floating point, where 10.1 + 20.1 is " +
						"30.200000000000003. Select whole cents",
					"%s tem casas decimais, e a chamada do passo %s calcula em ponto flutuante, onde 10.1 + 20.1 dá " +
						"30.200000000000003. Selecione centavos inteiros",
				}, sum.Column, count.Step.Name)
			}
		}
	}
}

func (p *Plan) warnOfUnreadExport() {
	for _, count := range p.Tally.Steps {
		if len(p.Session.Sent) > 0 && p.List == rowstore.Rows && count.Step.Per != "" && count.Step.Effect.Log != nil {
			p.Session.Warn(text.Text{
				"the export for step %s is read once the rows have ended, so the count may fall, and each run needs --sent",
				"a exportação do passo %s é lida quando as linhas terminam; a contagem pode cair, e cada execução precisa de --sent",
			}, count.Step.Name)
		}
	}
}

// WarnOfSlowQuery is silent for a plan that a single reading covers.
func (p *Plan) WarnOfSlowQuery(h *handler.Handler) {
	const rowsOfOneReading = 256
	took := p.Printer.File.SlowAsking()
	if took == 0 || p.Tally.Work <= rowsOfOneReading {
		return
	}
	cost := text.Text{
		"rows takes %s even for a few ids. It runs again after every 5 seconds of sending, or every %s rows",
		"rows leva %s mesmo para poucos ids. Ela é repetida a cada 5 segundos de envio, ou a cada %s linhas",
	}
	rows := p.Session.Config.Run.Chunk
	if atOnce, _ := h.RecheckLimits(); atOnce > 0 {
		rows = min(rows, atOnce)
	}
	p.Session.Out.Fact(text.Text{"cost", "custo"}, cost, took.Round(10*time.Millisecond).String(), rows)
}
