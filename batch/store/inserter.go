package store

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
	"github.com/riverqueue/river/rivertype"

	"reprise.dev/reprise/batch/clock"
)

// inserter stamps immediate jobs with the database's time. River would use the host's clock, and a job from a host
// whose clock is ahead would wait.
type inserter struct {
	client *river.Client[pgx.Tx]
	clock  *clock.Clock
}

func newInserter(pool *pgxpool.Pool) (inserter, error) {
	now := new(clock.Clock)
	client, err := river.NewClient(riverpgxv5.New(pool), &river.Config{
		Schema: RiverSchema, Test: river.TestConfig{Time: stamp{now}},
		// River announces new jobs at most this often. Those after a shorter stage would wait for the next poll.
		FetchCooldown: river.FetchCooldownMin,
	})
	return inserter{client, now}, err
}

// InsertTx inserts a job.
func (i inserter) InsertTx(ctx context.Context, tx pgx.Tx, args river.JobArgs,
	opts *river.InsertOpts,
) (*rivertype.JobInsertResult, error) {
	if _, err := i.clock.Read(ctx, tx); err != nil {
		return nil, err
	}
	return i.client.InsertTx(ctx, tx, args, opts)
}

// InsertManyTx inserts jobs.
func (i inserter) InsertManyTx(ctx context.Context, tx pgx.Tx,
	jobs []river.InsertManyParams,
) ([]*rivertype.JobInsertResult, error) {
	if _, err := i.clock.Read(ctx, tx); err != nil {
		return nil, err
	}
	return i.client.InsertManyTx(ctx, tx, jobs)
}

// stamp replaces the host's time in River.
type stamp struct{ *clock.Clock }

// NowOrNil implements [rivertype.TimeGenerator].
func (s stamp) NowOrNil() *time.Time {
	now := s.Now()
	return &now
}
