package runner

import (
	"context"
	"time"

	"github.com/riverqueue/river"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/store/job"
)

// Reporter creates reports and delivers them to their targets.
type Reporter interface {
	Targets() []string
	States() []record.State // final states that are reported
	// Deliver sends the report of a replay, or of the night before until if id is "". Sending it twice is harmless.
	Deliver(ctx context.Context, id string, until time.Time, target string) error
}

// SendReports makes this process deliver reports, concurrently with its other work.
func (r *Runner) SendReports(by Reporter) { r.reports = by }

// reportEnded inserts report jobs for ended replays, from any host.
func (r *Runner) reportEnded(ctx context.Context) {
	if r.reports == nil || len(r.reports.States()) == 0 {
		return
	}
	if err := r.store.ReportEnded(ctx, r.reports.States(), r.reports.Targets()); err != nil && ctx.Err() == nil {
		r.log.Warn("report what ended", "error", err)
	}
}

func (r *Runner) report(ctx context.Context, job *river.Job[job.ReportArgs]) error {
	until, err := time.Parse(time.RFC3339Nano, job.Args.Until)
	if err != nil {
		return river.JobCancel(err)
	}
	return r.reports.Deliver(ctx, job.Args.Replay, until, job.Args.Target)
}

// reportAgain returns the delay before a retry: from half a minute up to an hour.
func reportAgain(failed int) time.Duration { return min(30*time.Second<<min(failed, 7), time.Hour) }
