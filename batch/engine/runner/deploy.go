package runner

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"slices"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/judge/deploy"
	"reprise.dev/reprise/batch/record/timetable"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/ledger/sleep"
)

// ErrRedeployed, as the cause of a daemon's end, says that the process goes on with a new daemon.
var ErrRedeployed = errors.New("the code of a handler was replaced")

// Replaced gives a daemon a way to tell that a deploy has replaced its code. It then fires no slot that queues a
// replay, and leaves those to its successor.
func (r *Runner) Replaced(is func(context.Context) bool) { r.replaced = is }

// NoteBroken records that the new code of some checked handlers does not start.
func NoteBroken(ctx context.Context, pool *pgxpool.Pool, st *store.Store, schedules []timetable.Schedule,
	broken map[string]error, log *slog.Logger,
) error {
	now, err := st.Now(ctx)
	if err != nil {
		return err
	}
	w := deploy.Watcher{Pool: pool, Reader: st.Reader, Queue: st, Log: log, Loaded: now, Machine: machineName()}
	for _, s := range schedules {
		s.Watches = slices.DeleteFunc(slices.Clone(s.Watches),
			func(h timetable.Watch) bool { return broken[h.Handler] == nil })
		w.Watch([]timetable.Schedule{s})
	}
	return w.Notice(ctx, broken)
}

// watchCode records this process's versions of the checked handlers. That comes before any slot, so that a scheduled
// apply finds new code in doubt.
func (r *Runner) watchCode(ctx context.Context, schedules []timetable.Schedule, now time.Time) error {
	r.deploys = &deploy.Watcher{
		Pool: r.pool, Reader: r.store.Reader, Queue: r.store, Rules: r.store.Rules(),
		Log: r.log, Loaded: now, Machine: machineName(),
	}
	r.deploys.Watch(schedules)
	return r.deploys.Notice(ctx, nil)
}

// machineName returns "" if the host has no name. Such hosts count as one.
func machineName() string {
	name, _ := os.Hostname()
	return name
}

const atWorkSQL = `
	select exists (select from reprocessamento
		where estado = 'executando' and coalesce(espera, '') = '' and atualizado_em > clock_timestamp() - interval '1 hour')`

// keepComparing is a daemon's part in the comparison of new code, until ctx ends. Replays go first.
func (r *Runner) keepComparing(ctx context.Context) {
	yield := func(ctx context.Context) bool {
		var busy bool
		return r.pool.QueryRow(ctx, atWorkSQL).Scan(&busy) == nil && !busy
	}
	const (
		every  = 5 * time.Second
		recent = time.Minute
	)
	var noticed time.Time
	for ctx.Err() == nil {
		now, err := r.store.Now(ctx)
		if err == nil && now.Sub(noticed).Abs() > recent {
			noticed, err = now, r.deploys.Notice(ctx, nil)
		}
		if err == nil {
			_, err = r.deploys.Tend(ctx, deploy.Round{Since: now.Add(-recent), Yield: yield})
		}
		if err != nil && ctx.Err() == nil {
			r.log.Warn("compare changed code with the past", "error", err)
			sleep.For(ctx, recent)
		}
		sleep.For(ctx, every)
	}
}

// comparing is a pass's part in it. It runs beside the pass's loop, which keeps firing slots meanwhile.
type comparing struct {
	ended  chan struct{} // nil: no round is running
	moved  bool
	failed error
}

// compared is called while the queue is idle. It reports whether a round has ended that found nothing to do; it waits a
// moment for that. stay is the context of the whole pass.
func (p *pass) compared(ctx, stay context.Context) bool {
	c := &p.comparing
	if c.ended == nil {
		if c.failed != nil {
			return true
		}
		c.ended = make(chan struct{})
		go func() {
			defer close(c.ended)
			c.moved, c.failed = p.deploys.Tend(stay, deploy.Round{Since: p.deploys.Loaded})
		}()
	}
	select {
	case <-c.ended:
		c.ended = nil
		return !c.moved
	case <-time.After(5 * time.Second):
	case <-ctx.Done():
	}
	return false
}

// wait waits for a round that the end of the pass has interrupted, and returns the error of the last one.
func (c *comparing) wait() error {
	if c.ended != nil {
		<-c.ended
	}
	return c.failed
}
