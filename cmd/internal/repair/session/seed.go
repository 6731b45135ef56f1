package session

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/exports/seed"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/flags"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/needs"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

func (s *Session) SeedOptions() (o seed.Options, err error) {
	o = seed.Options{
		Files: s.Sent, Handlers: s.Config.Handlers(), Rules: s.Config.Rules(), Logs: s.Config.SeedLogs(),
		Note: s.Name, Origin: app.Origin(s.Version),
		Meanings: s.Meanings, SentFlag: sentIfFlag, ZoneFlag: "--sent-zone", StopIfUnclear: true,
	}
	if s.SentZone != "" {
		o.Zone, err = schedule.Zone(s.SentZone)
	}
	if err != nil {
		return o, exit.AsUsage(err)
	}
	err = s.Reading.ApplyTo(&o, s.App)
	return o, err
}

// SeedScope records in the ledger what the files of --sent show as sent. If that fails, it marks the repair's earlier
// plans, so that nobody approves one without learning of the export.
func (s *Session) SeedScope(ctx context.Context, scope record.Scope) error {
	err := s.recordExport(ctx, scope)
	isInterruptedEarly := ctx.Err() != nil && !s.exportShowsSentEffects()
	if err != nil && !isInterruptedEarly {
		return cmp.Or(s.stopOpenPlans(context.WithoutCancel(ctx)), err)
	}
	return err
}

// recordExport reads the files once to count, and then again to record. Nothing may be recorded while a question is
// open, and a ledger with only a part of an export would look seeded to a later run that lacks --sent.
func (s *Session) recordExport(ctx context.Context, scope record.Scope) error {
	o, err := s.SeedOptions()
	if err != nil {
		return err
	}
	o.Scope = &scope
	o.EachSkipped = s.EachSkipped
	found := new(seed.Report)
	s.Report.Seed = found
	run := func() (seed.Report, error) { return service.RunSeed(ctx, s.App, s.Out, o) }
	if s.IsAsked() { // A yes to everything cannot tell which lines were sent.
		*found, err = s.Out.SeedAsking(ctx, &o, run)
	} else {
		*found, err = run()
	}
	if s.NoteUnreadExport != nil && s.exportShowsSentEffects() {
		err = cmp.Or(s.NoteUnreadExport(context.WithoutCancel(ctx), endsOfLogs(*found)), err)
	}
	if err := s.refuseFlawedExport(o, *found, err); err != nil {
		return err
	}
	s.Heading(bilingual.Text{"Sent before", "Enviado antes"})
	hasNews := found.New+found.Settled+found.Amended+found.Reviews()+found.Receipts+found.Doubted > 0 ||
		found.FailedReceipts > 0
	// If an earlier run has shown these files, their counts are printed again only for a person who must answer a
	// doubt.
	isRepeated := !hasNews && found.Known > 0 && (s.Yes || s.isExportApproved()) && !s.Verbose
	if !isRepeated {
		s.Out.SeedLogs(*found)
	}
	if err := s.settleExportDoubts(ctx, *found); err != nil {
		if isRepeated {
			s.Out.SeedLogs(*found)
		}
		s.Out.SeedFindings(*found)
		return err
	}
	o.Apply = hasNews
	if o.Apply {
		*found, err = run()
	}
	s.showSeeded(*found)
	return err
}

func (s *Session) showSeeded(found seed.Report) {
	if !found.Applied && !found.Partial() && found.Known == found.Effects() && found.Known > 0 {
		s.Out.Line(bilingual.Text{
			"the ledger has what the files say already: %s {effect|effects}",
			"o ledger já tem o que os arquivos dizem: %s {efeito|efeitos}",
		}, found.Known)
		s.Out.PrintUncompared(found)
	} else {
		s.Out.PrintSeed(found)
	}
	for _, file := range found.Overrecorded {
		s.Need(needs.RecordedAsSent, file.Lines, "", bilingual.Text{
			"Unsent lines of %s were recorded as sent before, so this repair does not send their effects.",
			"Linhas não enviadas de %s foram registradas antes como enviadas, por isso este reparo não envia seus efeitos.",
		}, file.File)
	}
	if failed := found.FailedLater + found.MayHaveFailed; failed > 0 && found.Applied {
		next := sheet.ResendFailedLater
		if found.FailedLater == 0 {
			next = "reprise review list"
		}
		s.Need(needs.FailedLater, failed, next, bilingual.Text{
			"The files show a failure for %s {effect|effects} that {was|were} done. Nothing is sent again without a reviewer.",
			"Os arquivos mostram uma falha para %s {efeito concluído|efeitos concluídos}. Nada é reenviado sem um revisor.",
		}, failed)
	}
}

// refuseFlawedExport ends a repair whose files could not be counted, or lack something for certain.
func (s *Session) refuseFlawedExport(o seed.Options, found seed.Report, err error) error {
	if errors.Is(err, seed.ErrUnclear) {
		for _, column := range found.Unclear {
			s.Need(needs.UnclearColumn, 0, "", bilingual.Text{"Nothing was recorded, because %s.", "Nada foi registrado, porque %s."},
				sheet.UnclearAdvice(column, sentIfFlag))
		}
		return s.Exit()
	}
	hasRejects := len(found.Rejects) > 0 && !o.SkipRejected
	if err == nil && !hasRejects && len(found.Empty)+len(found.Incomplete) == 0 && found.Withheld == 0 {
		return nil
	}
	if found.Lines > 0 || err == nil {
		s.Heading(bilingual.Text{"Sent before", "Enviado antes"})
		s.Out.SeedLogs(found)
		s.Out.PrintSeed(found)
	}
	if found.Rejected[value.CodeNoZone] > 0 {
		return s.Stop(needs.FlawedExport, 0, "", bilingual.Text{
			"The files have times without a zone, so nothing was recorded. Name it with --sent-zone; here --zone is " +
				"that of the window.",
			"Os arquivos têm horários sem fuso, por isso nada foi registrado. Informe-o com --sent-zone; aqui --zone é " +
				"o da janela.",
		})
	}
	if err != nil {
		return err
	}
	return s.Stop(needs.FlawedExport, 0, s.seedByHand(o), bilingual.Text{
		"%s may lack effects that have left, so nothing was recorded. Mend that, and run this command again.",
		"Em %s podem faltar efeitos que saíram, por isso nada foi registrado. Corrija isso, e repita este comando.",
	}, strings.Join(s.Sent, ", "))
}

// seedByHand returns the "ledger seed" command that only counts the same files. It returns "" for a repair file, or if
// the command would need other flags than those for the meanings of columns.
func (s *Session) seedByHand(o seed.Options) string {
	if !o.Scope.Abilities().TakesSeeds || s.Reading != (flags.Export{}) {
		return ""
	}
	command := "reprise ledger seed"
	for _, file := range s.Sent {
		command += " " + console.ShellWord(file)
	}
	return strings.TrimSpace(command + " " + sheet.MeaningFlags(o.Meanings, ""))
}

// settleExportDoubts asks a person whether the files are complete, if they do not show it. A script stops.
func (s *Session) settleExportDoubts(ctx context.Context, found seed.Report) (err error) {
	for _, warning := range s.Out.ToldWarnings(found) {
		s.Warn(sheet.AsIs, warning)
	}
	if err := s.guardResends(found); err != nil {
		return err
	}
	if err := s.settleOlderExport(ctx, found); err != nil {
		return err
	}
	if s.isExportApproved() {
		return nil
	}
	if err := s.settleExportColumns(ctx, found); err != nil {
		return err
	}
	if err := s.settleOtherExports(ctx, found); err != nil {
		return err
	}
	doubts := s.Out.ExportDoubts(found)
	if len(doubts) == 0 || s.IsSentComplete {
		return nil
	}
	for _, doubt := range doubts {
		s.Warn(sheet.AsIs, doubt)
	}
	var mayGoOn bool
	if s.IsAsked() {
		mayGoOn, err = s.Out.Decides(ctx, s.Out.Say(bilingual.Text{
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
	return s.Stop(needs.ExportDoubt, lacking, "", bilingual.Text{
		"The export does not show that the effects without a message never left, so nothing of it was recorded. Export " +
			"a longer period or mend match. If you know that they never left, add --sent-is-complete.",
		"A exportação não mostra que os efeitos sem mensagem nunca saíram, por isso nada dela foi registrado. Exporte " +
			"um período maior ou corrija match. Se você sabe que nunca saíram, acrescente --sent-is-complete.",
	})
}

// DigestOfExport identifies the files that this run has read, together with the way of reading them.
func (s *Session) DigestOfExport() string {
	sum := sha256.New()
	for _, file := range s.Report.Seed.Files {
		fmt.Fprintln(sum, file.SHA256, file.Lines)
	}
	fmt.Fprintf(sum, "%q %q %q %v", s.SentZone, s.Meanings.Sent, s.Meanings.NotSent, s.Reading)
	return hex.EncodeToString(sum.Sum(nil))
}

func (s *Session) isExportApproved() bool {
	return slices.Contains(s.ApprovedExports, s.DigestOfExport())
}

// guardResends warns if the export may show an effect as sent that a reviewer has released for a resend. A complete
// export only makes that likelier, so --sent-is-complete does not silence it. A repair stops if a line of the
// export matches the effect.
func (s *Session) guardResends(found seed.Report) error {
	isStopped := s.matchesResend(found)
	if isStopped || s.IsSentComplete {
		for _, doubt := range s.Out.ResendDoubts(found) {
			s.Warn(sheet.AsIs, doubt)
		}
	}
	if !isStopped {
		return nil
	}
	return s.Stop(needs.ExportDoubt, found.Left, "reprise review undo KEY --note TEXT", bilingual.Text{
		"The export shows a step as sent that is to be resent, among: %s. Nothing was sent. Take the resend back, and " +
			"discard the step if it was refused. If that line is of something else, take it out of the export.",
		"A exportação mostra como enviado um passo que seria reenviado, entre: %s. Nada foi enviado. Desfaça o reenvio, e " +
			"descarte o passo se ele foi recusado. Se a linha é de outra coisa, tire-a da exportação.",
	}, sheet.SomeKeys(found.Keys, found.Left+found.Differ))
}

// MayLackSeed reports whether this run has no --sent, although an earlier run may have recorded only a part of its
// files.
func (s *Session) MayLackSeed(ctx context.Context) (bool, error) {
	if len(s.Sent) > 0 {
		return false, nil
	}
	return repair.MayLackSeed(ctx, s.Pool, s.Name)
}

// StopAtOpenSeed ends a run after an earlier one may have recorded only a part of its files. next is the command that
// records them, or "" if this command can take them with --sent.
func (s *Session) StopAtOpenSeed(next string) error {
	return s.Stop(needs.InterruptedSeed, 0, next, bilingual.Text{
		"An earlier run may have recorded only a part of its files. Give them again with --sent.",
		"Uma execução anterior pode ter registrado só uma parte dos arquivos. Informe-os de novo com --sent.",
	})
}
