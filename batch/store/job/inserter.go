package job

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
	"github.com/riverqueue/river/rivertype"

	"reprise.dev/reprise/batch/base/clock"
	"reprise.dev/reprise/schema"
)

// Inserter stamps immediate jobs with the database's time. River would use the host's clock, and a job from a host
// whose clock is ahead would wait.
type Inserter struct {
	pool  *pgxpool.Pool
	Clock *clock.Clock
	// clients has a client for each schema of the queue, which a migration may move while a dashboard runs.
	clients *sync.Map
}

// NewInserter returns an inserter that has not yet looked for the queue.
func NewInserter(pool *pgxpool.Pool) Inserter {
	return Inserter{pool: pool, Clock: new(clock.Clock), clients: new(sync.Map)}
}

// prepareClient reads the database's clock, and returns the client for the queue where it is now.
func (i Inserter) prepareClient(ctx context.Context, tx pgx.Tx) (*river.Client[pgx.Tx], error) {
	if _, err := i.Clock.Read(ctx, tx); err != nil {
		return nil, err
	}
	place, err := schema.FindQueue(ctx, tx)
	if err != nil {
		return nil, err
	}
	if known, isKnown := i.clients.Load(place); isKnown {
		return known.(*river.Client[pgx.Tx]), nil
	}
	client, err := river.NewClient(riverpgxv5.New(i.pool), &river.Config{
		Schema: place, Test: river.TestConfig{Time: databaseTime{i.Clock}},
		// River announces new jobs at most this often. Those after a shorter stage would wait for the next poll.
		FetchCooldown: river.FetchCooldownMin,
	})
	if err != nil {
		return nil, fmt.Errorf("job engine: %w", err)
	}
	i.clients.Store(place, client)
	return client, nil
}

// InsertTx inserts a job.
func (i Inserter) InsertTx(ctx context.Context, tx pgx.Tx, args river.JobArgs,
	opts *river.InsertOpts,
) (*rivertype.JobInsertResult, error) {
	client, err := i.prepareClient(ctx, tx)
	if err != nil {
		return nil, err
	}
	return client.InsertTx(ctx, tx, args, opts)
}

// InsertManyTx inserts jobs.
func (i Inserter) InsertManyTx(ctx context.Context, tx pgx.Tx,
	jobs []river.InsertManyParams,
) ([]*rivertype.JobInsertResult, error) {
	client, err := i.prepareClient(ctx, tx)
	if err != nil {
		return nil, err
	}
	return client.InsertManyTx(ctx, tx, jobs)
}

// databaseTime replaces the host's time in River.
type databaseTime struct{ *clock.Clock }

// NowOrNil implements [rivertype.TimeGenerator].
func (s databaseTime) NowOrNil() *time.Time {
	now := s.Now()
	return &now
}
