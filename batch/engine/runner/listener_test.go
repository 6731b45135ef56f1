package runner_test

import (
	"context"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/record/timetable"
	"reprise.dev/reprise/schema/pgtest"
)

// TestP14_Notifications_CommandNothing: a role without any grant may notify every channel of the job engine. It pauses
// no queue and cancels no job. No runner is River's leader, so there is none to unseat.
func TestP14_Notifications_CommandNothing(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	stranger, _ := pgtest.As(t, b.Pool)
	ctx, stop := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- b.Runner().Daemon(ctx, nil) }()
	defer func() {
		stop()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	}()
	b.Until(`select exists (select from river.river_queue)`)
	sweep := timetable.Schedule{Name: "varredura", Spec: "0 2 * * *", Zone: time.UTC, Task: b.Store().SweepSchedule("varredura")}
	for range 5 {
		if _, err := stranger.Exec(ctx, `
			select pg_notify('river.river_control', '{"action": "pause", "queue": "*"}'),
				pg_notify('river.river_leadership', '{"action": "request_resign"}'),
				(select count(pg_notify('river.river_control', format('{"action": "cancel", "queue": "control", "job_id": %s}', n)))
					from generate_series(1, 10) n)`); err != nil {
			t.Fatal(err)
		}
		fired, err := b.Store().RunNow(ctx, sweep, "maria@bastion-1")
		if err != nil {
			t.Fatal(err)
		}
		b.Until(`select estado = 'concluido' from agenda_disparo where previsto_para = $1`, fired.Slot)
	}
	if leaders := batchtest.Scan[int](b, `select count(*) from river.river_leader`); leaders != 0 {
		t.Errorf("got %d leaders, want none", leaders)
	}
}
