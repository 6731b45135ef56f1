package runner_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/engine/runner"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/timetable"
	"reprise.dev/reprise/batch/status"
)

// daily returns a schedule whose newest slot was due so long ago.
func daily(name string, ago time.Duration) timetable.Schedule {
	at := time.Now().UTC().Add(-ago)
	return timetable.Schedule{
		Name: name, Spec: fmt.Sprintf("%d %d * * *", at.Minute(), at.Hour()), Zone: time.UTC, Queues: true,
		Task: func(context.Context, pgx.Tx, time.Time) (schedule.Outcome, error) {
			return schedule.DoneWith(message.Text("ran")), nil
		},
	}
}

// later ages what the database knows of passes and slots.
func later(b *batchtest.Bench, by string) {
	b.T.Helper()
	b.Exec(`with gone as (delete from agenda_disparo returning *),
		pass as (update passada set terminada_em = terminada_em - $1::text::interval,
			inicios = array(select i - $1::text::interval from unnest(inicios) i)),
		known as (update passada_agenda set desde = desde - $1::text::interval)
		insert into agenda_disparo (tarefa, previsto_para, estado, executor)
		select tarefa, previsto_para - $1::text::interval, estado, executor from gone order by 2`, by)
}

// wantPass runs a pass and compares the slots that it dealt with.
func wantPass(b *batchtest.Bench, want string, schedules ...timetable.Schedule) {
	b.T.Helper()
	report, err := b.Runner().Pass(b.T.Context(), schedules, 0)
	var got []string
	for _, f := range report.Slots {
		got = append(got, f.Task+" "+string(f.State))
	}
	if err != nil || strings.Join(got, ", ") != want {
		b.T.Fatalf("slots %q, want %q, %v", got, want, err)
	}
}

// wantNeeds compares the findings that need a person: each has to contain its text.
func wantNeeds(b *batchtest.Bench, want ...string) status.Status {
	b.T.Helper()
	s, err := status.Read(b.T.Context(), b.Pool, status.Query{})
	if err != nil || len(s.Needs) != len(want) {
		b.T.Fatalf("%+v, want %q, %v", s.Needs, want, err)
	}
	for i, f := range s.Needs {
		if got := fmt.Sprint(f.What, f.Details); !strings.Contains(got, want[i]) {
			b.T.Fatalf("%q, want %q", got, want[i])
		}
	}
	return s
}

func TestPass_OnceANight(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	check, apply := daily("check", 30*time.Minute), daily("apply", 5*time.Hour)
	check.Deadline, apply.Applies = 100*time.Hour, true
	sweep := timetable.Schedule{
		Name: "sweep", Spec: "@every 5m", Zone: time.UTC, Sweeps: true, Task: b.Store().SweepSchedule("sweep"),
	}
	wantPass(b, "sweep concluido, check concluido", sweep, check, apply) // the newest, inside the deadline
	wantPass(b, "", sweep, check, apply)
	check.Deadline = 0
	later(b, "24 hours")
	wantNeeds(b)
	wantPass(b, "sweep concluido, check concluido, apply concluido", sweep, check, apply)
	later(b, "24 hours")
	if _, err := b.Store().RunNow(t.Context(), sweep, "operator"); err != nil {
		t.Fatal(err)
	}
	wantPass(b, "check concluido, apply concluido", sweep, check, apply)
	wantNeeds(b)
	later(b, "48 hours")
	wantNeeds(b, "a pass is overdue")
	wantPass(b, "sweep concluido, check concluido, check concluido, apply perdido, apply concluido",
		sweep, check, apply)
	wantNeeds(b, `"apply" did not run`)
}

func TestPass_EveryTenMinutes(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	often, rare := daily("often", 0), daily("rare", 0)
	often.Spec, often.Queues, rare.Spec = "@every 5m", false, "@every 85m"
	for _, more := range []string{"", "", "", ", rare concluido"} {
		wantPass(b, "often concluido"+more, often, rare)
		later(b, "10 minutes")
		wantNeeds(b)
		b.Exec(`update passada set inicios = array(
			select now() - n * interval '10 minutes' from generate_series(1, cardinality(inicios)) n)`)
	}
	b.Queue(record.Simulate, 1)
	if s := wantNeeds(b); s.Passes.Every != 10*time.Minute || s.Active[0].Does != record.Waiting {
		t.Errorf("%+v, %s", s.Passes, s.Active[0].Does)
	}
	later(b, "20 minutes")
	wantNeeds(b, "a pass is overdue")
	b.Exec(`update passada set terminada_em = now()`) // it took long, and kept the next ones out
	wantNeeds(b)
	b.Exec(`update passada set terminada_em = null, inicios = array[now()]`)
	wantNeeds(b, "died")
	often.Spec = "never"
	report, err := b.Runner().Pass(t.Context(), []timetable.Schedule{often}, 0)
	if err == nil || len(report.Replays) != 1 {
		t.Errorf("a schedule that cannot be fired: %+v, %v", report, err)
	}
	wantNeeds(b, "the last pass failed")
}

// TestPass_ExpectedOnlyOfCron: neither a pass by hand nor passes that a daemon replaced hide that no runner is up.
func TestPass_ExpectedOnlyOfCron(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	wantPass(b, "")
	later(b, "72 hours")
	wantNeeds(b)
	s := daily("check", time.Minute)
	wantPass(b, "check concluido", s)
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var daemon sync.WaitGroup
	daemon.Go(func() { _ = b.Runner().Daemon(ctx, []timetable.Schedule{s}) })
	b.Until(`select exists (select from executor where papel = 'run')`)
	wantPass(b, "", s)
	stop()
	daemon.Wait()
	wantNeeds(b, "no runner is up")
}

// TestP10_Pass_BesideOthers: two passes, a daemon and "schedule run" find one slot due at the same moment.
func TestP10_Pass_BesideOthers(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	var runs atomic.Int64
	s := daily("race", 10*time.Minute)
	s.Task = func(_ context.Context, _ pgx.Tx, slot time.Time) (schedule.Outcome, error) {
		if time.Since(slot) >= 10*time.Minute { // not the slot of its own that a late "schedule run" gets
			runs.Add(1)
		}
		return schedule.DoneWith(message.Text("ran")), nil
	}
	pass := func(r *runner.Runner) error { _, err := r.Pass(t.Context(), []timetable.Schedule{s}, 0); return err }
	for night := range int64(8) {
		var all sync.WaitGroup
		barrier := make(chan struct{})
		for _, fire := range []func(*runner.Runner) error{
			pass, pass,
			func(r *runner.Runner) error { return r.FireDue(t.Context(), s, time.Now()) },
			func(*runner.Runner) error { _, err := b.Store().RunNow(t.Context(), s, "operator"); return err },
		}[:2+night%3] {
			r := b.Runner()
			all.Go(func() {
				<-barrier
				if err := fire(r); err != nil {
					t.Error(err)
				}
			})
		}
		close(barrier)
		all.Wait()
		if runs.Load() != night+1 {
			t.Fatalf("%d runs in %d nights", runs.Load(), night+1)
		}
		wantNeeds(b)
		later(b, "24 hours")
	}
}

// failingOnce is a reporter whose first delivery fails.
type failingOnce struct{ tries atomic.Int64 }

func (*failingOnce) Targets() []string      { return []string{"mail"} }
func (*failingOnce) States() []record.State { return []record.State{record.Done} }
func (f *failingOnce) Deliver(context.Context, string, time.Time, string) error {
	if f.tries.Add(1) == 1 {
		return errors.New("mailbox full")
	}
	return nil
}

// TestPass_TendsTheJobQueue: short passes retry a report and remove finished jobs.
func TestPass_TendsTheJobQueue(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(1)
	b.Queue(record.Simulate, 1)
	mail := new(failingOnce)
	pass := func() {
		t.Helper()
		r := b.Runner()
		r.SendReports(mail)
		if _, err := r.Pass(t.Context(), nil, 0); err != nil {
			t.Fatal(err)
		}
	}
	pass()
	b.Exec(`update river.river_job set created_at = now() - interval '2 days',
		finalized_at = finalized_at - interval '2 days', scheduled_at = now() + interval '1 hour'`)
	if err := b.Runner().PullBack(t.Context()); err != nil {
		t.Fatal(err)
	}
	pass() // the retry is not due
	wantNeeds(b, "mailbox full")
	b.Exec(`update river.river_job set scheduled_at = now()`)
	pass()
	wantNeeds(b)
	if jobs := batchtest.Scan[int](b, `select count(*) from river.river_job`); jobs != 1 || mail.tries.Load() != 2 {
		t.Errorf("%d jobs, %d tries", jobs, mail.tries.Load())
	}
}

// TestP10_FailedApply_Stays: a slot from before the record of days expires, and one that has failed since does not.
func TestP10_FailedApply_Stays(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	apply := daily("apply", 30*time.Minute)
	apply.Applies = true
	apply.ScopeOf = func(slot time.Time) record.Scope {
		from, to := schedule.DayOf(slot, time.UTC).Add(-1).Window()
		return record.Scope{From: &from, To: &to}
	}
	apply.Task = func(context.Context, pgx.Tx, time.Time) (schedule.Outcome, error) {
		return schedule.Outcome{}, errors.New("no handler")
	}
	wantPass(b, "apply falhou", apply)
	b.Exec(`update agenda_disparo
		set previsto_para = now() - interval '9 days', terminado_em = now() - interval '9 days';
		insert into agenda_disparo (tarefa, previsto_para, estado, executor, terminado_em)
		values ('older', now() - interval '9 days', 'perdido', 'host', now() - interval '9 days')`)
	wantNeeds(b, "no handler")
	if _, err := b.Store().CloseDays(t.Context(), "apply", "", "sent by hand"); err != nil {
		t.Fatal(err)
	}
	wantNeeds(b)
}
