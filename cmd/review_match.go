package cmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/exports/match"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/flags"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// matching is the JSON of "review match".
type matching struct {
	match.Preview
	Applied           bool
	Confirmed, Resent int64
	// Requested wait for a second person.
	Requested int64
	// Reopened are back in review, because the list shows their failure, or a refund by hand since.
	Reopened int64 `json:",omitempty"`
	Failed   []notDecided
}

func newReviewMatch(a *app.App) *cobra.Command {
	var reading flags.Match
	var note string
	result := matching{Failed: []notDecided{}}
	c := &cobra.Command{
		Use: "match FILE...", Short: "Settle uncertain effects from a provider's list",
		Long: "Compares the uncertain effects of one kind with a provider's export, in CSV or JSON. It finds the columns " +
			"from the data, and says which they are. Export from before the first attempt until now, without a filter. " +
			"A list may come in several files, which should overlap.\n\n" +
			"  arrived  a line has the effect's values at the time of its attempt\n" +
			"  absent   no line has them since then, and the list is whole for that time\n" +
			"  unclear  all others; the preview says why\n\n" +
			"Without --apply nothing changes. With it, the arrived effects are confirmed with their receipts, the absent " +
			"ones are to be sent again, and the unclear ones stay in the queue. Each gets an ordinary decision, which " +
			"\"review undo\" takes back. The exit code is 3 if some stay.\n\n" +
			"An arrived effect is confirmed at once. An absent one needs a list that reaches past its quarantine. If " +
			"nothing was sent since, the list ends earlier: say with --complete-until until when it is complete.",
		Example: "  reprise review match refunds.csv\n" +
			"  reprise review match refunds.csv --apply --note \"the provider's export of today\"",
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			ctx := cmd.Context()
			if result.Applied && strings.TrimSpace(note) == "" {
				return exit.AsUsage(bilingual.Errorf("--note: say why", "--note: diga por quê"))
			}
			o, err := reading.Options(args)
			if err != nil {
				return err
			}
			data, err := openReview(ctx, a)
			if err != nil {
				return err
			}
			out := a.FittedSheet()
			line := a.StatusLine()
			o.Stdin = cmd.InOrStdin()
			o.Progress = func(lines int64) { line.Show(out.Say(bilingual.Text{"reading: %s lines", "lendo: %s linhas"}, lines)) }
			result.Preview, err = data.Match(ctx, o)
			line.Done()
			if err != nil {
				return err
			}
			if !a.JSON {
				if err := printMatch(out, result.Preview); err != nil {
					return err
				}
			}
			if result.Applied {
				err = result.decide(ctx, data, note)
			}
			return cmp.Or(adviseRole(err, "reviewer"), result.report(a)) // Decisions before an error stand.
		},
	}
	c.Flags().BoolVar(&result.Applied, "apply", false, "decide the arrived and the absent effects; without it they are shown")
	c.Flags().StringVar(&note, "note", "", "`text` for each decision: where the list is from")
	reading.Define(c)
	return c
}

// openReview opens what a decision needs.
func openReview(ctx context.Context, a *app.App) (data service.Service, err error) {
	data.App = a
	data.Ledger, err = a.Ledger(ctx)
	if err != nil {
		return data, err
	}
	data.Store, err = a.Store(ctx)
	return data, err
}

// printMatch lists the first effects of each group, so that a person can try some at the provider.
func printMatch(out sheet.Sheet, preview match.Preview) error {
	const examples = 5
	var rows [][]any
	for _, group := range out.MatchGroups(preview) {
		for i, effect := range group.Effects {
			if i == examples && !out.IsVerbose {
				rest := out.Say(bilingual.Text{"and %s more: --verbose", "e mais %s: --verbose"}, len(group.Effects)-examples)
				rows = append(rows, []any{group.Label, rest, "", "", "", ""})
				break
			}
			var line any = ""
			if effect.File != "" {
				line = fmt.Sprintf("%s:%d", effect.File, effect.Line)
			} else if effect.Line > 0 {
				line = sheet.Digits(effect.Line)
			}
			rows = append(rows, []any{
				group.Label, effect.Key, effect.Value, line, effect.Receipt,
				string(effect.Cause),
			})
		}
	}
	err := out.Table([]bilingual.Text{
		{"GROUP", "GRUPO"}, text.ColEffect, {"VALUE", "VALOR"}, {"LINE", "LINHA"}, {"RECEIPT", "RECIBO"}, {"CAUSE", "CAUSA"},
	}, rows)
	fmt.Fprintln(out.Writer)
	for _, line := range out.Match(preview) {
		out.Fact(line.Label, sheet.AsIs, line.Said)
	}
	return err
}

var decidingProgress = bilingual.Text{"deciding: %s of %s", "decidindo: %s de %s"}

// decide returns only errors that would meet the next effect too.
func (m *matching) decide(ctx context.Context, data service.Service, note string) error {
	out := data.App.Sheet()
	line := data.App.StatusLine()
	defer line.Done()
	reopened, err := data.NoteFailures(ctx, m.Failures, note)
	if err != nil {
		return err
	}
	m.Reopened = reopened
	ready, _, _ := m.Decidable()
	for i, effect := range ready {
		recorded, err := data.Decide(ctx, effect.Decision(m.File, note, app.Origin(data.App.Version)))
		switch {
		case ledger.DecisionRefused(err), errors.Is(err, record.ErrState):
			m.Failed = append(m.Failed, notDecided{effect.Key, message.Of(err)})
		case err != nil:
			return err
		case recorded.Requested:
			m.Requested++
		case effect.Verdict == ledger.Confirm:
			m.Confirmed++
		default:
			m.Resent++
		}
		line.Show(out.Say(decidingProgress, i+1, len(ready)))
	}
	return nil
}

// report prints what was decided, and returns the exit code.
func (m *matching) report(a *app.App) error {
	ready, waiting, _ := m.Decidable()
	out := a.FittedSheet()
	switch {
	case a.JSON:
		if err := console.PrintJSON(a.Stdout, m); err != nil {
			return err
		}
	case m.Applied:
		m.printDecisions(out)
	case len(m.Failures.OfOpen)+len(m.Failures.OfDone)+len(m.Failures.MadeUpFor) > 0:
		out.Line(bilingual.Text{
			"Nothing was recorded. Add --apply --note TEXT before you resend, so that the ledger learns what the list shows of failures.",
			"Nada foi registrado. Acrescente --apply --note TEXTO antes de reenviar, para que o ledger saiba o que a lista mostra sobre falhas.",
		})
	case len(ready) > 0:
		out.Line(bilingual.Text{
			"Nothing was decided. To do so, add --apply --note TEXT.", "Nada foi decidido. Para isso, acrescente --apply --note TEXTO.",
		})
	}
	if len(m.Unclear.Effects)+len(m.Failed)+len(m.Overtaken)+len(m.SentTwice) > 0 ||
		waiting+m.Requested+m.Reopened > 0 {
		return exit.Silent(exit.Partial)
	}
	return nil
}

func (m *matching) printDecisions(out sheet.Sheet) {
	for _, failed := range m.Failed {
		out.Line(bilingual.Text{"%s: %s", "%s: %s"}, failed.Key, failed.Error)
	}
	out.Line(bilingual.Text{"confirmed: %s; to be sent again: %s", "confirmados: %s; a reenviar: %s"}, m.Confirmed, m.Resent)
	if m.Reopened > 0 {
		out.Line(sheet.BackInReview, m.Reopened)
	}
	if m.Requested > 0 {
		out.Line(bilingual.Text{
			"%s {waits|wait} for a second person, who gives the same list", "%s {aguarda|aguardam} uma segunda pessoa, que informa a mesma lista",
		}, m.Requested)
	}
	if m.Confirmed+m.Resent > 0 {
		out.Line(runnerGoesOn)
	}
}
