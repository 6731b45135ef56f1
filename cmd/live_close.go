package cmd

import (
	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/flags"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

func newLiveDismiss(a *app.App) *cobra.Command {
	var handler, positions, note string
	c := &cobra.Command{
		Use: "dismiss", Short: "Close failures of the live consumer that no replay will repair",
		Long: "Closes the open failures at these positions, so that they no longer need a person. The events stay " +
			"unprocessed. Each failure keeps the note and your database role.",
		Example: "  reprise live dismiss --positions 812:812 --note \"a test order\"", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if positions == "" {
				return exit.AsUsage(bilingual.New("say which failures: --positions A:B",
					"diga quais falhas: --positions A:B"))
			}
			var scope record.Scope
			if err := flags.ParseScope(&scope, "", "", positions, "", a.Times()); err != nil {
				return exit.AsUsage(err)
			}
			st, err := a.Store(cmd.Context())
			if err != nil {
				return err
			}
			if handler == "" { // a named one may have left the configuration
				h, err := a.Handler("")
				if err != nil {
					return err
				}
				handler = h.Name()
			}
			n, err := st.DismissFailures(cmd.Context(), handler, *scope.FirstPos, *scope.LastPos, note)
			if err != nil {
				return err
			}
			if a.JSON {
				return console.PrintJSON(cmd.OutOrStdout(), struct{ Dismissed int64 }{n})
			}
			a.Sheet().Line(bilingual.Text{"failures dismissed: %s", "falhas dispensadas: %s"}, n)
			return nil
		},
	}
	c.Flags().StringVar(&handler, "handler", "", "`handler` of the live consumer (default: the only one)")
	c.Flags().StringVar(&positions, "positions", "", "positions `A:B`, both included")
	c.Flags().StringVar(&note, "note", "", "`text` that says why they need no repair")
	return c
}

func newLiveForget(a *app.App) *cobra.Command {
	return &cobra.Command{
		Use: "forget HANDLER", Short: "Remove the checkpoint of a live consumer that has stopped for good",
		Long: "Removes the checkpoint of a handler's live consumer, so that \"reprise status\" no longer reports its " +
			"backlog. The effects that wait for it are withdrawn; the ledger and its failures stay. If it starts again, it starts as the first time: at the end " +
			"of the archive, or after --from. Refused while \"reprise live\" runs for that handler. " +
			"A consumer without a checkpoint is no longer reported as silent, until it has worked again.",
		Example: "  reprise live forget comissao", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			st, err := a.Store(cmd.Context())
			if err != nil {
				return err
			}
			var position int64
			err = a.Noted(cmd.Context(), func() (err error) {
				position, err = st.ForgetLive(cmd.Context(), args[0])
				return err
			})
			if err != nil {
				return adviseRole(err, "reviewer", "consumer")
			}
			if a.JSON {
				return console.PrintJSON(cmd.OutOrStdout(), struct{ Position int64 }{position})
			}
			a.Sheet().Line(bilingual.Text{
				"the consumer is forgotten; it was at position %s", "o consumidor foi esquecido; estava na posição %s",
			}, sheet.Digits(position))
			return nil
		},
	}
}
