package cmd

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/runner"
	"reprise.dev/reprise/batch/send"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/tui/text"
)

func newRun(a *app) *cobra.Command {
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
				return a.daemon(cmd.Context())
			}
			runner, _, schedules, err := a.batchRunner(cmd.Context())
			if err != nil {
				return err
			}
			a.log.Info("one pass", "database", a.database.name())
			if !parallel {
				if err := runner.TakePass(cmd.Context()); err != nil {
					return err
				}
			}
			ctx, cancel := context.WithTimeout(cmd.Context(), maxTime)
			defer cancel()
			report, err := runner.Pass(ctx, schedules, a.config.Run.PassEvery)
			if err != nil {
				return err
			}
			return a.printOnce(cmd, report)
		},
	}
	c.Flags().BoolVar(&once, "once", false, "one pass, then exit")
	durationVar(c.Flags(), &maxTime, "max-time", 12*time.Hour,
		"with --once: end after this `time`, when the calls in flight have ended")
	c.Flags().BoolVar(&parallel, "parallel", false, "with --once: work even if another pass is at work")
	return c
}

// batchRunner returns the runner of "reprise run", the name of its process, and its schedules. If a handler does not
// start, it leaves a finding: nobody may read the error of a cron job.
func (a *app) batchRunner(ctx context.Context) (*runner.Runner, string, []store.Schedule, error) {
	r, engine, err := a.runner(ctx)
	var unstarted startError
	if errors.As(err, &unstarted) {
		err = errors.Join(err, runner.NoteBroken(ctx, a.pool, a.opened, a.config.OpenSchedules(a.opened),
			brokenByDeploy(a.config, a.config.Broken(ctx)), a.log))
	}
	if err != nil {
		return nil, "", nil, err
	}
	r.Watch(a.config.StatusQuery(time.Time{}))
	if courier := a.config.OpenCourier(a.pool, a.opened); courier != nil {
		r.SendReports(courier)
	}
	r.Pings(a.config.OpenPings(a.log))
	r.Sources(a.config.OpenSources(a.pool, a.log))
	return r, engine.Host(), a.config.OpenSchedules(a.opened), nil
}

// startError is the error of handlers whose processes fail.
type startError struct{ error }

func (e startError) Unwrap() error { return e.error }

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

func (a *app) printOnce(cmd *cobra.Command, report runner.OnceReport) error {
	// The summary is printed even if the status cannot be read.
	night, unread := status.Read(cmd.Context(), a.pool, a.config.StatusQuery(time.Time{}))
	needs := night.RunnerNeeds()
	partial := len(needs) > 0 || leavesWork(report)
	if a.json {
		if err := printJSON(cmd.OutOrStdout(), passResult{report, needs}); err != nil {
			return err
		}
	} else {
		out := a.sheet()
		out.line(text.Text{"sweep: %s", "varredura: %s"}, report.Sweep.Message())
		out.sweepDetails(report.Sweep)
		for _, r := range report.Sources {
			out.pulled(r)
		}
		for _, f := range report.Slots {
			out.line(text.Text{"schedule %s, slot %s: %s", "agendamento %s, disparo de %s: %s"}, f.Task, f.Slot, f.Detail)
		}
		if len(report.Replays)+len(report.Waiting) == 0 {
			out.line(text.Text{"replays: nothing was queued", "replays: nada estava na fila"})
		}
		for _, r := range append(report.Replays, report.Waiting...) {
			if err := a.printReplay(cmd.Context(), r, replay.Activity(r.State)); err != nil {
				return err
			}
		}
		if report.Interrupted {
			out.line(asIs, message.Interrupted())
		}
		if report.TimeUp {
			out.line(text.Text{
				"the time of this pass is over; the next one carries on",
				"o tempo desta passada acabou; a próxima continua",
			})
		}
		if len(needs) > 0 {
			fmt.Fprintf(out.w, "\n%s\n", out.N(text.StatusNeeds, int64(len(needs))))
			out.printFindings(night, needs)
		}
	}
	if partial && unread == nil {
		return silent(exitPartial)
	}
	return unread
}

func newSweep(a *app) *cobra.Command {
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
			engine, err := a.engine(cmd.Context())
			if err != nil {
				return err
			}
			report, err := engine.Sweep(cmd.Context())
			if err != nil {
				return err
			}
			if a.json {
				return printJSON(cmd.OutOrStdout(), report)
			}
			out := a.sheet()
			out.line(asIs, report.Message())
			out.sweepDetails(report)
			return nil
		},
	}
}

func (s sheet) sweepDetails(r send.SweepReport) {
	if r.Withdrawn > 0 {
		s.line(text.Text{
			"  %s withdrawn: they never left, and nothing wants them any more",
			"  %s retirados: nunca saíram, e nada mais os pede",
		}, r.Withdrawn)
	}
	for reason, n := range r.Uncertain {
		s.line(text.Text{"  %s to review: %s", "  %s para revisão: %s"}, n, message.Word(reason))
	}
	for _, left := range r.Left {
		said := text.Text{
			"  %s of kind %s left alone, the oldest since %s", "  %s do tipo %s ficaram como estão, o mais antigo desde %s",
		}
		if r.Unknown[left.Kind] > 0 {
			said = text.Text{
				"  %s of kind %s left alone, the oldest since %s: this host has no policy for them",
				"  %s do tipo %s ficaram como estão, o mais antigo desde %s: esta máquina não tem política para eles",
			}
		}
		s.line(said, left.Effects, left.Kind, left.Since)
	}
	for key, why := range r.Stuck {
		s.line(text.Text{
			"  stays as it is, the database refuses to move %s: %s", "  fica como está, o banco se recusa a mover %s: %s",
		}, key, why)
	}
	if !r.Waiting.IsZero() {
		s.line(text.Text{"  deferred because: %s", "  adiado porque: %s"}, r.Waiting)
	}
}
