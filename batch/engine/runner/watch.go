package runner

import (
	"context"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgxlisten"
	"github.com/riverqueue/river"

	"reprise.dev/reprise/schema"
)

// lookFor limits one check of the database, to give up silent connections.
const lookFor = 30 * time.Second

// watch calls changed after each change of a replay, after jobs of this process have ended, and at the poll interval,
// until ctx ends. A lost notification (or a pooler in between) only costs latency.
func (r *Runner) watch(ctx context.Context, newJobs jobChannel, changed func(context.Context)) {
	wake := make(chan struct{}, 1)
	var listener sync.WaitGroup
	channels := map[string]pgxlisten.Handler{
		"reprocessamento": poke(wake), *r.queuePlace.Load() + "." + newJobsTopic: newJobs,
	}
	listener.Go(func() { r.listen(ctx, channels) })
	defer listener.Wait()
	// River records the end of a replay's last job after the replay's notification, and only then is a pass idle.
	completed, unsubscribe := r.client.Subscribe(river.EventKindJobCompleted)
	defer unsubscribe()
	listener.Go(func() {
		for range completed {
			poke(wake).wake()
		}
	})
	tick := time.NewTicker(r.engine.Options().PollEvery)
	defer tick.Stop()
	for {
		if err := r.engine.Refresh(ctx); err != nil && ctx.Err() == nil {
			r.log.Warn("look at replays", "error", err)
		}
		look, cancel := context.WithTimeout(ctx, lookFor)
		changed(look)
		cancel()
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		case <-wake:
		}
	}
}

// poke wakes the loop on notifications; one pending wake-up is enough.
type poke chan<- struct{}

func (p poke) wake() {
	select {
	case p <- struct{}{}:
	default:
	}
}

// HandleNotification implements [pgxlisten.Handler].
func (p poke) HandleNotification(context.Context, *pgconn.Notification, *pgx.Conn) error {
	p.wake()
	return nil
}

// HandleBacklog implements [pgxlisten.BacklogHandler]: it wakes the loop for notifications from before the connection.
func (p poke) HandleBacklog(context.Context, string, *pgx.Conn) error {
	p.wake()
	return nil
}

// listen receives the notifications of some channels until ctx ends, and reconnects after a failure. Behind a pooler it
// returns at once: the LISTEN would stay on a connection that others use.
func (r *Runner) listen(ctx context.Context, channels map[string]pgxlisten.Handler) {
	if schema.BehindPooler(r.pool) {
		return
	}
	config := r.pool.Config()
	listener := &pgxlisten.Listener{
		// The listener keeps its connection and closes it. From the pool it would take the one that has prepared the
		// most statements, for each replay of a repair.
		Connect: func(ctx context.Context) (*pgx.Conn, error) {
			own := config.ConnConfig.Copy()
			if config.BeforeConnect != nil {
				if err := config.BeforeConnect(ctx, own); err != nil {
					return nil, err
				}
			}
			return pgx.ConnectConfig(ctx, own)
		},
		LogError:       func(_ context.Context, err error) { r.log.Debug("listen", "error", err) },
		ReconnectDelay: 5 * time.Second,
	}
	for channel, handler := range channels {
		listener.Handle(channel, handler)
	}
	_ = listener.Listen(ctx) // ends with ctx
}
