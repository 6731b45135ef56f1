package runner

import (
	"context"
	"os"
	"sync"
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
// progress of replays. It continues until leave is called, also while the last calls end.
func (r *Runner) appear(ctx context.Context, role string) (leave func()) {
	ctx, end := context.WithCancel(context.WithoutCancel(ctx))
	done := make(chan struct{})
	r.firstBeat.Add(1)
	beaten := sync.OnceFunc(r.firstBeat.Done)
	go func() {
		defer close(done)
		tick := time.NewTicker(5 * time.Second)
		defer tick.Stop()
		for isFirst := true; ; isFirst = false {
			r.beat(ctx, role, isFirst)
			beaten()
			r.tellSystemd(daemon.SdNotifyWatchdog) // also without a database: a restart would not help
			select {
			case <-ctx.Done():
				ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*time.Second)
				defer cancel()
				_, _ = r.pool.Exec(ctx, signOffSQL, pgx.QueryExecModeExec, r.engine.Host())
				return
			case <-tick.C:
			}
		}
	}()
	return func() { end(); <-done }
}

func (r *Runner) beat(ctx context.Context, role string, isFirst bool) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	err := r.signOn(ctx, r.pool, role)
	if err == nil && role != liveRole { // a live consumer does not use the job queue, and needs no permission for it
		if err = r.maintainJobs(ctx, isFirst); err == nil {
			err = pace.Record(ctx, r.pool)
		}
	}
	if err == nil {
		err = r.compareClocks(ctx)
	}
	if err == nil {
		err = r.engine.WatchClock(ctx)
	}
	if err == nil {
		err = r.engine.WatchRestore(ctx)
	}
	var known bool
	if err == nil {
		err = roundtrip.Unprepared(r.pool).QueryRow(ctx, `select efeito_continuidade_vista()`).Scan(&known)
	}
	if err != nil && ctx.Err() == nil {
		r.log.Warn("heartbeat", "error", err)
	}
	if said := r.interrupted.Swap(err == nil && !known); err == nil && !known && !said {
		r.log.Error("nothing is sent", "because", message.Interrupted())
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
