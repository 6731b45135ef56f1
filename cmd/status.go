package cmd

import (
	"context"
	"errors"
	"time"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/daemon"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/flags"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/bilingual"
)

func newStatus(a *app.App) *cobra.Command {
	var since string
	var metrics bool
	var limit time.Duration
	c := &cobra.Command{
		Use:   "status",
		Short: "Show what needs a person, what runs, and what comes next",
		Long: "Sums up the last 24 hours and lists everything that needs a person, each with the command for its " +
			"details: uncertain and refused effects; replays that failed, are partial, paused or stalled; " +
			"schedules with missed or failed slots; lost processes; an overdue pass; an archive without new " +
			"events; a live consumer that is behind or has skipped events. Open items count whenever they began.\n\n" +
			"Use it as a monitoring check: it exits with 0 if nothing needs a person, 3 if something does, and 1 " +
			"if the database does not answer within --timeout. It exits with 4 on another environment's database.",
		Example: "  reprise status\n  reprise status --since \"2026-10-14 18:00\"\n  reprise status --since 8h --json",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if c, err := a.Settings(); err == nil {
				c.Unreached() // The limit is the database's, so handlers that are elsewhere are asked before it starts.
			}
			ctx, cancel := context.WithTimeout(cmd.Context(), limit)
			defer cancel()
			s, err := service.Status(ctx, a, since)
			if err == nil && a.Config != nil && a.Config.Environment != "" {
				// That all is well in another database is no news of the one that the configuration means.
				err = schema.CheckEnvironment(ctx, a.Pool, a.Config.Environment)
			}
			if errors.Is(ctx.Err(), context.DeadlineExceeded) {
				err = bilingual.Errorf(
					"the database gave no answer within %s: does it answer at the host and port of the database URL?",
					"o banco não respondeu em %s: ele responde na máquina e na porta da URL do banco?",
					limit,
				)
			}
			if metrics {
				return daemon.PrintMetrics(a, cmd.OutOrStdout(), err)
			}
			if err != nil {
				return err
			}
			if a.JSON {
				err = console.PrintJSON(cmd.OutOrStdout(), s)
			} else {
				status.TellRepairStates(ctx, a.Pool, &s)
				a.Sheet().PrintStatus(s)
			}
			if err == nil && !s.Well() {
				return exit.Silent(exit.Partial)
			}
			return err
		},
	}
	c.Flags().StringVar(&since, "since", "24h", "look back to this `time`: a duration such as 8h, a date, or a time")
	flags.DurationVar(c.Flags(), &limit, "timeout", 10*time.Second, "`time` that the database may take to answer")
	c.Flags().BoolVar(&metrics, "metrics", false,
		"print the Prometheus metrics of the last 24 hours instead, for a textfile collector, and exit with 0 if the database answers")
	return c
}
