package cmd

import (
	"github.com/spf13/cobra"

	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/demo"
)

func newDemo(a *app.App) *cobra.Command {
	var playsRepair bool
	command := &cobra.Command{
		Use:   "demo",
		Short: "See a bug found and repaired, on a temporary database",
		Long: "A deploy brings a bug, Reprise notices, the fix shows what the bug touched, and one approval repairs it. " +
			"The runner is killed, a reviewer decides about its last calls, and the provider has counted no key " +
			"twice. On a terminal you are operator and reviewer, in the dashboard. Without one the demo plays by " +
			"itself.\n\n" +
			"With --repair it plays a repair file instead, by itself: a slip that the plan catches, two lost answers, " +
			"the provider's list, and the proof.\n\n" +
			"It starts a private PostgreSQL from the server programs on this machine, and removes it at the end. " +
			"It never touches a configured database or provider, nor that of --database.",
		Example: "  reprise demo --repair\n  reprise demo\n  reprise demo | cat",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if playsRepair {
				return demo.RunRepair(cmd.Context(), a)
			}
			return demo.Run(cmd.Context(), a)
		},
	}
	command.Flags().BoolVar(&playsRepair, "repair", false, "play a repair file with refunds and mails, in place of a replay")
	return command
}
