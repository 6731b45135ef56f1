package provider

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"reprise.dev/reprise/ledger"
)

// fillPlaces makes as many calls at once as there are places, each of which takes some time. It counts those that were
// sent back.
func fillPlaces(t *testing.T, width *statementWidth, of *limits, each time.Duration, mayGrow bool) int64 {
	var all sync.WaitGroup
	var sentBack atomic.Int64
	call := width.around(func(ctx context.Context) (ledger.Outcome, error) {
		select {
		case <-time.After(each):
			return ledger.Outcome{Did: ledger.DidApply}, nil
		case <-ctx.Done():
			return ledger.Outcome{}, ctx.Err()
		}
	}, of, mayGrow)
	for range of.places.all {
		all.Go(func() {
			if out, err := call(t.Context()); err != nil {
				t.Error(err)
			} else if out.Did == ledger.DidWait {
				sentBack.Add(1)
			}
		})
	}
	all.Wait()
	return sentBack.Load()
}

func TestP24_Statements_GetPlacesWhileTheyAreQuick(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		of := newLimits(new(Default()))
		width := new(statementWidth)
		wantPlaces := func(want int) {
			t.Helper()
			if of.places.all != want {
				t.Fatalf("%d places, want %d", of.places.all, want)
			}
		}
		fillPlaces(t, width, of, time.Millisecond, false)
		fillPlaces(t, width, of, time.Second, true)
		wantPlaces(16)
		for range 20 {
			fillPlaces(t, width, of, time.Millisecond, true)
		}
		wantPlaces(widestStatements)
		if sentBack := fillPlaces(t, width, of, time.Minute, true); sentBack != widestStatements-16 {
			t.Errorf("%d were sent back at a lock, want all but 16", sentBack)
		}
		wantPlaces(16)
	})
}
