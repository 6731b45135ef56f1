package runner

import (
	"context"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river/riverdriver"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
)

// driver is River's own, but receives only notifications of new jobs. PostgreSQL lets every role that may connect
// notify any channel, and River's other channels pause queues, cancel jobs, and make a process give up its leadership.
type driver struct {
	*riverpgxv5.Driver
	listeners *pgxpool.Pool
}

func newDriver(pool, listeners *pgxpool.Pool) driver { return driver{riverpgxv5.New(pool), listeners} }

// openListeners returns a pool for connections that only listen. A listener keeps its connection, and closes it at the
// end. From the usual pool it would take the one that has prepared the most statements, for each replay of a repair.
func openListeners(ctx context.Context, beside *pgxpool.Pool) (*pgxpool.Pool, error) {
	config := beside.Config()
	config.MinConns = 0
	config.MinIdleConns = 0
	config.AfterConnect = nil
	config.PrepareConn = nil
	return pgxpool.NewWithConfig(context.WithoutCancel(ctx), config)
}

// GetListener implements [riverdriver.Driver].
func (d driver) GetListener(params *riverdriver.GetListenenerParams) riverdriver.Listener {
	return jobListener{riverpgxv5.New(d.listeners).GetListener(params)}
}

type jobListener struct{ riverdriver.Listener }

// newJobs is the channel on which a notification saves time, and says nothing that the tables do not.
const newJobs = "river_insert"

func (l jobListener) Listen(ctx context.Context, topic string) error {
	if topic != newJobs {
		return nil
	}
	return l.Listener.Listen(ctx, topic)
}

func (l jobListener) Unlisten(ctx context.Context, topic string) error {
	if topic != newJobs {
		return nil
	}
	return l.Listener.Unlisten(ctx, topic)
}
