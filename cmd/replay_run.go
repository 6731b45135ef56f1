package cmd

import (
	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/schema/bilingual"
)

func newReplayRun(a *app.App) *cobra.Command {
	return &cobra.Command{
		Use:   "run ID",
		Short: "Work one replay here, in the foreground, with progress",
		Long: "Works a queued replay, or resumes one that was interrupted or ended partial. No other process works it meanwhile: if " +
			"one already does, this command names it and exits with 4. Ctrl-C stops after the calls in flight and keeps what is " +
			"done; run the command again to continue.",
		Example: "  reprise replay run fix-14",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			runner, _, err := a.Runner(cmd.Context())
			if err != nil {
				return err
			}
			runner.Sources(a.Config.OpenSources(a.Pool, a.Log))
			a.Tell(bilingual.Errorf("%s is worked here, on database %w", "%s é executado aqui, no banco %w", args[0], a.Database.Name()))
			if r, err := a.Opened.Replay(cmd.Context(), args[0]); err == nil { // else the runner reports it
				if warning := a.Opened.UnknownMeaning(r); warning != nil {
					a.Tell(warning)
				}
			}
			warnOfRevert(cmd.Context(), a, args[0])
			line := a.StatusLine()
			r, err := runner.Replay(cmd.Context(), args[0],
				func(p record.Progress) { line.Show(a.Sheet().ProgressLine(p)) })
			line.Done()
			if err != nil {
				return err
			}
			if err := service.PrintReplay(cmd.Context(), a, r, record.Activity(r.State)); err != nil {
				return err
			}
			if err := service.NameFailures(cmd.Context(), a, r); err != nil {
				return err
			}
			return exit.OfReplay(r)
		},
	}
}
