package cmd

import (
	"github.com/spf13/cobra"

	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/schema/bilingual"
)

func newReplayDelete(a *app.App) *cobra.Command {
	return &cobra.Command{
		Use: "delete ID", Short: "Remove a finished simulation with all its rows",
		Long: "Removes a simulation that has ended, in short batches. The verdict of a check stays. It refuses, with " +
			"exit code 4, an apply, and a simulation that was approved, has an open finding or waits for the live " +
			"consumer. After an interruption, run it again or leave the rest to a runner. To remove the old " +
			"simulations of a schedule regularly, set its key \"keep\".",
		Example: "  reprise replay delete what-if", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			st, err := a.Store(cmd.Context())
			if err != nil {
				return err
			}
			out, line := a.Sheet(), a.StatusLine()
			rows, err := st.Delete(cmd.Context(), args[0], func(rows int64) {
				line.Show(out.Say(bilingual.Text{"%s: rows removed: %s", "%s: linhas removidas: %s"}, args[0], rows))
			})
			line.Done()
			if err != nil {
				return err
			}
			if a.JSON {
				return console.PrintJSON(cmd.OutOrStdout(), map[string]any{"deleted": args[0], "rows": rows})
			}
			out.Line(bilingual.Text{"%s was removed, with %s {row|rows}", "%s foi removida, com %s {linha|linhas}"}, args[0], rows)
			return nil
		},
	}
}
