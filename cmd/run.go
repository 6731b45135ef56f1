package cmd

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/engine/runner"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/daemon"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/flags"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

func newRun(a *app.App) *cobra.Command {
	var once, parallel bool
	var maxTime time.Duration
	c := &cobra.Command{
		Use:   "run",
		Short: "Work the queue, sweep and fire schedules; --once for one pass",
		Long: "Follows sources, works the queue, sweeps and fires schedules until it gets SIGTERM or Ctrl-C, beside any number of runners on any hosts. " +
			"It stops after the calls in flight; other runners continue. When the code of a checked handler changes, it " +
			"starts anew with that code, and compares it with the past.\n" +
			"With --once it makes one pass: it sweeps, pulls sources, fires the slots that came due since the last pass, sends what " +
			"reviewers allowed, works the queue until nothing can be worked now, sends reports and health pings, " +
			"and prints a summary. The first pass fires only the newest slot inside its deadline. Use --once from " +
			"cron or a systemd timer: it needs no terminal and no standard input.\n" +
			"Only one pass works a database at a time: a second one names the first and exits with 4. A pass exits with 3 " +
			"if \"reprise status\" finds something that needs a person, if the rest has to wait (for a retry, for instance), or if its time is over. " +
			"It says what waits and why, and the next pass continues.",
		Example: "  reprise run\n  */10 * * * * reprise run --once --config /etc/reprise/reprise.toml",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if !once {
				return daemon.Run(cmd.Context(), a)
			}
			runner, _, schedules, err := daemon.NewRunner(cmd.Context(), a)
			if err != nil {
				return err
			}
			a.Log.Info("one pass", "database", a.Database.Name())
			if !parallel {
				if err := runner.TakePass(cmd.Context()); err != nil {
					return err
				}
			}
			ctx, cancel := context.WithTimeout(cmd.Context(), maxTime)
			defer cancel()
			report, err := runner.Pass(ctx, schedules, a.Config.Run.PassEvery)
			if err != nil {
				return err
			}
			return printOnce(a, cmd, report)
		},
	}
	c.Flags().BoolVar(&once, "once", false, "one pass, then exit")
	flags.DurationVar(c.Flags(), &maxTime, "max-time", 12*time.Hour,
		"with --once: end after this `time`, when the calls in flight have ended")
	c.Flags().BoolVar(&parallel, "parallel", false, "with --once: work even if another pass is at work")
	return c
}

// passResult is the JSON of a pass.
type passResult struct {
	runner.OnceReport
	Needs []status.Finding
}

// leavesWork reports whether a pass leaves work that waits. The status calls that normal, and a caller wants to know.
func leavesWork(report runner.OnceReport) bool {
	left := report.Interrupted || report.TimeUp || len(report.Waiting) > 0 || report.Sweep.LeftOver > 0 ||
		len(report.Sweep.Stuck) > 0
	for _, r := range report.Sources {
		left = left || r.Muted > 0 || !r.Waiting.IsZero()
	}
	return left
}

func printOnce(a *app.App, cmd *cobra.Command, report runner.OnceReport) error {
	// The summary is printed even if the status cannot be read.
	night, unread := status.Read(cmd.Context(), a.Pool, a.Config.StatusQuery(time.Time{}))
	needs := night.RunnerNeeds()
	partial := len(needs) > 0 || leavesWork(report)
	if a.JSON {
		if err := console.PrintJSON(cmd.OutOrStdout(), passResult{report, needs}); err != nil {
			return err
		}
	} else {
		out := a.Sheet()
		out.PassIntake(report)
		for _, r := range append(out.PassChecks(report.Replays, night.Changes), report.Waiting...) {
			if err := service.PrintReplay(cmd.Context(), a, r, record.Activity(r.State)); err != nil {
				return err
			}
		}
		if report.Interrupted {
			out.Line(sheet.AsIs, message.Interrupted())
		}
		if report.TimeUp {
			out.Line(bilingual.Text{
				"the time of this pass is over; the next one carries on",
				"o tempo desta passada acabou; a próxima continua",
			})
		}
		if len(needs) > 0 {
			fmt.Fprintf(out.Writer, "\n%s\n", out.N(text.StatusNeeds, status.Status{Needs: needs}.Causes()))
			out.PrintFindings(night, needs)
		} else if unread == nil && !partial {
			out.Line(bilingual.Text{"Nothing needs a person.", "Nada precisa de uma pessoa."})
		}
	}
	if partial && unread == nil {
		return exit.Silent(exit.Partial)
	}
	return unread
}

func newSweep(a *app.App) *cobra.Command {
	return &cobra.Command{
		Use:   "sweep",
		Short: "Sweep once: settle abandoned reservations, ask providers about uncertain effects",
		Long: "Settles every reservation older than the sweep age. If the provider does not deduplicate, the effect becomes uncertain " +
			"and goes to review. If it does, and its window is open, the effect is sent again from the archived event. Kinds " +
			"without a policy on this host are listed and left alone.\n\nAn effect that nothing wants any more, or whose " +
			"apply was cancelled or reverted, is withdrawn; if it may have left, it goes to review.",
		Example: "  reprise sweep --json",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			engine, err := a.Engine(cmd.Context())
			if err != nil {
				return err
			}
			report, err := engine.Sweep(cmd.Context())
			if err != nil {
				return err
			}
			if a.JSON {
				return console.PrintJSON(cmd.OutOrStdout(), report)
			}
			out := a.Sheet()
			out.Line(sheet.AsIs, report.Message())
			out.SweepDetails(report)
			return nil
		},
	}
}
