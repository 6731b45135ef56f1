package cmd

import (
	"context"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/engine"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

func newLive(a *app.App) *cobra.Command {
	var from int64
	var handler string
	c := &cobra.Command{
		Use:   "live",
		Short: "The live consumer: follow the archive and process each event as it arrives",
		Long: "Processes events as they arrive in the archive, with the same handler and ledger as a replay. It continues from its " +
			"checkpoint; the first time, it starts at the end of the archive, or after --from. It skips events that were imported as " +
			"history: replays process those. If you start two, one works and the other stands by. Lists call it live.\n\n" +
			"An event that arrives late, at a position that the consumer has passed, is processed too. \"reprise " +
			"status\" reports events that wait longer than status.live_lag, with the reason; also for a program of " +
			"your own that keeps this checkpoint.",
		Example: "  reprise live\n  reprise live --from 0",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			runner, eng, err := a.Runner(cmd.Context())
			if err != nil {
				return err
			}
			h, err := a.Handler(handler)
			if err != nil {
				return err
			}
			var begin *int64
			if cmd.Flags().Changed("from") {
				begin = &from
			}
			line, out := a.StatusLine(), a.Sheet()
			a.Log.Info("live consumer started", "host", eng.Host())
			err = runner.Live(cmd.Context(), h, begin, func(p engine.LiveProgress) {
				said := out.Say(bilingual.Text{"live: position %s, %s {event|events}", "ao vivo: posição %s, %s {evento|eventos}"},
					sheet.Digits(p.Position), p.Counters.Read)
				for _, kind := range sheet.Kinds(p.Counters) {
					e := p.Counters.Effects[kind]
					said += out.Say(bilingual.Text{", %s %s applied, %s uncertain", ", %s %s {aplicado|aplicados}, %s {incerto|incertos}"}, e.Applied,
						kind, e.Uncertain)
				}
				if !p.Waiting.IsZero() {
					said += out.Say(bilingual.Text{", waits: %s", ", espera: %s"}, p.Waiting)
				}
				line.Show(said)
			})
			line.Done()
			a.Log.Info("live consumer stopped")
			return err
		},
	}
	c.AddCommand(newLiveFailures(a), newLiveDismiss(a), newLiveForget(a))
	c.Flags().Int64Var(&from, "from", 0, "where to start without a checkpoint: after this `position`")
	c.Flags().StringVar(&handler, "handler", "", "`handler` to use (default: the only one)")
	return c
}

func newLiveFailures(a *app.App) *cobra.Command {
	var limit int
	c := &cobra.Command{
		Use: "failures", Short: "List the events that the live consumer could not process, from the last position on",
		Long: "Lists the events that the live consumer could not process, and skipped. Once the cause is fixed, process them with " +
			"a replay of their positions. A failure needs a person until an apply of that handler has processed the " +
			"event, or \"reprise live dismiss\" has closed it.",
		Example: "  reprise live failures --limit 20", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			st, err := a.Store(cmd.Context())
			if err != nil {
				return err
			}
			list, err := st.LiveFailures(cmd.Context(), limit)
			if err != nil {
				return err
			}
			if a.JSON {
				return console.PrintJSON(cmd.OutOrStdout(), list)
			}
			if len(list) == 0 {
				a.Sheet().Line(bilingual.Text{
					"the live consumer has no open failure",
					"o consumidor ao vivo não tem falha aberta",
				})
				return nil
			}
			if err := a.Sheet().Failures(list); err != nil {
				return err
			}
			return printCount(a, cmd, len(list), limit,
				func(ctx context.Context) (query.Count, error) { return st.FailureCount(ctx, ledger.Live) })
		},
	}
	c.Flags().IntVar(&limit, "limit", 100, "maximum `number` of events")
	return c
}
