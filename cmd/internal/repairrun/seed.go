package repairrun

import (
	"context"
	"errors"
	"strings"

	"reprise.dev/reprise/batch/importer/value"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/schedule"
	"reprise.dev/reprise/batch/seed"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/flags"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/tui/text"
)

// seed records the files of --sent for a repair of archived events.
func (r *repairing) seed(ctx context.Context) error {
	if len(r.Sent) == 0 {
		return r.refuseOpenSeed(ctx)
	}
	return r.seedScope(ctx, r.Request.Scope)
}

func (r *repairing) seedOptions() (o seed.Options, err error) {
	o = seed.Options{
		Files: r.Sent, Handlers: r.Config.Handlers(), Rules: r.Config.Rules(), Logs: r.Config.SeedLogs(),
		Note: r.name, Origin: app.Origin(r.Version),
		Meanings: r.Meanings, SentFlag: sentIfFlag, ZoneFlag: "--sent-zone", StopIfUnclear: true,
	}
	if r.SentZone != "" {
		o.Zone, err = schedule.Zone(r.SentZone)
	}
	if err != nil {
		return o, exit.AsUsage(err)
	}
	err = r.Reading.ApplyTo(&o, r.App)
	return o, err
}

// seedScope records what the files have. It counts first, because a ledger with a part of an export looks seeded to a
// later run that lacks --sent, and because nothing may be recorded while a question is open.
func (r *repairing) seedScope(ctx context.Context, scope replay.Scope) error {
	o, err := r.seedOptions()
	if err != nil {
		return err
	}
	o.Scope = &scope
	found := new(seed.Report)
	r.report.Seed = found
	run := func() (seed.Report, error) { return service.RunSeed(ctx, r.App, r.out, o) }
	if r.Attended() && !r.Yes { // A yes to everything cannot tell which lines were sent.
		*found, err = r.out.SeedAsking(ctx, &o, run)
	} else {
		*found, err = run()
	}
	if err := r.refuseFlawedExport(o, *found, err); err != nil {
		return err
	}
	r.heading(text.Text{"Sent before", "Enviado antes"})
	hasNews := found.New+found.Settled+found.Amended+found.Reviews()+found.Receipts+found.Doubted > 0
	// An earlier run has shown these files. Their account is repeated only for a person who must answer a doubt.
	isRepeated := !hasNews && found.Known > 0 && r.Yes && !r.Verbose
	if !isRepeated {
		r.out.SeedLogs(*found)
	}
	if err := r.settleExportDoubts(ctx, *found, scope); err != nil {
		if isRepeated {
			r.out.SeedLogs(*found)
		}
		r.out.SeedFindings(*found)
		return err
	}
	o.Apply = hasNews
	if o.Apply {
		*found, err = run()
	}
	r.showSeeded(*found)
	return err
}

func (r *repairing) showSeeded(found seed.Report) {
	if !found.Applied && !found.Partial() && found.Known == found.Effects() && found.Known > 0 {
		r.out.Line(text.Text{
			"the ledger has what the files say already: %s {effect|effects}",
			"o ledger já tem o que os arquivos dizem: %s {efeito|efeitos}",
		}, found.Known)
		r.out.PrintUncompared(found)
	} else {
		r.out.PrintSeed(found)
	}
	for _, file := range found.Overrecorded {
		r.need("recorded-as-sent", file.Lines, "", text.Text{
			"Unsent lines of %s were recorded as sent before, so this repair does not send their effects.",
			"Linhas não enviadas de %s foram registradas antes como enviadas, por isso este reparo não envia seus efeitos.",
		}, file.File)
	}
	if failed := found.FailedLater + found.MayHaveFailed; failed > 0 && found.Applied {
		next := sheet.ResendFailedLater
		if found.FailedLater == 0 {
			next = "reprise review list"
		}
		r.need("failed-later", failed, next, text.Text{
			"The files show a failure for %s {effect|effects} that {was|were} done. Nothing is sent again without a reviewer.",
			"Os arquivos mostram uma falha para %s {efeito concluído|efeitos concluídos}. Nada é reenviado sem um revisor.",
		}, failed)
	}
}

// refuseFlawedExport ends a repair whose files could not be counted, or lack something for certain.
func (r *repairing) refuseFlawedExport(o seed.Options, found seed.Report, err error) error {
	if errors.Is(err, seed.ErrUnclear) {
		for _, column := range found.Unclear {
			r.need("unclear-column", 0, "", text.Text{"Nothing was recorded, because %s.", "Nada foi registrado, porque %s."},
				sheet.UnclearAdvice(column, sentIfFlag))
		}
		return exit.Silent(exit.Partial)
	}
	hasRejects := len(found.Rejects) > 0 && !o.SkipRejected
	if err == nil && !hasRejects && len(found.Empty)+len(found.Incomplete) == 0 && found.Withheld == 0 {
		return nil
	}
	if found.Lines > 0 || err == nil {
		r.heading(text.Text{"Sent before", "Enviado antes"})
		r.out.SeedLogs(found)
		r.out.PrintSeed(found)
	}
	if found.Rejected[value.CodeNoZone] > 0 {
		return r.stop("flawed-export", 0, "", text.Text{
			"The files have times without a zone, so nothing was recorded. Name it with --sent-zone; here --zone is " +
				"that of the window.",
			"Os arquivos têm horários sem fuso, por isso nada foi registrado. Informe-o com --sent-zone; aqui --zone é " +
				"o da janela.",
		})
	}
	if err != nil {
		return err
	}
	return r.stop("flawed-export", 0, r.seedByHand(o), text.Text{
		"%s may lack effects that have left, so nothing was recorded. Mend that, and run this command again.",
		"Em %s podem faltar efeitos que saíram, por isso nada foi registrado. Corrija isso, e repita este comando.",
	}, strings.Join(r.Sent, ", "))
}

// seedByHand returns the command that only counts the same files, or "" if it would need more than their meanings.
func (r *repairing) seedByHand(o seed.Options) string {
	if o.Scope.IsOfRepairFile() || r.Reading != (flags.Export{}) {
		return ""
	}
	command := "reprise ledger seed"
	for _, file := range r.Sent {
		command += " " + console.ShellWord(file)
	}
	return strings.TrimSpace(command + " " + sheet.MeaningFlags(o.Meanings, ""))
}

// settleExportDoubts asks a person whether the files are complete, if they do not show it. A script that repairs
// archived events is only warned, because earlier releases did not stop it.
func (r *repairing) settleExportDoubts(ctx context.Context, found seed.Report, scope replay.Scope) (err error) {
	for _, warning := range r.out.ToldWarnings(found) {
		r.warn(sheet.AsIs, warning)
	}
	doubts := r.out.ExportDoubts(found)
	if len(doubts) == 0 || r.IsSentComplete {
		return nil
	}
	for _, doubt := range doubts {
		r.warn(sheet.AsIs, doubt)
	}
	mayGoOn := !scope.IsOfRepairFile()
	if r.Attended() && !r.Yes {
		mayGoOn, err = r.out.Decides(ctx, r.out.Say(text.Text{
			"Is the export complete, so that the effects without a message never left?",
			"A exportação está completa, de modo que os efeitos sem mensagem nunca saíram?",
		}))
	}
	if err != nil || mayGoOn {
		return err
	}
	var lacking int64
	for _, log := range found.Logs {
		lacking += log.Account.WithoutMessage
	}
	return r.stop("export-doubt", lacking, "", text.Text{
		"The export does not show that the effects without a message never left, so nothing of it was recorded. Export " +
			"a longer period or mend match. If you know that they never left, add --sent-is-complete.",
		"A exportação não mostra que os efeitos sem mensagem nunca saíram, por isso nada dela foi registrado. Exporte " +
			"um período maior ou corrija match. Se você sabe que nunca saíram, acrescente --sent-is-complete.",
	})
}

// refuseOpenSeed stops a run without files after one that may have recorded only a part of them.
func (r *repairing) refuseOpenSeed(ctx context.Context) error {
	mayLack, err := repair.MayLackSeed(ctx, r.Pool, r.name)
	if err != nil || !mayLack {
		return err
	}
	r.need("interrupted-seed", 0, "", text.Text{
		"An earlier run may have recorded only a part of its files. Give them again with --sent.",
		"Uma execução anterior pode ter registrado só uma parte dos arquivos. Informe-os de novo com --sent.",
	})
	return exit.Silent(exit.Usage)
}
