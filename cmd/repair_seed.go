package cmd

import (
	"context"
	"errors"
	"strings"

	"reprise.dev/reprise/batch/importer/value"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/schedule"
	"reprise.dev/reprise/batch/seed"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/tui/text"
)

// seed records the files of --sent for a repair of archived events.
func (r *repairing) seed(ctx context.Context) error {
	if len(r.sent) == 0 {
		return r.refuseOpenSeed(ctx)
	}
	return r.seedScope(ctx, r.request.Scope)
}

func (r *repairing) seedOptions() (o seed.Options, err error) {
	o = seed.Options{
		Files: r.sent, Handlers: r.config.Handlers(), Rules: r.config.Rules(), Logs: r.config.SeedLogs(),
		Note: r.name, Origin: origin(r.version),
		Meanings: r.meanings, SentFlag: sentIfFlag, ZoneFlag: "--sent-zone", StopIfUnclear: true,
	}
	if r.sentZone != "" {
		o.Zone, err = schedule.Zone(r.sentZone)
	}
	if err != nil {
		return o, usageError{err}
	}
	err = r.reading.applyTo(&o, r.app)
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
	run := func() (seed.Report, error) { return r.runSeed(ctx, r.out, o) }
	if r.attended() && !r.yes { // A yes to everything cannot tell which lines were sent.
		*found, err = r.out.seedAsking(ctx, &o, run)
	} else {
		*found, err = run()
	}
	if err := r.refuseFlawedExport(o, *found, err); err != nil {
		return err
	}
	r.heading(text.Text{"Sent before", "Enviado antes"})
	r.out.seedLogs(*found)
	if err := r.settleExportDoubts(ctx, *found, scope); err != nil {
		r.out.seedFindings(*found)
		return err
	}
	o.Apply = found.New+found.Settled+found.Amended+found.Reviews()+found.Receipts+found.Doubted > 0
	if o.Apply {
		*found, err = run()
	}
	r.showSeeded(*found)
	return err
}

func (r *repairing) showSeeded(found seed.Report) {
	if !found.Applied && !found.Partial() && found.Known == found.Effects() && found.Known > 0 {
		r.out.line(text.Text{
			"the ledger has what the files say already: %s {effect|effects}",
			"o ledger já tem o que os arquivos dizem: %s {efeito|efeitos}",
		}, found.Known)
		r.out.printUncompared(found)
	} else {
		r.out.printSeed(found)
	}
	for _, file := range found.Overrecorded {
		r.need("recorded-as-sent", file.Lines, "", text.Text{
			"Unsent lines of %s were recorded as sent before, so this repair does not send their effects.",
			"Linhas não enviadas de %s foram registradas antes como enviadas, por isso este reparo não envia seus efeitos.",
		}, file.File)
	}
	if failed := found.FailedLater + found.MayHaveFailed; failed > 0 && found.Applied {
		next := resendFailedLater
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
				unclearAdvice(column, sentIfFlag))
		}
		return silent(exitPartial)
	}
	hasRejects := len(found.Rejects) > 0 && !o.SkipRejected
	if err == nil && !hasRejects && len(found.Empty)+len(found.Incomplete) == 0 && found.Withheld == 0 {
		return nil
	}
	if found.Lines > 0 || err == nil {
		r.heading(text.Text{"Sent before", "Enviado antes"})
		r.out.seedLogs(found)
		r.out.printSeed(found)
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
	}, strings.Join(r.sent, ", "))
}

// seedByHand returns the command that only counts the same files, or "" if it would need more than their meanings.
func (r *repairing) seedByHand(o seed.Options) string {
	if o.Scope.IsOfRepairFile() || r.reading != (exportFlags{}) {
		return ""
	}
	command := "reprise ledger seed"
	for _, file := range r.sent {
		command += " " + shellWord(file)
	}
	return strings.TrimSpace(command + " " + meaningFlags(o.Meanings, ""))
}

// settleExportDoubts asks a person whether the files are complete, if they do not show it. A script that repairs
// archived events is only warned, because earlier releases did not stop it.
func (r *repairing) settleExportDoubts(ctx context.Context, found seed.Report, scope replay.Scope) (err error) {
	for _, warning := range r.out.toldWarnings(found) {
		r.warn(asIs, warning)
	}
	doubts := r.out.exportDoubts(found)
	if len(doubts) == 0 || r.isSentComplete {
		return nil
	}
	for _, doubt := range doubts {
		r.warn(asIs, doubt)
	}
	mayGoOn := !scope.IsOfRepairFile()
	if r.attended() && !r.yes {
		mayGoOn, err = r.out.decides(ctx, r.out.say(text.Text{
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
	mayLack, err := repair.MayLackSeed(ctx, r.pool, r.name)
	if err != nil || !mayLack {
		return err
	}
	r.need("interrupted-seed", 0, "", text.Text{
		"An earlier run may have recorded only a part of its files. Give them again with --sent.",
		"Uma execução anterior pode ter registrado só uma parte dos arquivos. Informe-os de novo com --sent.",
	})
	return silent(exitUsage)
}
