package runner

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/coreos/go-systemd/v22/daemon"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"

	"reprise.dev/reprise/batch/base/clock"
	"reprise.dev/reprise/batch/base/roundtrip"
	"reprise.dev/reprise/batch/engine"
	"reprise.dev/reprise/batch/events/source"
	"reprise.dev/reprise/batch/judge/deploy"
	"reprise.dev/reprise/batch/record/passes"
	"reprise.dev/reprise/batch/record/timetable"
	"reprise.dev/reprise/batch/status/report"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/batch/store/job"
	"reprise.dev/reprise/schema"
)

// Runner is a process that works replays, alone or with others on any hosts. It cannot be restarted.
type Runner struct {
	pool   *pgxpool.Pool
	store  *store.Store
	engine *engine.Engine
	log    *slog.Logger

	clock   *clock.Clock  // the engine's
	aheadBy time.Duration // the deviation that was logged last

	reports     Reporter // nil: no reports
	sources     []*source.Source
	catching    catchingUp
	deploys     *deploy.Watcher
	replaced    func(context.Context) bool // nil: never
	pings       *report.Pings
	health      health
	pinged      *time.Time // end of the last reported replay of a schedule
	client      *river.Client[pgx.Tx]
	queues      map[string]string // by replay id
	leaving     map[string]bool   // by replay id; no new jobs, but some may still run
	aheadSaid   sync.Map          // last logged future slot, by schedule
	othersSaid  sync.Map          // replays whose reason for leaving them to others was logged
	firstSeen   sync.Map          // when a schedule was first seen, by name; used until its first slot is recorded
	interrupted atomic.Bool       // the pending recovery was logged
	outdated    atomic.Bool       // a newer program has migrated the database, which gives this one no jobs

	queuePlace    atomic.Pointer[string] // the schema of the job queue; nil until it is needed
	queueHasMoved atomic.Bool
	// hasTakenPass says that the row of this process is written already.
	hasTakenPass bool
}

// New returns a runner that uses an engine.
func New(pool *pgxpool.Pool, store *store.Store, engine *engine.Engine, log *slog.Logger) *Runner {
	return &Runner{
		pool: pool, store: store, engine: engine, log: log, clock: engine.Clock(),
		queues: map[string]string{}, leaving: map[string]bool{},
	}
}

// commonQueues returns the queues of jobs without a replay; the queues of replays are added when needed.
func (r *Runner) commonQueues() map[string]river.QueueConfig {
	queues := map[string]river.QueueConfig{job.ControlQueue: {MaxWorkers: 2}}
	if r.reports != nil {
		queues[job.ReportQueue] = river.QueueConfig{MaxWorkers: 1}
	}
	return queues
}

// Daemon works the queue, sweeps and fires schedules until ctx ends.
func (r *Runner) Daemon(ctx context.Context, schedules []timetable.Schedule) error {
	if len(schedules) > 0 {
		if err := passes.Forget(ctx, r.pool); err != nil && ctx.Err() == nil {
			r.log.Warn("take over from passes", "error", err)
		}
	}
	now, err := r.store.Now(ctx)
	if err != nil {
		return err
	}
	if err := r.watchCode(ctx, schedules, now); err != nil && ctx.Err() == nil {
		r.log.Warn("note the code of handlers", "error", err) // the comparison tries again
	}
	ctx, cancel := context.WithCancel(ctx)
	fire := r.fireSchedules(ctx, schedules)
	var comparing sync.WaitGroup
	if r.deploys.Watches() {
		comparing.Go(func() { r.keepComparing(ctx) })
	}
	defer func() { cancel(); <-fire; comparing.Wait(); r.pings.Wait() }()
	defer r.appear(ctx, runRole)()
	defer r.followSources(ctx, 0)()
	defer r.keepTendingChecks(ctx)()
	return r.work(ctx, r.commonQueues(), func(ctx context.Context, _ func()) {
		r.reportEnded(ctx)
		r.pingEnded(ctx)
		if err := r.followQueues(ctx); err != nil && ctx.Err() == nil {
			r.log.Warn("follow replays", "error", err)
		}
	})
}

// work is the common loop of daemon, one pass and foreground. It takes jobs from queues, and calls look after each
// change of a replay and at the poll interval, until ctx ends or look calls end. Then it waits for the calls in flight
// and their jobs.
func (r *Runner) work(
	ctx context.Context, queues map[string]river.QueueConfig, look func(ctx context.Context, end func()),
) error {
	err := r.compareClocks(ctx, roundtrip.Unprepared(r.pool))
	if err != nil {
		return err
	}
	newJobs := make(jobNews, mostUnreadNews)
	if r.client, err = r.newClient(ctx, newJobs, queues); err != nil {
		return err
	}
	if err := r.client.Start(context.WithoutCancel(ctx)); err != nil {
		return fmt.Errorf("job engine: %w", err)
	}
	r.tellSystemd(daemon.SdNotifyReady)
	working, end := context.WithCancel(ctx)
	defer end()
	r.watch(working, jobChannel{newJobs, slices.Collect(maps.Keys(queues))}, func(ctx context.Context) {
		if r.outdated.Load() || r.queueHasMoved.Load() {
			end()
			return
		}
		look(ctx, end)
	})
	if !errors.Is(context.Cause(ctx), ErrRedeployed) {
		r.tellSystemd(daemon.SdNotifyStopping)
	}
	if r.outdated.Load() {
		return errors.Join(schema.ErrNewer, r.stop(ctx))
	}
	if r.queueHasMoved.Load() {
		return errors.Join(errQueueMoved, r.stop(ctx))
	}
	return r.stop(ctx)
}

// endsAtFirstLook is [Runner.work] for a pass that finds nothing queued. It reports whether look has called end. To
// start and stop the job engine would take two more connections, and longer than all the rest of such a pass.
func (r *Runner) endsAtFirstLook(ctx context.Context, look func(ctx context.Context, end func())) (ended bool) {
	if r.outdated.Load() {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, lookFor)
	defer cancel()
	look(ctx, func() { ended = true })
	if ended {
		r.tellSystemd(daemon.SdNotifyReady) // Without it a unit of the type notify would count as failed.
		r.engine.Stop()
		r.engine.Wait()
	}
	return ended
}

// stop waits for the calls in flight, and then ends the jobs and leases.
func (r *Runner) stop(ctx context.Context) error {
	r.engine.Stop()
	defer r.engine.Wait()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), r.engine.Grace())
	defer cancel()
	err := r.client.Stop(ctx)
	if errors.Is(err, context.DeadlineExceeded) {
		// An unresponsive database must not keep the process from ending: a sweep settles unwritten results.
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
		defer cancel()
		err = r.client.StopAndCancel(ctx)
	}
	return err
}
