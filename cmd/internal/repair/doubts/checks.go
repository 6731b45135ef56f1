package doubts

import (
	"context"
	"maps"
	"slices"

	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/schema/bilingual"
)

// doubtCheckedSteps says where a plan meets the handlers of the main configuration.
func (p *Detector) doubtCheckedSteps(ctx context.Context) error {
	main := p.Printer.File.Main()
	if err := main.NoteDestinations(ctx, p.Session.Pool); err != nil {
		return err
	}
	tables := map[string]string{}
	for _, count := range p.Tally.Steps {
		step := count.Step
		if count.Work() == 0 {
			continue
		}
		if err := p.doubtCheckedProvider(ctx, step); err != nil {
			return err
		}
		if step.IsStatement() && main.HasState() {
			written, err := main.TablesWrittenBy(ctx, p.Session.Pool, step.Provider.Statement)
			if err != nil {
				p.Session.Warn(bilingual.Text{"a handler's table cannot be read: %s", "a tabela de um manipulador não pode ser lida: %s"}, err)
			}
			maps.Copy(tables, written)
		}
	}
	for _, handler := range slices.Sorted(maps.Keys(tables)) {
		p.CatchUp(ctx)
		p.Session.Out.Fact(bilingual.Text{"checked", "verificada"}, bilingual.Text{
			"handler %s checks the table %s. A row that differs from its events afterwards is a finding, and no replay " +
				`rewrites it unasked; "reprise override add KEY" keeps it for good`,
			"o manipulador %s verifica a tabela %s. Uma linha que depois diferir dos seus eventos é um achado, e nenhum " +
				`replay a regrava sem que peçam; "reprise override add CHAVE" a mantém de vez`,
		}, handler, tables[handler])
	}
	return nil
}

func (p *Detector) doubtCheckedProvider(ctx context.Context, step *file.Step) error {
	main := p.Printer.File.Main()
	schedule, kind := main.CheckAt(step.Provider.Destinations())
	if kind == "" || step.IsUndo() {
		return nil
	}
	p.doubt(slips.CheckedProvider, bilingual.Text{
		`step %s goes where the checked effect %s goes. If it makes up for lost ones, "reprise repair %s-DAY" is simpler. ` +
			"After this file, a missing one with the same address or id goes to review, provided that its event is archived",
		`o passo %s vai para onde vai o efeito verificado %s. Se ele repõe os perdidos, "reprise repair %s-DIA" é mais simples. ` +
			"Depois deste arquivo, um que falte com o mesmo endereço ou id vai para revisão, desde que o evento esteja arquivado",
	}, step.Name, kind, schedule)
	return p.doubtRepeats(ctx, step)
}

func (p *Detector) doubtRepeats(ctx context.Context, step *file.Step) error {
	p.CatchUp(ctx)
	main := p.Printer.File.Main()
	repeats, apply, err := main.SentByReplays(ctx, p.Session.Pool, p.ID, step.Kind,
		step.Provider.Destinations())
	if repeats > 0 {
		p.doubt(slips.SentByReplay, bilingual.Text{
			"%s {row|rows} of step %s {has|have} the address or id of an effect that a replay or a late consumer has sent there in the last " +
				`30 days, and may get it twice; see "reprise effects --replay %s"`,
			"%s {linha|linhas} do passo %s {tem|têm} o endereço ou id de um efeito que um replay ou um consumidor atrasado enviou para lá nos últimos " +
				`30 dias, e {pode|podem} recebê-lo duas vezes; veja "reprise effects --replay %s"`,
		}, repeats, step.Name, apply)
	}
	return err
}
