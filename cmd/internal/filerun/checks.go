package filerun

import (
	"context"
	"maps"
	"slices"

	"reprise.dev/reprise/batch/slips"
	"reprise.dev/reprise/tui/text"
)

// warnOfChecks says where a plan meets the handlers of the main configuration.
func (p *listPass) warnOfChecks(ctx context.Context) error {
	main := p.run.file.Main()
	tables := map[string]string{}
	for _, count := range p.tally.Steps {
		step := count.Step
		if count.Work() == 0 {
			continue
		}
		if schedule, kind := main.CheckAt(step.Provider.Destination()); kind != "" && !step.IsUndo() {
			p.doubt(slips.CheckedProvider, text.Text{
				`step %s goes where the checked effect %s goes. If it makes up for lost ones, "reprise repair %s-DAY" is ` +
					"simpler. After this file, a missing one with the same address or id goes to review",
				`o passo %s vai para onde vai o efeito verificado %s. Se ele repõe os perdidos, "reprise repair %s-DIA" é ` +
					"mais simples. Depois deste arquivo, um que falte com o mesmo endereço ou id vai para revisão",
			}, step.Name, kind, schedule)
		}
		if step.IsStatement() && main.HasState() {
			written, err := main.TablesWrittenBy(ctx, p.session.Pool, step.Provider.Statement)
			if err != nil {
				p.session.Warn(text.Text{"a handler's table cannot be read: %s", "a tabela de um manipulador não pode ser lida: %s"}, err)
			}
			maps.Copy(tables, written)
		}
	}
	for _, handler := range slices.Sorted(maps.Keys(tables)) {
		p.session.Out.Fact(text.Text{"checked", "verificada"}, text.Text{
			"handler %s checks the table %s. A row that differs from its events afterwards is a finding, and no replay " +
				`rewrites it unasked; "reprise override add KEY" keeps it for good`,
			"o manipulador %s verifica a tabela %s. Uma linha que depois diferir dos seus eventos é um achado, e nenhum " +
				`replay a regrava sem que peçam; "reprise override add CHAVE" a mantém de vez`,
		}, handler, tables[handler])
	}
	return main.NoteDestinations(ctx, p.session.Pool)
}

// collectWrittenRows makes up for the scans that an apply has left out at its end.
func (r *fileRun) collectWrittenRows(ctx context.Context) {
	if main := r.file.Main(); main.HasState() && len(r.file.Statements()) > 0 {
		if err := main.CollectRepairedRows(ctx, r.session.Pool); err != nil && ctx.Err() == nil {
			r.session.Warn(text.Text{
				"the rows that this repair wrote are noted only by the next check: %s",
				"as linhas que este reparo gravou só são anotadas pela próxima verificação: %s",
			}, err)
		}
	}
}
