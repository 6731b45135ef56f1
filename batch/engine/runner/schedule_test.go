package runner_test

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/engine/runner"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/timetable"
)

// TestP10_Slot_OnceOnTwoHosts: a hundred slots, both hosts at the same moment.
func TestP10_Slot_OnceOnTwoHosts(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	const slots = 100
	var runs sync.Map
	s := timetable.Schedule{
		Name: "race", Spec: "*/5 * * * *", Zone: time.UTC,
		Task: func(_ context.Context, _ pgx.Tx, slot time.Time) (schedule.Outcome, error) {
			n, _ := runs.LoadOrStore(slot.UTC(), new(atomic.Int64))
			n.(*atomic.Int64).Add(1)
			return schedule.DoneWith(message.Text("ran")), nil
		},
	}
	first := instant(t, "2026-06-01T00:00:00Z")
	slotOnRecord(b, s.Name, first)
	hosts := []*runner.Runner{b.Runner(), b.Runner()}
	for i := range slots {
		now := first.Add(time.Duration(i+1) * 5 * time.Minute)
		barrier := make(chan struct{})
		var both sync.WaitGroup
		for _, h := range hosts {
			both.Go(func() {
				<-barrier
				if err := h.FireDue(context.Background(), s, now); err != nil {
					t.Error(err)
				}
			})
		}
		close(barrier)
		both.Wait()
	}
	seen := 0
	for slot, n := range runs.Range {
		seen++
		if n := n.(*atomic.Int64).Load(); n != 1 {
			t.Errorf("%v ran %d times", slot, n)
		}
	}
	if seen != slots {
		t.Errorf("%d slots ran, want %d", seen, slots)
	}
	if n := batchtest.Scan[int](b, `select count(*) from agenda_disparo where tarefa = 'race' and estado = 'concluido' and detalhe = 'ran'`); n != slots {
		t.Errorf("%d slots on record", n)
	}
}

// TestP10_Slot_PanicFailsAlone: with its stack on record, and the next tick runs.
func TestP10_Slot_PanicFailsAlone(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	ticks := 0
	s := timetable.Schedule{
		Name: "panics once", Spec: "*/5 * * * *", Zone: time.UTC,
		Task: func(_ context.Context, tx pgx.Tx, _ time.Time) (schedule.Outcome, error) {
			if ticks++; ticks == 1 {
				// What the task wrote before it panicked is undone.
				if _, err := tx.Exec(context.Background(),
					`insert into comissao (pedido_id, valor_centavos, versao_evento) values ('P', 1, 1)`); err != nil {
					t.Error(err)
				}
				panic("first tick")
			}
			return schedule.DoneWith(message.Text("ran")), nil
		},
	}
	first := instant(t, "2026-06-01T00:00:00Z")
	slotOnRecord(b, s.Name, first)
	host := b.Runner()
	for i := range 4 {
		if err := host.FireDue(context.Background(), s, first.Add(time.Duration(i+1)*5*time.Minute)); err != nil {
			t.Fatal(err)
		}
	}
	if got := slots(b, s.Name); got != "falhou concluido concluido concluido" {
		t.Errorf("slots: %s", got)
	}
	detail := batchtest.Scan[string](b, `select detalhe from agenda_disparo where tarefa = $1 and estado = 'falhou'`,
		s.Name)
	if !strings.Contains(detail, "first tick") || !strings.Contains(detail, "schedule_test.go") {
		t.Errorf("detail without reason or stack: %s", detail)
	}
	if n := batchtest.Scan[int](b, `select count(*) from comissao`); n != 0 {
		t.Error("what the panicking task wrote was kept")
	}
}

// TestP10_ClockJump_OneCatchUp, not one for each slot that was slept through: each of the others has its row, marked
// missed, and so has one past the deadline.
func TestP10_ClockJump_OneCatchUp(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	ran := map[string]int{}
	task := func(name string) timetable.Task {
		return func(context.Context, pgx.Tx, time.Time) (schedule.Outcome, error) {
			ran[name]++
			return schedule.DoneWith(message.Text("ran")), nil
		}
	}
	first := instant(t, "2026-06-01T00:00:00Z")
	host := b.Runner()
	for _, s := range []timetable.Schedule{
		{Name: "often", Spec: "*/5 * * * *", Zone: time.UTC, Task: task("often")},
		{Name: "nightly", Spec: "0 2 * * *", Zone: time.UTC, Task: task("nightly")},
		{Name: "patient", Spec: "0 2 * * *", Zone: time.UTC, Deadline: 12 * time.Hour, Task: task("patient")},
	} {
		slotOnRecord(b, s.Name, first)
		for range 3 {
			if err := host.FireDue(context.Background(), s, first.Add(6*time.Hour+20*time.Second)); err != nil {
				t.Fatal(err)
			}
		}
	}
	if diff := cmp.Diff(map[string]int{"often": 1, "patient": 1}, ran); diff != "" {
		t.Error(diff)
	}
	for name, want := range map[string]string{
		"often":   strings.Repeat("perdido ", 71) + "concluido",
		"nightly": "perdido", "patient": "concluido",
	} {
		if got := slots(b, name); got != want {
			t.Errorf("%s: %s, want %s", name, got, want)
		}
	}
	if got := batchtest.Scan[string](b, `select detalhe from agenda_disparo where tarefa = 'patient' and estado = 'concluido' and previsto_para > $1`, first); !strings.Contains(got, "begun 4h after its slot") {
		t.Errorf("a late run says %q", got)
	}
}

// TestP10_FutureSlots_HoldNothing: the database's clock was two hours ahead for a while. Slots that ran then do not run
// again at their time, slots that were marked as missed then are reset, and the slots in between run.
func TestP10_FutureSlots_HoldNothing(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	ran := map[string]int{}
	s := timetable.Schedule{
		Name: "often", Spec: "*/5 * * * *", Zone: time.UTC,
		Task: func(_ context.Context, _ pgx.Tx, slot time.Time) (schedule.Outcome, error) {
			ran[slot.UTC().Format("15:04")]++
			return schedule.DoneWith(message.Text("ran")), nil
		},
	}
	noon := instant(t, "2026-06-01T12:00:00Z")
	slotOnRecord(b, s.Name, noon)
	var log strings.Builder
	host := b.RunnerLogging(b.Host(), slog.New(slog.NewTextHandler(&log, nil)))
	look := func(after time.Duration) {
		t.Helper()
		if err := host.FireDue(context.Background(), s, noon.Add(after)); err != nil {
			t.Fatal(err)
		}
	}
	look(2*time.Hour + time.Second) // the clock is ahead
	for after := 5 * time.Minute; after <= 125*time.Minute; after += 5 * time.Minute {
		look(after + 2*time.Second)
	}
	for at := noon.Add(5 * time.Minute); !at.After(noon.Add(125 * time.Minute)); at = at.Add(5 * time.Minute) {
		if n := ran[at.Format("15:04")]; n != 1 {
			t.Errorf("the slot of %s ran %d times", at.Format("15:04"), n)
		}
	}
	if got := slots(b, s.Name); got != strings.TrimSpace(strings.Repeat("concluido ", 25)) {
		t.Errorf("slots: %s", got)
	}
	if n := strings.Count(log.String(), "slots in the future"); n != 1 {
		t.Errorf("said %d times:\n%s", n, log.String())
	}
}

// TestP10_Slot_IDTaken: the slot queues nothing if a replay with its id exists, even one with the same request.
func TestP10_Slot_IDTaken(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	first := instant(t, "2026-06-01T00:00:00Z")
	for name, window := range map[string]func(time.Time) record.Scope{
		"another day": func(slot time.Time) record.Scope { return batchtest.Window(slot.Unix(), slot.Unix()+60) },
		"the same":    func(time.Time) record.Scope { return batchtest.Window(1, 2) },
	} {
		s := timetable.Schedule{
			Name: name, Spec: "*/5 * * * *", Zone: time.UTC,
			Task: batchtest.CheckTask(b.Store(), timetable.Checks{Schedule: name}, func(slot time.Time) record.Request {
				return record.Request{ID: strings.ReplaceAll(name, " ", "-"), Scope: window(slot)}
			}),
		}
		slotOnRecord(b, name, first)
		for n := range 3 {
			if err := b.Runner().FireDue(t.Context(), s, first.Add(time.Duration(n+1)*5*time.Minute)); err != nil {
				t.Fatal(err)
			}
		}
		if got := slots(b, name); got != "concluido falhou falhou" {
			t.Errorf("%s: %s", name, got)
		}
		if _, err := b.Store().RunNow(t.Context(), s, "maria@bastion-1"); !errors.Is(err, record.ErrExists) {
			t.Errorf("%s by hand: %v", name, err)
		}
	}
}

func slotOnRecord(b *batchtest.Bench, task string, slot time.Time) {
	b.T.Helper()
	b.Exec(`insert into agenda_disparo (tarefa, previsto_para, executor, estado) values ($1, $2, 'before', 'concluido')`, task, slot)
}

// slots are the states of a task's slots, in order, without the one that was there before.
func slots(b *batchtest.Bench, task string) string {
	b.T.Helper()
	return batchtest.Scan[string](b, `select string_agg(estado, ' ' order by previsto_para) from agenda_disparo where tarefa = $1 and executor <> 'before'`, task)
}

func instant(t *testing.T, text string) time.Time {
	t.Helper()
	at, err := time.Parse(time.RFC3339, text)
	if err != nil {
		t.Fatal(err)
	}
	return at
}
