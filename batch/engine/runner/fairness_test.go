package runner_test

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/send"
	"reprise.dev/reprise/ledger"
)

// rivals is a bench for several replays that one runner works, each over its own events, at a provider of its own or
// at the same. A replay's calls are answered only once its gate is open.
type rivals struct {
	*batchtest.Bench
	events int64 // of each replay

	mu      sync.Mutex
	replays []*rival
}

type rival struct {
	id          string
	first, last int64 // positions
	gate        chan struct{}
	open        func()
	requests    int64
}

const calls = 4 // at the same time, at each provider

func newRivals(t *testing.T, events int64) *rivals {
	t.Helper()
	b := batchtest.NewWith(t, faultprovider.Options{}, ledger.Policy{OnFailure: ledger.Keep, CallTimeout: time.Minute})
	b.Ledger.SweepAge = 2 * time.Minute
	b.Config.Concurrency = calls
	b.Engine.Workers = 2
	r := &rivals{Bench: b, events: events}
	b.Provider.OnRequest(func(key string) { <-r.arrived(key) })
	return r
}

// arrived counts a request, and returns the gate that it waits for.
func (r *rivals) arrived(key string) <-chan struct{} {
	var position int64
	_, _ = fmt.Sscanf(key, "ev-%d:", &position)
	r.mu.Lock()
	defer r.mu.Unlock()
	one := r.replays[(position-1)/r.events]
	one.requests++
	return one.gate
}

func (r *rivals) requestsOf(one *rival) int64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return one.requests
}

// compete queues one more replay, at provider p or q.
func (r *rivals) compete(provider string, priority, partitions int) *rival {
	r.T.Helper()
	r.mu.Lock()
	n := int64(len(r.replays))
	one := &rival{
		id: fmt.Sprintf("r-%d", n+1), first: n*r.events + 1, last: (n + 1) * r.events,
		gate: make(chan struct{}),
	}
	one.open = sync.OnceFunc(func() { close(one.gate) })
	r.replays = append(r.replays, one)
	r.mu.Unlock()
	r.T.Cleanup(one.open) // before the provider ends, which waits for its requests

	rule := r.Rules[batchtest.Notify]
	rule.Provider = provider
	r.Rules = map[string]record.Rule{batchtest.Notify: rule}
	for p := one.first; p <= one.last; p++ {
		r.Archive(p)
	}
	r.QueueWith(record.Request{
		ID: one.id, Mode: record.Apply, Scope: batchtest.Positions(one.first, one.last),
		Priority: priority, Partitions: partitions,
	})
	return one
}

// work starts a runner, which ends with the test, after every gate was opened.
func (r *rivals) work() {
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	host := r.HostOf(map[string]send.Provider{"p": r.Client(r.Config), "q": r.Client(r.Config)})
	go func() { ended <- r.RunnerOf(host).Daemon(ctx, nil) }()
	r.T.Cleanup(func() {
		cancel()
		for _, one := range r.replays {
			one.open()
		}
		if err := <-ended; err != nil {
			r.T.Error(err)
		}
	})
}

func (r *rivals) isDone(one *rival) {
	r.T.Helper()
	r.Until(`select estado = 'concluido' from reprocessamento where id = $1`, one.id)
}

// isCalling: as many of its effects as the provider takes are in flight.
func (r *rivals) isCalling(one *rival) {
	r.T.Helper()
	r.Until(`select count(*) = $2 from efeito_aplicado where execucao_id = $1 and estado = 'reservado'`, one.id, calls)
}

func (r *rivals) wantAllDelivered() {
	r.T.Helper()
	for p := int64(1); p <= int64(len(r.replays))*r.events; p++ {
		r.WantDelivered(1, p)
	}
}

// TestReplays_SideBySide: neither of two replays gets beyond its half before the other got to it.
func TestReplays_SideBySide(t *testing.T) {
	t.Parallel()
	r := newRivals(t, 200)
	one, other := r.compete("p", 0, 8), r.compete("q", 0, 8)
	r.Provider.OnRequest(func(key string) {
		gate := r.arrived(key)
		a, b := r.requestsOf(one), r.requestsOf(other)
		if a >= r.events/2 {
			other.open()
		}
		if b >= r.events/2 {
			one.open()
		}
		if max(a, b) > r.events/2 {
			<-gate
		}
	})
	r.work()
	r.isDone(one)
	r.isDone(other)
	r.wantAllDelivered()
}

// TestReplays_ShareProvider whose rate is less than each could use, however many partitions each has.
func TestReplays_ShareProvider(t *testing.T) {
	t.Parallel()
	for _, partitions := range []int{1, 4, 64} {
		t.Run(fmt.Sprintf("%d partitions beside 4", partitions), func(t *testing.T) {
			t.Parallel()
			r := newRivals(t, 500)
			r.Config.Rate = 80 // On a busy machine, too, the provider must be what limits them.
			one, other := r.compete("p", 0, partitions), r.compete("p", 0, 4)
			const stretch = 200 // requests, from the first of the later one on
			var mu sync.Mutex
			var since, until [2]int64
			r.Provider.OnRequest(func(key string) {
				<-r.arrived(key)
				mu.Lock()
				defer mu.Unlock()
				now := [2]int64{r.requestsOf(one), r.requestsOf(other)}
				if min(now[0], now[1]) <= 1 {
					since = now
				}
				if now[0]+now[1] <= since[0]+since[1]+stretch {
					until = now
				}
			})
			r.work()
			for _, x := range []*rival{one, other} { // before the first answer of any
				r.Until(`
					select exists (select from river.river_job where args->>'execucao' = $1 and args->>'etapa' = $2 and state = 'running')`, x.id, record.Working)
			}
			one.open()
			other.open()
			r.isDone(one)
			r.isDone(other)
			r.wantAllDelivered()
			if a, b := until[0]-since[0], until[1]-since[1]; min(a, b) < stretch/5 {
				t.Errorf("of %d requests in a row, the replays made %d and %d", stretch, a, b)
			}
		})
	}
}

// TestSlowProvider_StopsOwnReplayOnly: every worker that the runner has for one replay waits for answers.
func TestSlowProvider_StopsOwnReplayOnly(t *testing.T) {
	t.Parallel()
	r := newRivals(t, 40)
	slow, other := r.compete("p", 0, 8), r.compete("q", 0, 8)
	r.work()
	r.isCalling(slow)
	other.open()
	r.isDone(other)
	if n := r.requestsOf(slow); n != calls {
		t.Errorf("the slow provider has %d requests to answer, want %d", n, calls)
	}
	slow.open()
	r.isDone(slow)
	r.wantAllDelivered()
}

// TestReplays_UrgentFirst, at once: it waits for no call of the one that is being worked, and that one begins no
// other call until the urgent one is done.
func TestReplays_UrgentFirst(t *testing.T) {
	t.Parallel()
	r := newRivals(t, 40)
	r.Engine.Slice = time.Minute
	ordinary := r.compete("p", 0, 8)
	r.work()
	r.isCalling(ordinary)
	urgent := r.compete("q", 1, 8)
	r.isCalling(urgent)

	ordinary.open()
	r.Until(`select bool_and(dono is null) from reprocessamento_particao where execucao_id = $1`, ordinary.id)
	if n := r.requestsOf(ordinary); n != calls {
		t.Errorf("the ordinary replay made %d calls, want the %d that were in flight", n, calls)
	}
	urgent.open()
	r.isDone(urgent)
	r.isDone(ordinary)
	r.wantAllDelivered()
}
