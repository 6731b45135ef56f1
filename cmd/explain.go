package cmd

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/query/explain"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
)

func newExplain(a *app.App) *cobra.Command {
	return &cobra.Command{
		Use: "explain ORDER", Short: "Explain the state of an order: its events, their results in each replay, its effects",
		Long: "Explains the state of an order in one sentence. Then it lists the evidence: each event with its " +
			"result in each replay, and the order's effects with their content, attempts and decisions. Instead of " +
			"the order you may name one of its events, or the key of an effect.",
		Example: "  reprise explain P-1042\n  reprise explain ev-17:notificar-vendedor --json", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			store, err := a.Store(cmd.Context())
			if err != nil {
				return err
			}
			order, err := explain.Read(cmd.Context(), a.Pool, store, args[0])
			if err != nil {
				return err
			}
			if a.JSON {
				return console.PrintJSON(cmd.OutOrStdout(), order)
			}
			printLines(cmd.OutOrStdout(), a.Printer().Explanation(order))
			return nil
		},
	}
}

// printLines prints an explanation that the dashboard shows too.
func printLines(w io.Writer, lines []text.Line) {
	for _, line := range lines {
		fmt.Fprintln(w, strings.Repeat(" ", line.Indent)+line.Text)
	}
}
