package cmd

import (
	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/flags"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

func newReplayThrottle(a *app.App) *cobra.Command {
	var flags flags.Throttle
	var callsPerSecond int64
	c := &cobra.Command{
		Use: "throttle ID", Short: "Limit how fast an apply writes rows and calls providers, also while it runs",
		Long: "Sets the rows that an apply may write in a second, on all hosts together, and the lag of a replica at " +
			"which it waits. They hold for state and for statements, and for a revert. --calls-per-second bounds its " +
			"requests to providers. The change reaches the next batch, and needs no " +
			"approval. A limit that you leave out stays, and 0 lifts one.\n\n" +
			"The role that writes needs pg_read_all_stats to read the lag. While it cannot, or no replica is " +
			"connected, an apply with a greatest lag waits and says so.",
		Example: "  reprise replay throttle fix-14 --rows-per-second 500 --max-replica-lag 5s\n" +
			"  reprise replay throttle fix-14 --rows-per-second 0",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := flags.Read(cmd); err != nil {
				return err
			}
			if cmd.Flags().Changed("calls-per-second") {
				flags.Calls = &callsPerSecond
			}
			if !flags.Given() {
				return exit.AsUsage(bilingual.New(
					"give --rows-per-second, --calls-per-second or --max-replica-lag",
					"informe --rows-per-second, --calls-per-second ou --max-replica-lag"))
			}
			st, err := a.Store(cmd.Context())
			if err != nil {
				return err
			}
			r, err := flags.ApplyTo(cmd.Context(), st, record.Replay{ID: args[0]})
			if err != nil {
				return err
			}
			if a.JSON {
				return console.PrintJSON(cmd.OutOrStdout(), r)
			}
			out := a.Sheet()
			out.Line(bilingual.Text{"%s is %s", "%s está %s"}, r.ID, r.State)
			out.Fact(text.LabelThrottle, sheet.AsIs, out.Throttle(r.Throttle))
			return nil
		},
	}
	flags.Define(c)
	c.Flags().Int64Var(&callsPerSecond, "calls-per-second", 0, "make at most this `number` of requests a second (0: no limit)")
	return c
}
