package engine_test

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
)

// TestPlaces_AllUsed by a single slice: the first half at once, and all as soon as as many calls have
// ended. No call is answered before.
func TestPlaces_AllUsed(t *testing.T) {
	t.Parallel()
	const places, events = 32, 16 + 32
	b := batchtest.NewWith(t, faultprovider.Options{},
		ledger.Policy{OnFailure: ledger.Keep, CallTimeout: 20 * time.Second})
	b.Ledger.SweepAge, b.Engine.Slice = 40*time.Second, 30*time.Second
	b.Config.Concurrency = places
	var here atomic.Int64
	half, all := make(chan struct{}), make(chan struct{})
	b.Provider.OnRequest(func(string) {
		switch n := here.Add(1); {
		case n < places/2:
			<-half
		case n == places/2:
			close(half)
		case n < events:
			<-all
		case n == events:
			close(all)
		}
	})
	b.Archive(batchtest.UpTo(events)...)
	r := b.Run(b.QueueWith(record.Request{Mode: record.Apply, Scope: batchtest.Positions(1, events), Partitions: 1}))
	b.WantState(r, record.Done)
	b.WantDelivered(1, batchtest.UpTo(events)...)
}

// TestChunks_SizedByWork: bigger while they are quick, smaller while they are slow, but neither too small to take
// every place at a provider nor heavier than memory should hold.
func TestChunks_SizedByWork(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Engine.Chunk = 20_000
	e := b.Host()
	for _, c := range []struct {
		n, bytes int
		took     time.Duration
		want     int
	}{
		{n: 256, bytes: 256 * 100, took: 10 * time.Millisecond, want: 8192},
		{n: 600, bytes: 600 * 100, took: 450 * time.Millisecond, want: 1800},
		{n: 8192, bytes: 8192 * 100, took: 100 * time.Millisecond, want: 20_000},
		{n: 8192, bytes: 8192 * 100, took: time.Second, want: 8192},
		{n: 8192, bytes: 8192 * 100, took: 3 * time.Second, want: 4096},
		{n: 300, bytes: 300 * 100, took: time.Hour, want: 256},
		{n: 4, bytes: 400, took: time.Second, want: 256},
		{n: 256, bytes: 256 << 20, took: 100 * time.Millisecond, want: 15}, // a megabyte each
		{n: 1, bytes: 64 << 20, took: time.Second, want: 1},
		{n: 0, bytes: 0, took: time.Second, want: 256},
	} {
		if got := e.NextChunk(c.n, c.bytes, c.took); got != c.want {
			t.Errorf("after %d events of %d bytes in %s: %d, want %d", c.n, c.bytes, c.took, got, c.want)
		}
	}
}

// slowly is a handler that takes its time for each event.
type slowly struct {
	replay.Handler
	pause time.Duration
}

func (h slowly) Project(ctx context.Context, events []replay.Event) ([]replay.Result, error) {
	time.Sleep(time.Duration(len(events)) * h.pause)
	return h.Handler.Project(ctx, events)
}

// TestP9_Slice_EndsWithFullChunk: if a partition's last event fills a chunk just as its slice ends, the partition is
// done and the replay continues.
func TestP9_Slice_EndsWithFullChunk(t *testing.T) {
	t.Parallel()
	for _, mode := range []record.Mode{record.Simulate, record.Apply} {
		t.Run(string(mode), func(t *testing.T) {
			t.Parallel()
			b := batchtest.New(t)
			b.Archive(batchtest.UpTo(12)...)
			b.Handlers = record.Handlers{"comissao": slowly{b.Handlers["comissao"], 10 * time.Millisecond}}
			b.Engine.Chunk, b.Engine.Slice = 3, 20*time.Millisecond
			r := b.Replay(mode, 12)
			if r.State != record.Done || r.Summary.Read != 12 {
				t.Errorf("%s: %+v", r.State, r.Summary)
			}
			if n := b.Provider.Totals().Deliveries; mode == record.Apply && n != 12 {
				t.Errorf("%d deliveries, want 12", n)
			}
		})
	}
}
