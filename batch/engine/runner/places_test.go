package runner_test

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

// TestPlaces_HungPartitions: it hangs for three of four ranges of keys, and all of the fourth is delivered
// before any of those calls ends.
func TestPlaces_HungPartitions(t *testing.T) {
	t.Parallel()
	const partition, workers, calls = 40, 4, 16
	b := batchtest.NewWith(t, faultprovider.Options{},
		ledger.Policy{OnFailure: ledger.Keep, CallTimeout: time.Minute})
	b.Ledger.SweepAge, b.Engine.Slice, b.Engine.Workers = 2*time.Minute, 30*time.Second, workers
	b.Config.Concurrency, b.Config.Sharers = calls, workers
	var mu sync.Mutex
	hanging, delivered := 0, 0
	full, over := make(chan struct{}), make(chan struct{})
	b.Provider.OnRequest(func(key string) {
		var position int64
		_, _ = fmt.Sscanf(key, "ev-%d:", &position)
		mu.Lock()
		hangs := position <= 3*partition
		if hangs {
			if hanging++; hanging == 3*calls/workers {
				close(full)
			}
		}
		mu.Unlock()
		if hangs {
			<-over
			return
		}
		<-full // those that hang have all that they get
		mu.Lock()
		if delivered++; delivered == partition {
			close(over)
		}
		mu.Unlock()
	})
	b.Archive(batchtest.UpTo(4 * partition)...)
	r := b.Run(b.QueueWith(record.Request{
		Mode: record.Apply, Scope: batchtest.Positions(1, 4*partition), Partitions: 4,
	}))
	b.WantState(r, record.Done)
	b.WantDelivered(1, batchtest.UpTo(4*partition)...)
}
