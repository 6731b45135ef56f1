package giveway

import (
	"cmp"
	"sync/atomic"
	"time"
)

// The application may have to wait for a whole batch, so a batch is sized to hold its rows for about heldFor. The least
// size keeps a distant database from being written row by row. The greatest one bounds the first batch that has much to
// write, after others that found their rows right.
const (
	heldFor   = 150 * time.Millisecond
	firstSize = 1000
	leastSize = 50
	mostSize  = 8000
)

// Sizer learns how many keys of one table fit into a batch. Its zero value is ready, also for concurrent use.
type Sizer struct{ keys atomic.Int64 }

// Size returns the number of keys for the next batch.
func (s *Sizer) Size() int { return int(cmp.Or(s.keys.Load(), firstSize)) }

// Observe notes how long a batch held its rows.
func (s *Sizer) Observe(keys int, held time.Duration) {
	size := s.Size()
	if keys < size/2 { // the time of a short batch is mostly that of its round trips
		return
	}
	fits := int(float64(keys) * float64(heldFor) / float64(max(held, time.Millisecond)))
	s.keys.Store(int64(min(max(fits, leastSize), (size+fits)/2+leastSize, 2*size, mostSize)))
}

// fewBusy is the number of busy keys up to which each is tried alone. Only such a batch may queue for its row.
const fewBusy = 8

// RetrySize bounds the batches in which so many busy keys are tried again.
func RetrySize(busy int) int {
	if busy <= fewBusy {
		return 1
	}
	return busy
}
