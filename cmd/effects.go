package cmd

import (
	"errors"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

func newEffects(a *app.App) *cobra.Command {
	var q query.Effects
	var since string
	c := &cobra.Command{
		Use: "effects", Short: "List refused, uncertain, waiting or owed effects; of one replay also those that it sent",
		Long: "Lists effects by outcome, with their order and reason, newest first.\n\n  refused    the provider " +
			"refused it, and delivered nothing; see \"reprise review resend\"\n" +
			"  uncertain  it may have been sent; settle it with " +
			"\"reprise review\"\n  reserved   an attempt is running, or was abandoned and waits for the sweep\n" +
			"  waiting    for its provider, a retry or an earlier effect; in archive order\n" +
			"  owed       it was approved or left out, and no run is going to send it; see \"reprise review decide\"\n\n" +
			"With --replay, in archive order, also:\n\n  missing     a check or another simulation found it unsent, and " +
			"would send it\n  applied     the replay sent it; of a simulation, the same as missing\n" +
			"  registered  it was sent before\n  suppressed  its policy suppressed it\n  superseded  a newer " +
			"version of the order was kept",
		Example: "  reprise effects --outcome refused --since 8h --json\n  reprise effects --outcome missing --replay nightly-2026-10-14",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			st, err := a.Store(cmd.Context())
			if err != nil {
				return err
			}
			if since != "" {
				if q.Since, err = service.Since(cmd.Context(), a, "--since", since); err != nil {
					return err
				}
			}
			q.Kind, err = service.FindKind(cmd.Context(), a, q.Kind)
			if err != nil {
				return err
			}
			q.Execution, err = service.FindExecution(cmd.Context(), a, q.Execution)
			if err != nil {
				return err
			}
			q.Reason, q.Reasons = message.Reason(q.Reason), message.Reasons(q.Text)
			list, err := st.Effects(cmd.Context(), q)
			if err != nil {
				return err
			}
			defer tellLimit(a, len(list), q.Limit)
			if a.JSON {
				return console.PrintJSON(cmd.OutOrStdout(), list)
			}
			if !cmd.Flags().Changed("outcome") {
				defer a.Sheet().Line(bilingual.Text{
					"This lists refused effects only. For others, add --outcome uncertain, waiting or owed, or with --replay, missing or applied.",
					"Isto lista só os efeitos recusados. Para outros, acrescente --outcome uncertain, waiting ou owed, ou com --replay, missing ou applied.",
				})
			}
			if namesReplay := q.Execution != "" && q.Execution != ledger.Live; namesReplay && len(list) == 0 {
				// A mistyped name must not pass for a replay without such effects.
				if _, err := st.Replay(cmd.Context(), q.Execution); errors.Is(err, record.ErrNotFound) {
					a.Tell(err)
				}
			}
			if len(list) == 0 {
				a.Sheet().Line(bilingual.Text{"no effect is %s", "nenhum efeito está %s"}, q.Outcome)
				return nil
			}
			sums := sheet.EffectSums{}
			for _, e := range list {
				sums.Add(e.Key, e.Order, e.Content)
			}
			defer a.Sheet().PrintSums(sums, a.Config.Rules())
			if list[0].Wait != nil {
				return a.Sheet().WaitingEffects(list)
			}
			rows := make([][]any, len(list))
			for i, e := range list {
				var at any = e.At
				if e.At.IsZero() {
					at = ""
				}
				rows[i] = []any{
					e.Key, e.Order, sheet.Execution(e.Execution), e.Reason, at, e.Content,
					text.Truncate(a.Sheet().Value(e.Answer), 80),
				}
			}
			return a.Sheet().Table([]bilingual.Text{
				text.ColEffect, text.ColOrder, text.ColReplay, text.ColReason,
				{"AT", "QUANDO"},
				text.ColContent,
				{"ANSWER", "RESPOSTA"},
			}, rows)
		},
	}
	f := c.Flags()
	f.StringVar(&q.Outcome, "outcome", "refused", "`outcome`: refused, uncertain, reserved, waiting or owed; with --replay also missing, applied, registered, suppressed or superseded")
	f.StringVar(&q.Kind, "kind", "", "only this `kind` of effect")
	f.StringVar(&q.Execution, "replay", "", "only effects of this `replay`; live is the live consumer")
	f.StringVar(&q.Reason, "reason", "", "only this `reason`, as the list says it or as it is stored")
	f.StringVar(&q.Text, "text", "", "only effects with this `text` in key, replay, reason or content, or whose order begins with it; !text: without it")
	f.StringVar(&since, "since", "", "only what changed since this `time`: a duration such as 8h, a date, or a time")
	f.IntVar(&q.Limit, "limit", 100, "maximum `number` of effects")
	return c
}
