package runner

import (
	"context"
	"errors"
	"os"
	"time"

	"github.com/coreos/go-systemd/v22/daemon"
	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/process"
	"reprise.dev/reprise/batch/base/roundtrip"
	"reprise.dev/reprise/batch/engine/internal/pace"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/schema"
)

const (
	heartbeatSQL = `
		insert into executor (id, maquina, pid, papel, versao, significado, esquema)
		values ($1, $2, $3, $4, $5, $6::jsonb, $7)
		on conflict (id) do update set visto_em = clock_timestamp()
		returning not reprise_atual(esquema)`
	signOffSQL = `delete from executor where id = $1 or visto_em < clock_timestamp() - interval '1 day'`
)

// Roles of a process, shown to others.
const (
	runRole  = "run"  // works replays, sweeps and fires schedules
	liveRole = "live" // a live consumer
	passRole = "once" // one pass
)

// appear sends heartbeats to the database and to systemd, re-queues the jobs of dead processes, and samples the
// progress of replays. It returns after the first heartbeat, and continues until leave is called, also while the last
// calls end.
func (r *Runner) appear(ctx context.Context, role string) (leave func()) {
	r.beat(ctx, role, true)
	ctx, end := context.WithCancel(context.WithoutCancel(ctx))
	done := make(chan struct{})
	go func() {
		defer close(done)
		tick := time.NewTicker(5 * time.Second)
		defer tick.Stop()
		for {
			select {
			case <-ctx.Done():
				ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*time.Second)
				defer cancel()
				_, _ = r.pool.Exec(ctx, signOffSQL, pgx.QueryExecModeExec, r.engine.Host())
				return
			case <-tick.C:
				r.beat(ctx, role, false)
			}
		}
	}()
	return func() { end(); <-done }
}

// beat leaves out of the first heartbeat what a pass does itself, and what can wait five seconds.
func (r *Runner) beat(ctx context.Context, role string, isFirst bool) {
	defer r.tellSystemd(daemon.SdNotifyWatchdog) // It is told without a database too: a restart would not help.
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	var err error
	if !isFirst || !r.hasTakenPass {
		err = r.signOn(ctx, r.pool, role)
	}
	if err == nil && (!isFirst || role != passRole) {
		err = r.engine.WatchClock(ctx)
	}
	if err == nil {
		err = r.engine.WatchRestore(ctx)
	}
	// A live consumer does not use the job queue, and needs no permission for it.
	usesJobs := role != liveRole
	var known bool
	var unsampled []string
	var steps []roundtrip.Step
	if usesJobs {
		steps = append(steps,
			func(q db.Querier) error { return r.pullBack(ctx, q) },
			func(q db.Querier) error { return r.requeueLost(ctx, q) },
			func(q db.Querier) (err error) {
				unsampled, err = pace.Due(ctx, q)
				return err
			})
	}
	if err == nil {
		err = roundtrip.Together(ctx, r.pool, append(steps,
			func(q db.Querier) error { return q.QueryRow(ctx, `select efeito_continuidade_vista()`).Scan(&known) },
			func(q db.Querier) error { return r.compareClocks(ctx, q) })...)
	}
	if said := r.interrupted.Swap(err == nil && !known); err == nil && !known && !said {
		r.log.Error("nothing is sent", "because", message.Interrupted())
	}
	if err == nil && usesJobs && !isFirst {
		err = errors.Join(r.tidyJobs(ctx, mostRemovedByHeartbeat), r.noticeMove(ctx))
	}
	if err == nil {
		err = pace.Record(ctx, r.pool, unsampled)
	}
	if err != nil && ctx.Err() == nil {
		r.log.Warn("heartbeat", "error", err)
	}
}

// signOn writes the row of this process, and learns whether the database has been migrated beyond it.
func (r *Runner) signOn(ctx context.Context, q db.Querier, role string) error {
	machine, _, _ := process.Split(r.engine.Host())
	var outdated bool
	err := roundtrip.Unprepared(q).QueryRow(ctx, heartbeatSQL, r.engine.Host(), machine, os.Getpid(), role,
		r.engine.Version(), r.store.StoredMeanings(), schema.Version()).Scan(&outdated)
	if outdated && !r.outdated.Swap(true) {
		r.log.Error("restart this process with the new program", "because", schema.ErrNewer)
	}
	return err
}

// tellSystemd notifies the service manager, if it started this process and asked for that.
func (r *Runner) tellSystemd(state string) {
	if _, err := daemon.SdNotify(false, state); err != nil {
		r.log.Warn("notify systemd", "error", err)
	}
}
