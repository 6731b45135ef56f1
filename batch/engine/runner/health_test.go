package runner_test

import (
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"testing"
	"time"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/timetable"
	"reprise.dev/reprise/batch/status/report"
)

// TestHealth_EachSchedule: the service hears of the start and of the end of a sweep, and of a replay when it is done.
// A check with a finding fails.
func TestHealth_EachSchedule(t *testing.T) {
	t.Parallel()
	t.Run("well", func(t *testing.T) { hearPings(t, 2, "/sweep/start", "/sweep", "/nightly/start", "/nightly") })
	// No success covers what another schedule has found.
	t.Run("findings", func(t *testing.T) { hearPings(t, 4, "/bad/fail", "/finds/fail", "/sweep/fail", "/nightly/fail") })
}

// hearPings runs the first n of four schedules until the service has heard these paths.
func hearPings(t *testing.T, n int, want ...string) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(batchtest.UpTo(6)...)
	b.Replay(record.Apply, 5)
	var mu sync.Mutex
	heard, changed := map[string]bool{}, make(chan struct{}, 100)
	service := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		mu.Lock()
		heard[r.URL.Path] = true
		mu.Unlock()
		changed <- struct{}{}
	}))
	t.Cleanup(service.Close)
	r, st := b.Runner(), b.Store()
	r.Pings(report.NewPings(report.Health{Ping: secret.Ref(service.URL + "/{schedule}")},
		slog.New(slog.DiscardHandler)))
	all := func() bool {
		mu.Lock()
		defer mu.Unlock()
		return !slices.ContainsFunc(want, func(path string) bool { return !heard[path] })
	}
	request := func(at time.Time) record.Request {
		return record.Request{ID: "nightly-" + at.Format("150405"), Scope: batchtest.Positions(1, 5)}
	}
	unsent := func(at time.Time) record.Request {
		return record.Request{ID: "finds-" + at.Format("150405"), Scope: batchtest.Positions(6, 6)}
	}
	schedules := []timetable.Schedule{
		{Name: "sweep", Spec: "@every 1s", Zone: time.UTC, Task: st.SweepSchedule("sweep")},
		{Name: "nightly", Spec: "@every 1s", Zone: time.UTC, Queues: true, Task: batchtest.CheckTask(st, timetable.Checks{Schedule: "nightly"}, request)},
		{Name: "finds", Spec: "@every 1s", Zone: time.UTC, Queues: true, Task: batchtest.CheckTask(st, timetable.Checks{Schedule: "finds"}, unsent)},
		{
			Name: "bad", Spec: "@every 1s", Zone: time.UTC, Queues: true,
			Task: batchtest.CheckTask(st, timetable.Checks{Schedule: "bad"}, func(time.Time) record.Request { return record.Request{} }),
		},
	}
	if n == 2 { // one slot each: a busy machine misses slots of a second, and then no ping is a success again
		for i := range n {
			schedules[i].Spec, schedules[i].Deadline = "@every 24h", 25*time.Hour
			b.Exec(`insert into agenda_disparo (tarefa, previsto_para, estado, executor)
				values ($1, date_trunc('second', now()) - interval '24 hours', $2, 'h')`, schedules[i].Name, schedule.Done)
		}
	}
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		if err := r.Daemon(ctx, schedules[:n]); err != nil && ctx.Err() == nil {
			t.Error(err)
		}
	}()
	defer func() { cancel(); <-ended }()
	for deadline := time.After(time.Minute); !all(); {
		select {
		case <-changed:
		case <-deadline:
			t.Fatalf("heard %v, want %v", heard, want)
		}
	}
}
