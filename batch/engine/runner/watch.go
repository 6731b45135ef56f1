package runner

import (
	"context"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/jackc/pgxlisten"
	"github.com/riverqueue/river"

	"reprise.dev/reprise/schema"
)

// lookFor limits one check of the database, to give up silent connections.
const lookFor = 30 * time.Second

// watch calls changed after each change of a replay, after jobs of this process have ended, and at the poll interval,
// until ctx ends. A lost notification (or a pooler in between) only costs latency.
func (r *Runner) watch(ctx context.Context, listeners *pgxpool.Pool, changed func(context.Context)) {
	wake := make(chan struct{}, 1)
	var listener sync.WaitGroup
	listener.Go(func() { r.listen(ctx, listeners, "reprocessamento", wake) })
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

// listen receives notifications of a channel until ctx ends, and reconnects after a failure. Behind a pooler it returns
// at once: the LISTEN would stay on a connection that others use.
func (r *Runner) listen(ctx context.Context, from *pgxpool.Pool, channel string, wake chan<- struct{}) {
	if schema.BehindPooler(r.pool) {
		return
	}
	listener := &pgxlisten.Listener{
		// The listener closes the connection: returned to the pool, it would keep its LISTEN.
		Connect: func(ctx context.Context) (*pgx.Conn, error) {
			pooled, err := from.Acquire(ctx)
			if err != nil {
				return nil, err
			}
			return pooled.Hijack(), nil
		},
		LogError:       func(_ context.Context, err error) { r.log.Debug("listen", "channel", channel, "error", err) },
		ReconnectDelay: 5 * time.Second,
	}
	listener.Handle(channel, poke(wake))
	_ = listener.Listen(ctx) // ends with ctx
}
