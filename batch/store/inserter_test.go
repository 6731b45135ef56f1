package store_test

import (
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/record"
)

// TestClock_JobsAreDue: jobs are due at once by the database's clock, regardless of the host's.
func TestClock_JobsAreDue(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(1)
	for _, by := range []time.Duration{time.Hour, -time.Hour} {
		s := b.Store()
		asked := s.ShiftClock(by)
		if _, err := s.Queue(t.Context(),
			record.Request{
				ID: "r" + by.String(), Mode: record.Simulate, Scope: batchtest.Positions(1, 1),
				Partitions: 1,
			}); err != nil {
			t.Fatal(err)
		}
		if asked.Load() == 0 {
			t.Error("the job engine did not ask this clock")
		}
	}
	if n := batchtest.Scan[int](b, `select count(*) from river.river_job where scheduled_at between now() - interval '1 minute' and now()`); n != 2 {
		t.Errorf("%d of 2 jobs are due since just now", n)
	}
}
