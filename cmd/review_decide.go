package cmd

import (
	"time"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

var runnerGoesOn = bilingual.Text{
	`the runner takes it up: a running "reprise run", or the next "reprise run --once"; in a repair, run its command again`,
	`o executor o assume: um "reprise run" em execução, ou o próximo "reprise run --once"; num reparo, repita o comando dele`,
}

func newReviewDecide(a *app.App) *cobra.Command {
	var d ledger.Decision
	var seen string
	var many manyDecisions
	c := &cobra.Command{
		Use:   "decide [EFFECT] confirm|resend|discard",
		Short: "Settle one uncertain effect or many, with a note",
		Long: "Settles an effect whose outcome is unknown.\n\n" +
			"  confirm  it was sent: nothing more is sent; also for an effect that counts as refused\n" +
			"  resend   it was not sent: a runner sends it once more\n" +
			"  discard  it must never be sent; also for an effect that was refused, was given back or waits\n\n" +
			"It also settles an owed effect, which was approved and never sent. Then confirm says that somebody did it " +
			"by hand, and resend sends it as it was approved, although the handler no longer returns it.\n\n" +
			"With --seen the decision is refused if the row has changed since you saw it; without --seen it applies to the current " +
			"row. A row can be decided once no call can be in flight. --force decides earlier and is recorded: a call in flight " +
			"may then be repeated.\n\nconfirm --receipt records what a refund or another later effect needs to name this one, " +
			"also for an effect that is done already.\n\n" +
			"With --all or with filters in place of EFFECT, it decides each effect that \"review list\" shows under the same " +
			"filters. It leaves those that need a receipt, and does not resend those that may be unwanted or outdated.",
		Example: "  reprise review decide ev-17:notificar-vendedor confirm --note \"seller shows the message\"\n" +
			"  reprise review decide resend --kind mail --reason \"answer 503\" --dry-run",
		Args: cobra.RangeArgs(1, 2),
		RunE: func(cmd *cobra.Command, args []string) error {
			verdict, ok := map[string]ledger.Verdict{
				"confirm": ledger.Confirm, "resend": ledger.Resend, "discard": ledger.Discard,
				string(ledger.Confirm): ledger.Confirm, string(ledger.Resend): ledger.Resend,
				string(ledger.Discard): ledger.Discard,
			}[args[len(args)-1]]
			if !ok {
				return exit.AsUsage(bilingual.Errorf(
					"decision %q: confirm, resend or discard",
					"decisão %q: confirm, resend ou discard",
					args[len(args)-1],
				))
			}
			d.Key, d.Verdict, d.Origin = args[0], verdict, app.Origin(a.Version)
			if many.areMeant() || len(args) == 1 {
				if err := many.check(cmd, args, d); err != nil {
					return err
				}
				return many.run(cmd.Context(), a, d)
			}
			l, err := a.Ledger(cmd.Context())
			if err != nil {
				return err
			}
			store, err := a.Store(cmd.Context())
			if err != nil {
				return err
			}
			if cmd.Flags().Changed("receipt") {
				if err := checkReceipt(cmd.Context(), a, l, d); err != nil {
					return err
				}
			}
			standing, err := store.Standing(cmd.Context(), d.Key)
			if err != nil {
				return err
			}
			if refusal := refuseOwedCorrection(a, d.Key, standing); refusal != nil && verdict == ledger.Resend {
				return refusal
			}
			if verdict == ledger.Discard || !standing.Waits() {
				d.Seen = standing.Seen() // if it matches no row: refused, and recorded as such
			}
			if seen != "" {
				if d.Seen, err = time.Parse(time.RFC3339Nano, seen); err != nil {
					return exit.AsUsage(bilingual.Errorf(
						"--seen %q: the row version that review show prints",
						"--seen %q: a versão da linha, como review show a mostra",
						seen,
					))
				}
			}
			data := service.Service{Store: store, Ledger: l, App: a}
			about, err := data.About(cmd.Context(), []string{d.Key})
			if err != nil {
				return err
			}
			var rec ledger.DecisionRecord
			err = a.Noted(cmd.Context(), func() (err error) {
				rec, err = store.Decide(cmd.Context(), l, d)
				return err
			})
			if err != nil {
				return err
			}
			if d.Receipt != "" {
				if err := data.WarnOfFailedReceipt(cmd.Context(), d.Key, d.Receipt); err != nil {
					return err
				}
			}
			if about[0].IsLostWrite {
				warnOfLostWrites(a, verdict, 1)
			}
			if a.JSON {
				return console.PrintJSON(cmd.OutOrStdout(), rec)
			}
			out := a.Sheet()
			out.Line(bilingual.Text{"decision %s by %s: %s %s", "decisão %s de %s: %s %s"}, sheet.Digits(rec.ID), rec.Reviewer,
				rec.Verdict, rec.Key)
			if rec.Requested {
				out.Line(bilingual.Text{
					"nothing happens yet: a second person must decide the same",
					"nada acontece ainda: uma segunda pessoa precisa decidir o mesmo",
				})
				if d.Receipt != "" {
					out.Line(bilingual.Text{"that person must give the receipt", "essa pessoa precisa informar o recibo"})
				}
				return exit.Silent(exit.Partial)
			}
			_, warning := text.Consequence(verdict, about[0].Instead(), about[0].Corrects)
			if rec.Reason == string(ledger.Refused) && verdict == ledger.Resend {
				warning = whatResendSends(standing.IsOfRepairFile)
			}
			if warning != (bilingual.Text{}) {
				out.Line(warning)
			}
			if instead := about[0].Instead(); verdict == ledger.Resend && instead != nil && instead.IsOwedAfterResend &&
				rec.Reason != string(ledger.Refused) {
				return nil
			}
			if verdict == ledger.Resend {
				for _, caveat := range out.ResendCaveats(standing) {
					out.Line(bilingual.Text{"warning: %s", "atenção: %s"}, caveat)
				}
			}
			if n := about[0].Behind; n > 0 {
				out.Line(goOn, n)
			}
			if verdict == ledger.Resend && time.Now().Before(about[0].RepeatsUntil) {
				out.Line(text.ResendWorksFrom, about[0].RepeatsUntil)
			} else if verdict == ledger.Resend && a.ContractOf(d.Key).Deduplicates {
				out.Line(whichKeyResendHas(standing.IsOfRepairFile))
			}
			if verdict == ledger.Resend {
				out.Line(runnerGoesOn)
			}
			if verdict == ledger.Confirm && d.Receipt == "" {
				return warnOfReceipt(cmd.Context(), data, d.Key)
			}
			return nil
		},
	}
	f := c.Flags()
	f.StringVar(&d.Note, "note", "", "`text` that says why (required)")
	f.StringVar(&d.Receipt, "receipt", "", "with confirm: the provider's `id` for the effect, or its answer as a JSON object")
	f.StringVar(&seen, "seen", "", "`version` of the row that you saw, as review show prints it")
	f.BoolVar(&d.Force, "force", false, "decide while a call may still be in flight")
	many.define(f)
	return c
}
