package session

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/batch/exports/exportfile"
	"reprise.dev/reprise/batch/exports/seed"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/repair/needs"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// checkAccepted refuses what cannot be the name of a doubt. A name that this release does not know is only reported,
// like any other that the run does not raise.
func (s *Session) checkAccepted() error {
	for _, name := range s.Accepted {
		if !record.IsQuestion(name) && !slips.IsName(name) {
			return exit.AsUsage(bilingual.Errorf(
				"--accept %q: write the name of a warning, such as edit, repeat or overtaken, or one of %v",
				"--accept %q: escreva o nome de um aviso, como edit, repeat ou overtaken, ou um de %v",
				name, slips.Acceptable()))
		}
	}
	return nil
}

// NoteFinding adds a fault or a doubt to the report, which a person has seen or is about to see.
func (s *Session) NoteFinding(found slips.Finding) {
	s.Report.Doubts = append(s.Report.Doubts, found)
	s.NoteRaised(found.Name)
}

// NoteRaised says that some names stand for something in this run.
func (s *Session) NoteRaised(names ...slips.Name) { s.raised = append(s.raised, names...) }

// Answers returns the accepted names that an approval stores. A name that nothing has raised is left out, because it
// would cover a later doubt that nobody has seen. Only those that the sending raises can be accepted beforehand.
func (s *Session) Answers() []string {
	return slices.DeleteFunc(slices.Clone(s.Accepted), func(accepted string) bool {
		name := slips.Name(accepted)
		return !slices.Contains(s.raised, name) && !name.IsRaisedBySending()
	})
}

// tellOfUnraised names those flags --accept that have had nothing to accept.
func (s *Session) tellOfUnraised(given []string) {
	for _, name := range slices.Compact(slices.Sorted(slices.Values(given))) {
		if slips.IsName(name) && !slices.Contains(s.raised, slips.Name(name)) {
			s.Warn(bilingual.Text{
				"--accept %s was not needed: this run has raised nothing of that name",
				"--accept %s não foi necessário: esta execução não levantou nada com esse nome",
			}, name)
		}
	}
}

// ShowFinding prints a fault or a doubt, and adds it to the report.
func (s *Session) ShowFinding(found slips.Finding) {
	s.NoteFinding(found)
	if !found.Name.IsFault() {
		s.Warn(sheet.AsIs, message.Of(found.Explain()))
		return
	}
	said := s.Out.Say(sheet.AsIs, message.Of(found.Explain()))
	s.Out.Fact(bilingual.Text{"error", "erro"}, sheet.AsIs, said)
	s.Report.Warnings = append(s.Report.Warnings, said)
}

// OpenNames returns the names of those findings that nobody has accepted.
func (s *Session) OpenNames(findings []slips.Finding) (names []slips.Name) {
	for _, found := range findings {
		if found.Name.Stops(s.Accepted) && !slices.Contains(names, found.Name) {
			names = append(names, found.Name)
		}
	}
	return names
}

// AskAboutDoubts accepts some doubts for this run if a person agrees.
func (s *Session) AskAboutDoubts(ctx context.Context, names []slips.Name) error {
	declined := exit.Silent(exit.Refused)
	if s.Report.Apply != nil {
		declined = exit.Partial
	}
	err := s.Confirm(ctx, declined, bilingual.Text{"Go on in spite of these warnings?", "Continuar apesar destes avisos?"})
	for i := 0; err == nil && i < len(names); i++ {
		s.Accepted = append(s.Accepted, string(names[i]))
	}
	return err
}

// StopAtFindings ends the run with a need for each name that stops it.
func (s *Session) StopAtFindings(names []slips.Name) error {
	for _, name := range names {
		switch {
		case !name.Stops(s.Accepted):
		case !slices.Contains(slips.Acceptable(), name):
			s.Need(needs.Kind(name), 0, "", bilingual.Text{
				"The repair has stopped at %s. Mend the file, and run this command again.",
				"O reparo parou em %s. Corrija o arquivo, e repita este comando.",
			}, string(name))
		default:
			s.Need(needs.Kind(name), 0, "", bilingual.Text{
				"The repair has stopped at %s. Mend what its line above names, and run this command again. If it is meant, add --accept %[1]s.",
				"O reparo parou em %s. Corrija o que a linha acima aponta, e repita este comando. Se é de propósito, acrescente --accept %[1]s.",
			}, string(name))
		}
	}
	return s.Exit()
}

// settleExportColumns raises the doubts about an export's columns and amounts. It comes before anything is recorded,
// because a list of all orders could be mistaken for a list of refunds.
func (s *Session) settleExportColumns(ctx context.Context, export seed.Report) error {
	var findings []slips.Finding
	var named []string
	doubt := func(name slips.Name, columns []exportfile.UnclearColumn) {
		for _, column := range columns {
			if !column.TellsNoOutcome() && !slices.Contains(named, column.Column) {
				named = append(named, column.Column)
				findings = append(findings, slips.Finding{Name: name, Example: column.Counts()})
			}
		}
	}
	doubt(slips.ExportColumn, export.Splitting)
	doubt(exportOutcome, export.Failing)
	for _, kind := range slices.Sorted(maps.Keys(export.Logs)) {
		if log := export.Logs[kind]; log.OtherAmounts > 0 {
			findings = append(findings, slips.Finding{Name: exportAmount, Kind: kind, Example: s.Out.OtherAmounts(log)})
		}
		if log := export.Logs[kind]; log.SentTwice > 0 {
			findings = append(findings, slips.Finding{Name: sentTwice, Kind: kind, Example: s.Out.Repeats(log)})
		}
	}
	for _, found := range findings {
		s.ShowFinding(found)
	}
	return s.SettleDoubts(ctx, findings)
}

// The doubts about lines that count as sent, and may have failed or be of something else.
const (
	exportOutcome slips.Name = "doubt:export-outcome"
	exportAmount  slips.Name = "doubt:export-amount"
	sentTwice     slips.Name = "doubt:sent-twice"
)

// settleOtherExports raises a doubt if an earlier export has recorded lines that this one lacks. It comes before
// anything is recorded, so that the earlier export can still be taken back alone.
func (s *Session) settleOtherExports(ctx context.Context, export seed.Report) error {
	var findings []slips.Finding
	for _, lacking := range export.Unconfirmed {
		event, _, _ := ledger.SplitKey(lacking.FirstKey)
		_, row, _ := strings.Cut(event, "/")
		found := slips.Finding{Name: OtherExport, Count: lacking.Effects, Row: row, Example: s.Out.Say(bilingual.Text{
			"%s has its line, and %s has not", "%s tem a linha, e %s não tem",
		}, lacking.EarlierFiles, strings.Join(s.Sent, ", "))}
		s.ShowFinding(found)
		findings = append(findings, found)
	}
	return s.SettleDoubts(ctx, findings)
}

// OtherExport is the doubt about an earlier export whose lines a later one lacks.
const OtherExport slips.Name = "doubt:other-export"

// OlderExport is the doubt about an export that ends before one at which an earlier run has stopped.
const OlderExport slips.Name = "doubt:older-export"

// settleOlderExport keeps an outdated export from lifting the stop that a fresher one has caused. The ledger has
// nothing of the fresher one, so only its end is known.
func (s *Session) settleOlderExport(ctx context.Context, export seed.Report) error {
	var findings []slips.Finding
	ends := endsOfLogs(export)
	for _, kind := range slices.Sorted(maps.Keys(s.EndsOfUnreadExports)) {
		if unreadEnd := s.EndsOfUnreadExports[kind]; ends[kind].Before(unreadEnd) {
			found := slips.Finding{Name: OlderExport, Kind: kind, Example: s.Out.Say(bilingual.Text{
				"the fresher one has lines until %s", "a mais recente tem linhas até %s",
			}, unreadEnd)}
			s.ShowFinding(found)
			findings = append(findings, found)
		}
	}
	return s.SettleDoubts(ctx, findings)
}

// endsOfLogs returns the time of an export's last line for each kind. Its last message would not do, because that
// depends on which lines the flags take for failures.
func endsOfLogs(export seed.Report) map[string]time.Time {
	ends := map[string]time.Time{}
	for kind, log := range export.Logs {
		ends[kind] = log.LastLine
	}
	return ends
}

// SettleDoubts asks about some doubts that were shown outside a plan, or stops at them.
func (s *Session) SettleDoubts(ctx context.Context, findings []slips.Finding) error {
	switch open := s.OpenNames(findings); {
	case open != nil && s.IsAsked():
		return s.AskAboutDoubts(ctx, open)
	case open != nil:
		return s.StopAtFindings(open)
	}
	return nil
}
