package runner_test

import (
	"context"
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/timetable"
)

// TestP10_RunNow_RefusedBesideWork: of several concurrent calls one starts the task, and the others get the name of its
// caller; after the task it may be run again.
func TestP10_RunNow_RefusedBesideWork(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	st := b.Store()
	sweep := timetable.Schedule{Name: "varredura", Spec: "0 2 * * *", Zone: time.UTC, Task: st.SweepSchedule("varredura")}
	var ran, refused atomic.Int64
	var all sync.WaitGroup
	for range 8 {
		all.Go(func() {
			_, err := st.RunNow(context.Background(), sweep, "maria@bastion-1")
			switch {
			case err == nil:
				ran.Add(1)
			case errors.Is(err, record.ErrHeld) && strings.Contains(err.Error(), "maria@bastion-1"):
				refused.Add(1)
			default:
				t.Error(err)
			}
		})
	}
	all.Wait()
	if ran.Load() != 1 || refused.Load() != 7 {
		t.Fatalf("%d ran, %d refused", ran.Load(), refused.Load())
	}
	if n := batchtest.Scan[int](b, `select count(*) from river.river_job where kind = 'varrer'`); n != 1 {
		t.Fatalf("%d sweeps were handed out", n)
	}
	b.Exec(`update agenda_disparo set estado = 'concluido'`)
	if _, err := st.RunNow(context.Background(), sweep, "maria@bastion-1"); err != nil {
		t.Fatal(err)
	}
}

// TestP10_RunNow_TakesDueSlot: a slot that no host ran is run once, not once by hand and once by the schedule.
func TestP10_RunNow_TakesDueSlot(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	ran := 0
	hourly := timetable.Schedule{
		Name: "hourly", Spec: "0 * * * *", Zone: time.UTC,
		Task: func(context.Context, pgx.Tx, time.Time) (schedule.Outcome, error) {
			ran++
			return schedule.DoneWith(message.Text("ran")), nil
		},
	}
	now := batchtest.Scan[time.Time](b, `select clock_timestamp()`)
	due := now.UTC().Truncate(time.Hour)
	slotOnRecord(b, hourly.Name, due.Add(-3*time.Hour))
	f, err := b.Store().RunNow(context.Background(), hourly, "maria@bastion-1")
	if err != nil {
		t.Fatal(err)
	}
	if !f.Slot.Equal(due) || f.State != schedule.Done || f.Detail.String() != "ran" {
		t.Fatalf("ran %v, want the slot of %v", f, due)
	}
	if err := b.Runner().FireDue(context.Background(), hourly, now); err != nil {
		t.Fatal(err)
	}
	if ran != 1 {
		t.Fatalf("ran %d times", ran)
	}
}

// TestP10_RunNow_SeesOpenClaim: a slot that the schedule claims at this moment is waited for, and seen.
func TestP10_RunNow_SeesOpenClaim(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	st := b.Store()
	ctx := context.Background()
	tx, err := b.Pool.Begin(ctx)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = tx.Rollback(ctx) }()
	var slot time.Time
	if err := tx.QueryRow(ctx, `insert into agenda_disparo (tarefa, previsto_para, executor, estado) values ('varredura', clock_timestamp(), 'bastion-2', 'executando')
		returning previsto_para`).Scan(&slot); err != nil {
		t.Fatal(err)
	}
	if _, err := st.SweepSchedule("varredura")(ctx, tx, slot); err != nil {
		t.Fatal(err)
	}
	answer := make(chan error, 1)
	go func() {
		_, err := st.RunNow(ctx, timetable.Schedule{
			Name: "varredura", Spec: "0 2 * * *", Zone: time.UTC,
			Task: st.SweepSchedule("varredura"),
		}, "maria@bastion-1")
		answer <- err
	}()
	for waiting := 0; waiting == 0; {
		select {
		case err := <-answer:
			t.Fatalf("did not wait for the claim: %v", err)
		default:
			waiting = batchtest.Scan[int](b,
				`select count(*) from pg_locks where relation = 'agenda_disparo'::regclass and not granted`)
		}
	}
	if err := tx.Commit(ctx); err != nil {
		t.Fatal(err)
	}
	if err := <-answer; !errors.Is(err, record.ErrHeld) || !strings.Contains(err.Error(), "bastion-2") {
		t.Fatalf("got %v", err)
	}
}

// TestP10_RunNow_DueSlotWaits: a manual sweep runs when the schedule's own slot comes due. Only one sweep runs at a
// time, and the slot runs afterwards.
func TestP10_RunNow_DueSlotWaits(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	st := b.Store()
	ctx, stop := context.WithCancel(context.Background())
	sweep := timetable.Schedule{Name: "varredura", Spec: "* * * * *", Zone: time.UTC, Task: st.SweepSchedule("varredura")}
	jobs := func() int {
		return batchtest.Scan[int](b, `select count(*) from river.river_job where kind = 'varrer'`)
	}
	scheduler := b.Runner()
	due := func() time.Time {
		return batchtest.Scan[time.Time](b, `select clock_timestamp() + interval '1 minute'`)
	}

	f, err := st.RunNow(ctx, sweep, "maria@bastion-1")
	if err != nil {
		t.Fatal(err)
	}
	if err := scheduler.FireDue(ctx, sweep, due()); err != nil {
		t.Fatal(err)
	}
	if n := jobs(); n != 1 {
		t.Fatalf("%d sweeps were handed out beside one that nobody began", n)
	}

	// A process takes it up and is kept at it for long.
	tx, err := b.Pool.Begin(ctx)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = tx.Rollback(context.WithoutCancel(ctx)) }()
	if _, err := tx.Exec(ctx, `lock table efeito_aplicado in access exclusive mode`); err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- b.Runner().Daemon(ctx, nil) }()
	defer func() {
		stop()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	}()
	b.Until(`select exists (select from river.river_job where kind = 'varrer' and state = 'running')`)
	b.Until(`select exists (select from executor)`)
	b.Exec(`update river.river_job set attempted_at = attempted_at - interval '5 minutes'`)
	if err := scheduler.FireDue(ctx, sweep, due()); err != nil {
		t.Fatal(err)
	}
	if n := jobs(); n != 1 {
		t.Fatalf("%d sweeps were handed out beside one at work", n)
	}
	if err := tx.Rollback(ctx); err != nil {
		t.Fatal(err)
	}
	b.Until(`select estado = 'concluido' from agenda_disparo where previsto_para = $1`, f.Slot)
	if err := scheduler.FireDue(ctx, sweep, due()); err != nil {
		t.Fatal(err)
	}
	if n := jobs(); n != 2 {
		t.Fatalf("%d sweeps: the slot that waited was not run", n)
	}
}

// TestP3_Sweep_AfterSweeperDied: neither the schedule's nor one by hand.
func TestP3_Sweep_AfterSweeperDied(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	ctx, st := context.Background(), b.Store()
	sweep := timetable.Schedule{Name: "varredura", Spec: "* * * * *", Zone: time.UTC, Task: st.SweepSchedule("varredura")}
	lose := func() {
		b.Exec(`update river.river_job set state = 'running', attempted_by = '{bastion-2:77:a1-00000001}', attempted_at = clock_timestamp() - interval '5 minutes'`)
		b.Exec(`insert into executor (esquema, id, maquina, pid, papel, versao, visto_em) values (9999, 'bastion-2:77:a1', 'bastion-2', 77, 'run', 'test', clock_timestamp() - interval '1 minute')
			on conflict do nothing`)
	}
	if _, err := st.RunNow(ctx, sweep, "maria@bastion-1"); err != nil {
		t.Fatal(err)
	}
	lose()
	if err := b.Runner().FireDue(ctx, sweep,
		batchtest.Scan[time.Time](b, `select clock_timestamp() + interval '1 minute'`)); err != nil {
		t.Fatal(err)
	}
	if n := batchtest.Scan[int](b, `select count(*) from river.river_job where kind = 'varrer'`); n != 2 {
		t.Fatalf("%d sweeps", n)
	}
	lose()
	if _, err := st.RunNow(ctx, sweep, "maria@bastion-1"); err != nil {
		t.Fatal(err)
	}
}

// TestP8_DeadProcess_WorkTakenOver: one pass completes the plan and the sweep of a dead process, long before their
// timeouts.
func TestP8_DeadProcess_WorkTakenOver(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(1, 2, 3)
	id := b.Queue(record.Apply, 3)
	sweep := timetable.Schedule{
		Name: "varredura", Spec: "* * * * *", Zone: time.UTC,
		Task: b.Store().SweepSchedule("varredura"),
	}
	if _, err := b.Store().RunNow(t.Context(), sweep, "maria@bastion-1"); err != nil {
		t.Fatal(err)
	}
	b.Exec(`update river.river_job set state = 'running', attempted_by = '{bastion-2:77:a1-00000001}', attempted_at = clock_timestamp() - interval '1 minute'`)
	if n := batchtest.Scan[int](b, `select count(*) from river.river_job where state = 'running'`); n != 2 {
		t.Fatalf("%d jobs, want a plan and a sweep", n)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	report, err := b.Runner().Pass(ctx, nil, 0)
	if err != nil || len(report.Replays) != 1 || report.Replays[0].State != record.Done {
		t.Fatalf("%s: %+v, %v", id, report, err)
	}
	b.WantDelivered(1, 1, 2, 3)
}
