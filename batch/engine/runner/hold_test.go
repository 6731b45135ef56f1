package runner_test

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

// TestP8_HeldReplay_NamesHolder: the same replay started twice runs once.
func TestP8_HeldReplay_NamesHolder(t *testing.T) {
	t.Parallel()
	b := batchtest.NewWith(t, faultprovider.Options{Delay: 10 * time.Millisecond},
		ledger.Policy{OnFailure: ledger.Keep, CallTimeout: 5 * time.Second})
	b.Config.Concurrency = 2
	b.Archive(batchtest.UpTo(200)...)
	id := b.Queue(record.Apply, 200)
	started := make(chan struct{})
	var once sync.Once
	b.Provider.OnRequest(func(string) { once.Do(func() { close(started) }) })
	var first sync.WaitGroup
	first.Go(func() { b.WantState(b.Run(id), record.Done) })
	<-started
	_, err := b.Runner().Replay(context.Background(), id, nil)
	if !errors.Is(err, record.ErrHeld) || !strings.Contains(err.Error(), "since") {
		t.Errorf("second start: %v", err)
	}
	first.Wait()
	b.WantDelivered(1, batchtest.UpTo(200)...)
}

// TestP8_OverlappingApplies_Exclude: the database excludes overlapping applies; the second waits and names the first.
func TestP8_OverlappingApplies_Exclude(t *testing.T) {
	t.Parallel()
	b := batchtest.NewWith(t, faultprovider.Options{Delay: 10 * time.Millisecond},
		ledger.Policy{OnFailure: ledger.Keep, CallTimeout: 5 * time.Second})
	b.Config.Concurrency = 2
	b.Archive(batchtest.UpTo(100)...)
	first, second := b.Queue(record.Apply, 100), b.Queue(record.Apply, 50)
	started := make(chan struct{})
	var once sync.Once
	b.Provider.OnRequest(func(string) { once.Do(func() { close(started) }) })
	var both sync.WaitGroup
	both.Go(func() { b.WantState(b.Run(first), record.Done) })
	<-started
	waited := false
	r, err := b.Runner().Replay(context.Background(), second, func(p record.Progress) {
		waited = waited || strings.Contains(p.Replay.Waiting.String(), first)
	})
	both.Wait()
	if err != nil {
		t.Fatal(err)
	}
	b.WantState(r, record.Done)
	if !waited {
		t.Error("the second did not say for whom it waits")
	}
	if r.Summary.Effects[batchtest.Notify].Registered != 50 {
		t.Errorf("%+v", r.Summary)
	}
	b.WantDelivered(1, batchtest.UpTo(100)...)
}
