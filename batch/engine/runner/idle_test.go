package runner_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema"
)

func TestIdlePass_StartsNoJobEngine(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	wantPass(b, "")
	if n := batchtest.Scan[int](b, `select count(*) from river.river_queue`); n != 0 {
		t.Errorf("the pass joined %d queues, want none", n)
	}
}

// Only the heartbeat tells a pass that a newer program has migrated the database. Here it is slower than the pass.
func TestIdlePass_AwaitsItsHeartbeat(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Exec(`create function slow_and_old() returns trigger language plpgsql as $$
			begin perform pg_sleep(0.5); new.esquema := 1; return new; end $$;
		create trigger slow_and_old before insert on executor for each row execute function slow_and_old()`)
	if _, err := b.Runner().Pass(t.Context(), nil, 0); !errors.Is(err, schema.ErrNewer) {
		t.Errorf("got %v, want %v", err, schema.ErrNewer)
	}
}

func TestPass_EndsWithItsLastJob(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Engine.PollEvery = time.Hour
	b.Archive(batchtest.UpTo(20)...)
	id := b.Queue(record.Simulate, 20)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if report, err := b.Runner().Pass(ctx, nil, 0); err != nil || report.TimeUp {
		t.Errorf("the pass waited for its next poll: %+v, %v", report, err)
	}
	wantEnd(b, id, record.Done)
}
