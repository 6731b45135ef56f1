package runner

import (
	"context"
	"sync"
	"time"

	"github.com/coreos/go-systemd/v22/daemon"
	"github.com/jackc/pgxlisten"

	"reprise.dev/reprise/batch/engine"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger/sleep"
)

// Live follows the archive until ctx ends. Notifications wake it, and it polls too. It processes events exactly like a
// replay; only the execution id differs. Two live consumers share one checkpoint: one works, the other stands by.
// Without a checkpoint it starts after from, or at the end of the archive if from is nil.
func (r *Runner) Live(ctx context.Context, handler replay.Handler, from *int64, watch func(engine.LiveProgress)) error {
	follower, err := r.engine.Follow(ctx, handler, from)
	if err != nil {
		return err
	}
	wake := make(chan struct{}, 1)
	var group sync.WaitGroup
	listening, cancel := context.WithCancel(ctx)
	group.Go(func() { r.listen(listening, map[string]pgxlisten.Handler{"evento_arquivado": poke(wake)}) })
	defer func() { cancel(); group.Wait() }()
	defer r.appear(ctx, liveRole)()
	r.tellSystemd(daemon.SdNotifyReady)
	defer r.engine.Wait()
	defer context.AfterFunc(ctx, r.engine.Stop)()
	for ctx.Err() == nil {
		if r.standsBy(ctx, handler) {
			sleep.For(ctx, r.engine.Options().PollEvery)
			continue
		}
		more, err := follower.Slice(context.WithoutCancel(ctx), watch)
		if err != nil && ctx.Err() == nil {
			r.log.Error("live consumer", "error", err)
		}
		if more && err == nil {
			continue
		}
		select {
		case <-ctx.Done():
		case <-wake:
		case <-time.After(r.engine.Options().PollEvery):
		}
	}
	return nil
}

// standsBy reports whether an earlier live consumer has another configuration: two that would produce different results
// do not take turns. The earlier one has to end, or this one needs its configuration.
func (r *Runner) standsBy(ctx context.Context, handler replay.Handler) bool {
	return r.leavesTo(ctx, liveRole, handler.Name(),
		"another live consumer is running with another configuration: this one stands by until it ends")
}

// leavesTo reports whether a process with the same role started earlier and has other settings for a handler or a
// schedule. It logs that once.
func (r *Runner) leavesTo(ctx context.Context, role, of, why string) bool {
	other, moved, err := r.store.Earlier(ctx, r.engine.Host(), role, of)
	if err != nil {
		if ctx.Err() == nil {
			r.log.Warn("look for earlier processes", "error", err)
		}
		return true
	}
	if other == "" {
		return false
	}
	if _, said := r.othersSaid.LoadOrStore(other+" "+of, true); !said {
		r.log.Warn(why, "host", other, "differs", message.Join(query.OtherValues(moved)))
	}
	return true
}
