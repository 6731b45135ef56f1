package cmd

import (
	"github.com/spf13/cobra"

	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/doctor"
)

func newDoctor(a *app.App) *cobra.Command {
	return &cobra.Command{
		Use: "doctor", Short: "Check the environment and the database; print a remedy for each problem",
		Example: "  reprise doctor", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return doctor.Run(cmd.Context(), a)
		},
	}
}
