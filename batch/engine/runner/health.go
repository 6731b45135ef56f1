package runner

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/status/report"
)

// Pings reports the progress of schedules to a health service; nil turns it off.
func (r *Runner) Pings(to *report.Pings) { r.pings = to }

// Watch gives the limits, schedules and sources by which the status is read before a ping.
func (r *Runner) Watch(q status.Query) { r.health.query = q }

// health is what the pings of a runner depend on.
type health struct {
	query  status.Query
	inPass bool
	ended  sync.Map // by schedule that has ended in this pass: whether a success was pinged
}

// judgeWithin bounds the reading of the status, which holds up the next slot.
const judgeWithin = 10 * time.Second

// needs names the kinds of findings that need a person; "" if there are none. Their texts stay here: they may hold
// personal data, and the service is a third party.
func (r *Runner) needs(ctx context.Context) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, judgeWithin)
	defer cancel()
	s, err := status.Read(ctx, r.pool, r.health.query)
	if err != nil {
		r.log.Warn("read the status for a health ping", "error", err)
		return "", err
	}
	var kinds []string
	for _, f := range s.RunnerNeeds() {
		if !slices.Contains(kinds, string(f.Kind)) {
			kinds = append(kinds, string(f.Kind))
		}
	}
	if len(kinds) == 0 {
		return "", nil
	}
	return "needs a person: " + strings.Join(kinds, ", "), nil
}

// pingDone reports the end of a task: as a failure while anything needs a person, so that no success covers an open
// finding. A pass keeps a failure for its end, because its remaining work may settle the finding.
func (r *Runner) pingDone(task, needs string) {
	if r.health.inPass {
		r.health.ended.Store(task, needs == "")
	}
	switch {
	case needs == "":
		r.pings.Ping(task, report.PingSucceeded)
	case !r.health.inPass:
		r.pings.Fail(task, needs)
	}
}

// pingAtEnd makes the last ping of each schedule that ended in a pass agree with the status that the pass leaves.
func (r *Runner) pingAtEnd(ctx context.Context) {
	if r.pings == nil {
		return
	}
	needs, err := r.needs(ctx)
	for task, succeeded := range r.health.ended.Range {
		switch {
		case err == nil && needs != "":
			r.pings.Fail(task.(string), needs)
		case succeeded.(bool):
		case err == nil:
			r.pings.Ping(task.(string), report.PingSucceeded)
		default:
			r.pings.Ping(task.(string), report.PingFailed)
		}
	}
}

// pingSlot reports the start or end of a slot. A slot that queued a replay succeeds with the replay: see pingEnded.
func (r *Runner) pingSlot(task string, state schedule.State) {
	if r.pings == nil {
		return
	}
	switch state {
	case schedule.Running:
		r.pings.Ping(task, report.PingStarted)
	case schedule.Done:
		if needs, err := r.needs(context.Background()); err == nil { // else the missing ping raises the alarm
			r.pingDone(task, needs)
		}
	case schedule.Failed, schedule.Missed:
		r.health.ended.Delete(task)
		r.pings.Ping(task, report.PingFailed)
	}
}

const endedOfSchedulesSQL = `
	select agenda as task, terminado_em as at from reprocessamento
	where terminado_em > coalesce($1, clock_timestamp() - interval '10 minutes') and agenda is not null order by terminado_em`

// pingEnded reports the replays of schedules that ended since the last call; after a start, in the last ten minutes.
// Each runner does so: repeated pings are harmless.
func (r *Runner) pingEnded(ctx context.Context) {
	if r.pings == nil {
		return
	}
	type end struct {
		Task string
		At   time.Time
	}
	ended, err := db.Collect(ctx, r.pool, pgx.RowToStructByName[end], endedOfSchedulesSQL, r.pinged)
	if err != nil && ctx.Err() == nil {
		r.log.Warn("look at the replays of schedules", "error", err)
	}
	if len(ended) == 0 {
		return
	}
	needs, err := r.needs(ctx)
	if err != nil {
		return // the next call finds them again
	}
	for _, e := range ended {
		r.pingDone(strings.TrimSuffix(e.Task, record.RotationSuffix), needs)
		r.pinged = &e.At
	}
}
