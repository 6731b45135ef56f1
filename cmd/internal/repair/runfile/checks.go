package runfile

import (
	"context"
	"maps"
	"slices"

	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/slips"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/tui/text"
)

// warnOfChecks says where a plan meets the handlers of the main configuration.
func (p *listPass) warnOfChecks(ctx context.Context) error {
	main := p.run.file.Main()
	if err := main.NoteDestinations(ctx, p.session.Pool); err != nil {
		return err
	}
	tables := map[string]string{}
	for _, count := range p.tally.Steps {
		step := count.Step
		if count.Work() == 0 {
			continue
		}
		if err := p.doubtCheckedProvider(ctx, step); err != nil {
			return err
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
		p.run.catchUpWithHandlers(ctx)
		p.session.Out.Fact(text.Text{"checked", "verificada"}, text.Text{
			"handler %s checks the table %s. A row that differs from its events afterwards is a finding, and no replay " +
				`rewrites it unasked; "reprise override add KEY" keeps it for good`,
			"o manipulador %s verifica a tabela %s. Uma linha que depois diferir dos seus eventos é um achado, e nenhum " +
				`replay a regrava sem que peçam; "reprise override add CHAVE" a mantém de vez`,
		}, handler, tables[handler])
	}
	return nil
}

func (p *listPass) doubtCheckedProvider(ctx context.Context, step *file.Step) error {
	main := p.run.file.Main()
	schedule, kind := main.CheckAt(step.Provider.Destinations())
	if kind == "" || step.IsUndo() {
		return nil
	}
	p.doubt(slips.CheckedProvider, text.Text{
		`step %s goes where the checked effect %s goes. If it makes up for lost ones, "reprise repair %s-DAY" is simpler. ` +
			"After this file, a missing one with the same address or id goes to review, provided that its event is archived",
		`o passo %s vai para onde vai o efeito verificado %s. Se ele repõe os perdidos, "reprise repair %s-DIA" é mais simples. ` +
			"Depois deste arquivo, um que falte com o mesmo endereço ou id vai para revisão, desde que o evento esteja arquivado",
	}, step.Name, kind, schedule)
	return p.doubtRepeats(ctx, p.simulation.ID, step)
}

// settleRepeats is for an interrupted apply. A check's approval may have sent its rest since its plan was shown.
func (r *fileRun) settleRepeats(ctx context.Context, list rowstore.List, apply replay.Replay) error {
	pass := r.newPass(list)
	for _, step := range r.file.Steps {
		if _, kind := r.file.Main().CheckAt(step.Provider.Destinations()); kind == "" || list.IsUndo() {
			continue
		}
		if err := pass.doubtRepeats(ctx, apply.Simulation, step); err != nil {
			return err
		}
	}
	return r.session.SettleDoubts(ctx, pass.findings)
}

func (p *listPass) doubtRepeats(ctx context.Context, plan string, step *file.Step) error {
	p.run.catchUpWithHandlers(ctx)
	main := p.run.file.Main()
	repeats, apply, err := main.SentByReplays(ctx, p.session.Pool, plan, step.Kind,
		step.Provider.Destinations())
	if repeats > 0 {
		p.doubt(slips.SentByReplay, text.Text{
			"%s {row|rows} of step %s {has|have} the address or id of an effect that a replay or a late consumer has sent there in the last " +
				`30 days, and may get it twice; see "reprise effects --replay %s"`,
			"%s {linha|linhas} do passo %s {tem|têm} o endereço ou id de um efeito que um replay ou um consumidor atrasado enviou para lá nos últimos " +
				`30 dias, e {pode|podem} recebê-lo duas vezes; veja "reprise effects --replay %s"`,
		}, repeats, step.Name, apply)
	}
	return err
}

// catchUpWithHandlers reads their sources, once in a run. The ledger connects a step only with an archived event, and a
// consumer that lags may reach the others before the next pass does.
func (r *fileRun) catchUpWithHandlers(ctx context.Context) {
	if r.hasCaughtUp || len(r.file.Main().Sources) == 0 {
		return
	}
	r.hasCaughtUp = true
	began, err := service.CatchUp(ctx, r.session.App, r.file.Main())
	unread := slices.Sorted(maps.Keys(r.file.Main().Sources))
	if err == nil {
		unread, err = repair.UnreadSources(ctx, r.session.Pool, unread, began)
	}
	if (err != nil || len(unread) > 0) && ctx.Err() == nil {
		r.session.Warn(text.Text{
			`not every source is read to its end, so a consumer that lags may repeat this repair's messages; run "reprise source pull" first`,
			`nem toda fonte foi lida até o fim, e um consumidor atrasado pode repetir as mensagens deste reparo; execute antes "reprise source pull"`,
		})
	}
}

// collectWrittenRows makes up for the scans that an apply has left out at its end, and forgets the rows that are right.
// The next check does both too, so a failure here only warns.
func (r *fileRun) collectWrittenRows(ctx context.Context) {
	main := r.file.Main()
	if !main.HasState() || len(r.file.Statements()) == 0 {
		return
	}
	err := main.CollectRepairedRows(ctx, r.session.Pool)
	if err == nil {
		err = main.ForgetRightRows(ctx, r.session.Pool, r.file.Name)
	}
	if err != nil && ctx.Err() == nil {
		r.session.Warn(text.Text{
			"the rows that this repair wrote are compared only by the next check: %s",
			"as linhas que este reparo gravou só são comparadas pela próxima verificação: %s",
		}, err)
	}
}
