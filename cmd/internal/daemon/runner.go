package daemon

import (
	"context"
	"errors"
	"time"

	"reprise.dev/reprise/batch/engine/runner"
	"reprise.dev/reprise/batch/record/passes"
	"reprise.dev/reprise/batch/record/timetable"
	"reprise.dev/reprise/cmd/internal/app"
)

// NewRunner returns the runner of "reprise run", the name of its process, and its schedules. If a handler does not
// start, it leaves a finding: nobody may read the error of a cron job.
func NewRunner(ctx context.Context, a *app.App) (*runner.Runner, string, []timetable.Schedule, error) {
	r, engine, err := a.Runner(ctx)
	var unstarted app.StartError
	if errors.As(err, &unstarted) {
		err = errors.Join(err, runner.NoteBroken(ctx, a.Pool, a.Opened, a.Config.OpenSchedules(a.Opened),
			brokenByDeploy(a.Config, a.Config.Broken(ctx)), a.Log))
	} else if err != nil && a.Opened != nil && ctx.Err() == nil {
		_ = passes.FailToStart(ctx, a.Pool, err) // A role that may not record a pass makes none.
	}
	if err != nil {
		return nil, "", nil, err
	}
	r.Watch(a.Config.StatusQuery(time.Time{}))
	if courier := a.Config.OpenCourier(a.Pool, a.Opened); courier != nil {
		r.SendReports(courier)
	}
	r.Pings(a.Config.OpenPings(a.Log))
	r.Sources(a.Config.OpenSources(a.Pool, a.Log))
	return r, engine.Host(), a.Config.OpenSchedules(a.Opened), nil
}
