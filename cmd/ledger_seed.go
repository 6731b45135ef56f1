package cmd

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/schedule"
	"reprise.dev/reprise/batch/seed"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/text"
)

func newLedger(a *app) *cobra.Command {
	c := &cobra.Command{Use: "ledger", Short: "Record effects that were sent before the ledger existed"}
	c.AddCommand(newLedgerSeed(a))
	return c
}

func newLedgerSeed(a *app) *cobra.Command {
	var (
		o       seed.Options
		reading exportFlags
		zone    string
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
			"question on a terminal. Elsewhere it is a warning, and its lines count as sent. So is an unknown status " +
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
			"left over on both sides; if no line matches, nothing is recorded.\n\n" +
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
			o.Files, o.Origin = args, origin(a.version)
			if o.Apply && strings.TrimSpace(o.Note) == "" {
				return usageError{bilingual.Errorf("--note must say why", "--note precisa dizer por quê")}
			}
			if err := checkMeanings(o.Meanings, "--sent"); err != nil {
				return err
			}
			if zone != "" {
				if o.Zone, err = schedule.Zone(zone); err != nil {
					return usageError{bilingual.Errorf("--zone %q is not a time zone", "--zone %q não é um fuso horário", zone)}
				}
			}
			if err := reading.applyTo(&o, a); err != nil {
				return err
			}
			if _, err := a.migrated(cmd.Context()); err != nil {
				return err
			}
			o.Handlers, o.Rules, o.Logs = a.config.Handlers(), a.config.Rules(), a.config.SeedLogs()
			if w := o.Unknown; w != nil && !a.json {
				a.sheet().line(text.Text{"unknown window: %s to %s", "janela desconhecida: %s a %s"}, w.From, w.To)
			}
			o.StopIfUnclear = a.attended()
			out := a.sheet()
			report, err := out.seedAsking(cmd.Context(), &o, func() (seed.Report, error) {
				return a.runSeed(cmd.Context(), out, o)
			})
			for _, u := range report.Unclear {
				a.tell(bilingual.Errorf("warning: %w. Until then they count as sent",
					"atenção: %w. Até lá elas contam como enviadas", unclearAdvice(u, "")))
			}
			for _, warning := range slices.Concat(out.exportDoubts(report), out.toldWarnings(report)) {
				a.tell(bilingual.Errorf("warning: %s", "atenção: %s", warning))
			}
			return a.seeded(cmd, report, err)
		},
	}
	f := c.Flags()
	f.BoolVar(&o.Apply, "apply", false, "record the effects; without it they are counted")
	f.StringVar(&o.Note, "note", "", "`text` for the record: why, and where the files are from")
	reading.define(c)
	f.StringVar(&zone, "zone", "", "time `zone` of times without one (default: reject them)")
	f.StringArrayVar(&o.Meanings.Sent, "sent", nil, "a `COLUMN=VALUE` that means sent; may be repeated")
	f.StringArrayVar(&o.Meanings.NotSent, "not-sent", nil,
		"a `COLUMN=VALUE` whose lines are left to a replay; may be repeated")
	return c
}

// runSeed counts or records, and shows the progress.
func (a *app) runSeed(ctx context.Context, out sheet, o seed.Options) (report seed.Report, err error) {
	line := newStatusLine()
	defer line.done()
	o.Progress = func(p seed.Progress) { line.show(out.seedLine(p)) }
	if !o.Apply {
		return seed.Run(ctx, a.pool, o)
	}
	err = a.noted(ctx, func() (err error) { report, err = seed.Run(ctx, a.pool, o); return err })
	return report, err
}

// window returns the window of two flags; nil without them.
func (a *app) window(from, to string) (*seed.Window, error) {
	if from == "" && to == "" {
		return nil, nil
	}
	if from == "" || to == "" {
		return nil, usageError{bilingual.Errorf(
			"--unknown-from and --unknown-to go together",
			"--unknown-from e --unknown-to só valem juntos",
		)}
	}
	begin, _, err := a.times().Instant(from)
	if err != nil {
		return nil, usageError{fmt.Errorf("--unknown-from: %w", err)}
	}
	end, _, err := a.times().Instant(to)
	if err != nil {
		return nil, usageError{fmt.Errorf("--unknown-to: %w", err)}
	}
	return &seed.Window{From: begin, To: end}, nil
}

// seedLine describes the progress of a seed.
func (s sheet) seedLine(p seed.Progress) string {
	switch {
	case p.Doubted > 0:
		return s.say(text.Text{"%s {effect is|effects are} in doubt so far", "%s {efeito|efeitos} em dúvida até agora"}, p.Doubted)
	case p.Compared > 0:
		return s.say(text.Text{"%s {key|keys} compared with the handlers'", "%s {chave comparada|chaves comparadas} com as dos manipuladores"}, p.Compared)
	case p.Written:
		return s.say(text.Text{"%s {effect|effects} compared with the ledger", "%s {efeito comparado|efeitos comparados} com o ledger"}, p.Effects)
	case p.BytesTotal > 0:
		return s.say(text.Text{"%s {effect|effects} read, %s of the files", "%s {efeito lido|efeitos lidos}, %s dos arquivos"}, p.Effects,
			s.Share(p.BytesRead, p.BytesTotal))
	}
	return s.say(text.Text{"%s {effect|effects} read", "%s {efeito lido|efeitos lidos}"}, p.Effects)
}

// seeded prints the result of a seed, also after a failure.
func (a *app) seeded(cmd *cobra.Command, r seed.Report, err error) error {
	if err != nil && (r.Lines == 0 || a.json) {
		return err
	}
	if a.json {
		if err := printJSON(cmd.OutOrStdout(), r); err != nil {
			return err
		}
	} else {
		a.sheet().seedLogs(r)
		a.sheet().printSeed(r)
	}
	switch {
	case errors.Is(err, context.Canceled) && r.Applied:
		a.tell(bilingual.New("interrupted; the same command records the rest",
			"interrompido; o mesmo comando registra o resto"))
	case err == nil && r.Partial():
		return silent(exitPartial)
	}
	return err
}

// printSeed prints the numbers of effects by result.
func (s sheet) printSeed(r seed.Report) {
	count := func(n int64, what text.Text, args ...any) {
		if n > 0 {
			fmt.Fprintf(s.w, "%12s  %s\n", s.Int(n), s.say(what, args...))
		}
	}
	switch n := r.Effects(); {
	case r.Applied:
		s.line(text.Text{
			"%s sent {effect is|effects are} recorded in the ledger (decision %s)",
			"%s {efeito saiu|efeitos saíram}, e o ledger agora sabe disso (decisão %s)",
		}, n, digits(r.Record))
	case n > 0:
		s.line(text.Text{"%s sent {effect was|effects were} counted; nothing is written yet", "%s {efeito saiu|efeitos saíram}; nada foi escrito ainda"}, n)
	}
	count(r.New, text.Text{
		"new to the ledger, which a replay would have sent", "novos no ledger, que um replay teria enviado",
	})
	count(r.Settled, text.Text{
		"were uncertain or given back, and are settled by this", "estavam incertos ou devolvidos, e ficam resolvidos",
	})
	count(r.Known, text.Text{"were known already", "já eram conhecidos"})
	count(r.Amended, text.Text{
		"of those get another content, because the handler or the log's settings have changed",
		"desses recebem outro conteúdo, porque o manipulador ou as definições do log mudaram",
	})
	count(r.Differ, text.Text{
		"are known otherwise (refused, discarded, or sent with another content) and stay as they are",
		"são conhecidos de outra forma (recusados, descartados ou enviados com outro conteúdo) e ficam como estão",
	})
	count(r.Left, text.Text{
		"may be on their way just now, or are to be sent again by a decision, and stay as they are",
		"podem estar a caminho agora, ou serão reenviados por decisão, e ficam como estão",
	})
	for _, key := range r.Keys {
		fmt.Fprintf(s.w, "%12s  %s\n", "", printable(key))
	}
	count(r.Receipts, text.Text{"have a receipt in the files", "têm recibo nos arquivos"})
	count(r.Effects()-r.Archived-r.Unmatched[seed.Unarchived], text.Text{
		"are of events that are not in the archive", "são de eventos que não estão no arquivo",
	})
	count(r.Doubted, text.Text{
		"of the unknown window are in no source: uncertain, for a person to decide",
		"da janela desconhecida não estão em nenhuma fonte: incertos, para uma pessoa decidir",
	})
	for _, what := range slices.Sorted(maps.Keys(r.Ignored)) {
		count(r.Ignored[what], text.Text{"lines were ignored: %s", "linhas foram ignoradas: %s"}, r.Said[what])
	}
	for _, code := range slices.Sorted(maps.Keys(r.Rejected)) {
		count(r.Rejected[code], text.Text{"lines were rejected: %s", "linhas foram rejeitadas: %s"}, code)
	}
	for _, j := range r.Rejects {
		fmt.Fprintf(s.w, "%12s  %s\n", "", s.say(text.Text{"%s line %s: %s", "%s linha %s: %s"}, j.File, digits(j.Line),
			j.Why))
	}
	s.seedFindings(r)
	s.printLateFailures(r)
	if r.Doubted+r.Reviews() > r.FailedLater+r.MayHaveFailed && r.Applied {
		s.line(text.Text{
			"settle them with: reprise review list --reason sem-registro",
			"decida-os com: reprise review list --reason sem-registro",
		})
	}
}
