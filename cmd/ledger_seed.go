package cmd

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/exports/seed"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/flags"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

func newLedger(a *app.App) *cobra.Command {
	c := &cobra.Command{Use: "ledger", Short: "Tell the ledger what was sent without it"}
	c.AddCommand(newLedgerSeed(a), newLedgerCover(a))
	return c
}

func newLedgerSeed(a *app.App) *cobra.Command {
	var (
		o       seed.Options
		reading flags.Export
		zone    string
		// accepted is empty, or [acceptExport].
		accepted string
	)
	c := &cobra.Command{
		Use:   "seed [FILE…]",
		Short: "Record effects that were sent before the ledger existed, from a provider's export or a log",
		Long: "Records the effects in the files as done, so that a replay sends only the missing ones. Without " +
			"--apply it only counts them. Use an export of your provider, or your own log of deliveries: CSV or " +
			"JSON lines, compressed or not. A line whose status says that it failed is rejected. A status that is " +
			"no known success, or a time of sending that only some lines have, stops the seed until --sent or " +
			"--not-sent says what it means. These flags take any column, or a path into JSON such as error.code; one " +
			"that no line has is an error.\n\n" +
			"Any other column whose values look like outcomes, such as true and false or times and blanks, is a " +
			"question on a terminal. Elsewhere it stops the seed, with exit code 4. So does an unknown status " +
			"that all lines share. --sent 'COLUMN=*' says that a column is harmless.\n\n" +
			"Each key is compared with those that the handlers make for its archived event. Keys that do not match, " +
			"and exports that lack a page, are listed, and the exit code is 3.\n\n" +
			"Each line identifies an effect by its key (key, idempotency_key or chave: EVENT:KIND), or by its " +
			"event and kind (event_id or evento_id, kind or tipo_efeito, part or parte). If known, add the time " +
			"(sent_at or enviado_em), the content as your handler makes it (content or conteudo) and the " +
			"provider's id (receipt or recibo). For other column names use a mapping, as for reprise import; its program, in jq, may skip lines:\n\n  program = " +
			"'select(.status == \"delivered\") | {evento_id: .metadata.event, tipo_efeito: \"order-mail\"}'\n\n" +
			"A provider's log needs no event ids if the configuration describes it:\n\n" +
			"  [effects.sms.log]\n  match = { to = \"To\" }\n  time = \"SentDate\"\n  told = { text = \"Body\" }\n\n" +
			"Lines with one receipt are one message, with its last outcome. " +
			"A message is of the effect that has the same members, and whose event came at most an hour before " +
			"it (within). The told members are recorded as the line has them, so that a replay corrects a wrong " +
			"message. Where a match is not unique, or a line nearly matches, the effects become uncertain, and " +
			"the exit code is 3. Failed messages count as not sent. The report shows the times that the log covers, and what is " +
			"left over on both sides; if no line matches, nothing is recorded. If the log may have a gap, or its lines " +
			"may be of something else, nothing is recorded without --accept export.\n\n" +
			"Uncertain effects in the files become done, so an export also settles effects that wait in review " +
			"after a crash or a restore. Effects that may be in flight now stay unchanged. One that is done goes back " +
			"to review if the files show that it has failed since.\n\n" +
			"If the sources do not cover a period, give it with --unknown-from and --unknown-to. Effects of its " +
			"events that are in no source become uncertain, and are sent only after a decision.\n\n" +
			"The whole seed is one record in the chain of decisions, with the files' hashes. Only a reviewer may " +
			"run it. After an interruption run it again: recorded effects are skipped.",
		Example: "  reprise ledger seed delivered.csv\n" +
			"  reprise ledger seed delivered.csv --apply --note \"export of the mail service, 1 to 14 October\"\n" +
			"  reprise ledger seed log.ndjson.gz --mapping log.toml --unknown-from \"2026-10-14 14:00\" --unknown-to \"2026-10-14 16:00\"",
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			o.Files, o.Origin = args, app.Origin(a.Version)
			if o.Apply && strings.TrimSpace(o.Note) == "" {
				return exit.AsUsage(bilingual.Errorf("--note must say why", "--note precisa dizer por quê"))
			}
			if err := flags.CheckMeanings(o.Meanings, "--sent"); err != nil {
				return err
			}
			if accepted != "" && accepted != acceptExport {
				return exit.AsUsage(bilingual.Errorf("--accept %s: the only name is export",
					"--accept %s: o único nome é export", accepted))
			}
			if zone != "" {
				if o.Zone, err = schedule.Zone(zone); err != nil {
					return exit.AsUsage(bilingual.Errorf("--zone %q is not a time zone", "--zone %q não é um fuso horário", zone))
				}
			}
			if err := reading.ApplyTo(&o, a); err != nil {
				return err
			}
			if _, err := a.Migrated(cmd.Context()); err != nil {
				return err
			}
			o.Handlers, o.Rules, o.Logs = a.Config.Handlers(), a.Config.Rules(), a.Config.SeedLogs()
			if w := o.Unknown; w != nil && !a.JSON {
				a.Sheet().Line(bilingual.Text{"unknown window: %s to %s", "janela desconhecida: %s a %s"}, w.From, w.To)
			}
			o.StopIfUnclear = a.Attended() || o.Apply
			out := a.Sheet()
			var isStopped bool
			o.IsDoubted = func(r seed.Report) bool {
				isStopped = accepted == "" && len(out.ExportDoubts(r))+len(out.LineWarnings(r)) > 0
				return isStopped
			}
			run := func() (seed.Report, error) { return service.RunSeed(cmd.Context(), a, out, o) }
			var report seed.Report
			if a.Attended() {
				report, err = out.SeedAsking(cmd.Context(), &o, run)
			} else {
				report, err = run()
			}
			for _, u := range report.Unclear {
				a.Tell(bilingual.Errorf("warning: %w. Until then nothing is recorded",
					"atenção: %w. Até lá nada é registrado", sheet.UnclearAdvice(u, "")))
			}
			if errors.Is(err, seed.ErrUnclear) {
				return exit.Silent(exit.Refused)
			}
			warnings := slices.Concat(out.ExportDoubts(report), out.ToldWarnings(report), out.LineWarnings(report))
			for _, warning := range warnings {
				a.Tell(bilingual.Errorf("warning: %s", "atenção: %s", warning))
			}
			if isStopped && err == nil {
				return stopDoubtedSeed(a, cmd, report)
			}
			return printSeeded(a, cmd, report, err)
		},
	}
	f := c.Flags()
	f.BoolVar(&o.Apply, "apply", false, "record the effects; without it they are counted")
	f.StringVar(&o.Note, "note", "", "`text` for the record: why, and where the files are from")
	f.StringVar(&accepted, "accept", "",
		"with the `name` export, record although the files may lack messages, or have lines that count wrongly as sent")
	reading.Define(c)
	f.StringVar(&zone, "zone", "", "time `zone` of times without one (default: reject them)")
	f.StringArrayVar(&o.Meanings.Sent, "sent", nil, "a `COLUMN=VALUE` that means sent; may be repeated")
	f.StringArrayVar(&o.Meanings.NotSent, "not-sent", nil,
		"a `COLUMN=VALUE` whose lines are left to a replay; may be repeated")
	return c
}

// acceptExport is the answer to every doubt about the files.
const acceptExport = "export"

// stopDoubtedSeed ends a seed that has only counted, because the ledger would take its files for the whole truth.
func stopDoubtedSeed(a *app.App, cmd *cobra.Command, r seed.Report) error {
	_ = printSeeded(a, cmd, r, nil) // Its exit code would say that the rest was recorded.
	a.Tell(bilingual.New(
		"nothing was recorded, because of the warnings above. Mend the export, or name the time that it lacks with "+
			"--unknown-from and --unknown-to. If it is right, add --accept export",
		"nada foi registrado, por causa dos avisos acima. Corrija a exportação, ou indique o tempo que falta nela com "+
			"--unknown-from e --unknown-to. Se ela está certa, acrescente --accept export"))
	return exit.Silent(exit.Refused)
}

// printSeeded prints the result of a seed, also after a failure.
func printSeeded(a *app.App, cmd *cobra.Command, r seed.Report, err error) error {
	if err != nil && (r.Lines == 0 || a.JSON) {
		return err
	}
	if a.JSON {
		if err := console.PrintJSON(cmd.OutOrStdout(), r); err != nil {
			return err
		}
	} else {
		a.Sheet().SeedLogs(r)
		a.Sheet().PrintSeed(r)
	}
	switch {
	case errors.Is(err, context.Canceled) && r.Applied:
		a.Tell(bilingual.New("interrupted; the same command records the rest",
			"interrompido; o mesmo comando registra o resto"))
	case err == nil && r.Partial():
		return exit.Silent(exit.Partial)
	}
	return err
}
