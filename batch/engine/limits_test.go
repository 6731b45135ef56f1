package engine_test

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

// TestP1_ExactlyTheLimit of effects, across partitions and workers; the rest stays pending and can be resumed.
func TestP1_ExactlyTheLimit(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(batchtest.UpTo(200)...)
	id := b.QueueWith(record.Request{
		Mode: record.Apply, Scope: batchtest.Positions(1, 200),
		Limits: record.Limits{Effects: 10},
	})
	b.WantState(b.Run(id), record.Partial)
	if n := b.Provider.Totals().Deliveries; n != 10 {
		t.Fatalf("%d deliveries, want 10", n)
	}
	if _, err := b.Store().Resume(context.Background(), id, &record.Limits{}); err != nil {
		t.Fatal(err)
	}
	b.WantState(b.Run(id), record.Done)
	b.WantDelivered(1, batchtest.UpTo(200)...)
}

// TestP1_Pause_AfterCallsInFlight and resuming delivers the rest once.
func TestP1_Pause_AfterCallsInFlight(t *testing.T) {
	t.Parallel()
	b := batchtest.NewWith(t, faultprovider.Options{Delay: 20 * time.Millisecond},
		ledger.Policy{OnFailure: ledger.Keep, CallTimeout: 5 * time.Second})
	b.Config.Concurrency = 1
	b.Engine.PollEvery = 20 * time.Millisecond // a pooler swallows the notification
	b.Archive(batchtest.UpTo(100)...)
	id := b.QueueWith(record.Request{Mode: record.Apply, Scope: batchtest.Positions(1, 100), Partitions: 1})
	store := b.Store()
	var atPause atomic.Int64
	var once sync.Once
	b.Provider.OnRequest(func(string) {
		if b.Provider.Totals().Requests == 5 {
			once.Do(func() {
				go func() {
					if _, err := store.Pause(context.Background(), id); err != nil {
						t.Error(err)
					}
					atPause.Store(b.Provider.Totals().Requests)
				}()
			})
		}
	})
	b.WantState(b.Run(id), record.Paused)
	// The notification travels while a call is in flight; one more may have begun.
	if n := b.Provider.Totals().Requests; n > atPause.Load()+3 {
		t.Errorf("%d requests when paused, %d at the end", atPause.Load(), n)
	}
	if _, err := store.Resume(context.Background(), id, nil); err != nil {
		t.Fatal(err)
	}
	b.WantState(b.Run(id), record.Done)
	b.WantDelivered(1, batchtest.UpTo(100)...)
}

// TestP1_FailingProvider_OpensBreaker: no storm, and the run ends partial.
func TestP1_FailingProvider_OpensBreaker(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Config.BreakerAfter, b.Config.BreakerWait, b.Config.Concurrency = 5, time.Hour, 1
	b.Engine.GiveUpAfter = time.Second
	b.Archive(batchtest.UpTo(1000)...)
	b.Provider.SetRules(faultprovider.Rule{Fault: faultprovider.ActThenFail, Share: 1})
	b.WantState(b.Replay(record.Apply, 1000), record.Partial)
	if n := b.Provider.Totals().Requests; n > 10 {
		t.Errorf("%d requests after 5 failures in a row", n)
	}
}
