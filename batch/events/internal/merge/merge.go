// Package merge has sources that run side by side archive the events of a shared key in the order of their times.
//
// Each source offers a batch, and archives of it what no other one can still precede: events that the others have read
// past, or that were read before the others last looked for more. A source that fails or is silent holds up no other.
package merge

import (
	"context"
	"math"
	"slices"
	"sync"
	"time"
)

const (
	patience   = time.Minute      // for a member's next batch; then the others go on without it
	renewEvery = 10 * time.Second // while a member waits
)

// Event is what the order of an event depends on.
type Event struct {
	Key     string
	At      int64
	Counted bool // its version is counted as it arrives; any other needs no turn
}

// Offer is a batch.
type Offer struct {
	Events       []Event
	Began, Ended time.Time // the reader's round, and the read of this batch
	CaughtUp     bool      // it ends the round
	Waits        bool      // the reader cannot go on
}

type group struct {
	sync.Mutex
	members []*Member
	changed chan struct{} // closed at each change
}

// Member is one source. The methods of a nil Member do nothing.
type Member struct {
	*group
	pending    []Event   // offered, and not archived
	reached    int64     // it has offered all events before this time
	fresh      time.Time // and all that existed at this instant
	heard      time.Time
	away       bool // it is waited for again after its next offer
	backfilled bool
	finished   bool               // it has been at its end, or has given up
	stop       context.CancelFunc // ends its reading; nil: it follows for ever
}

// NewGroup returns the members of a group.
func NewGroup(size int) []*Member {
	g := &group{changed: make(chan struct{})}
	for range size {
		g.members = append(g.members, &Member{group: g, reached: math.MinInt64, heard: time.Now(), backfilled: true})
	}
	return g.members
}

// update changes the group, and tells all that wait.
func (g *group) update(change func()) {
	g.Lock()
	defer g.Unlock()
	change()
	close(g.changed)
	g.changed = make(chan struct{})
	if slices.ContainsFunc(g.members, func(m *Member) bool { return !m.finished }) {
		return
	}
	for _, m := range g.members {
		if m.stop != nil {
			m.stop()
		}
	}
}

// Join returns the context for reading. With once, it ends when all members have been at their ends. A source in its
// first backfill does not hold up those that are past theirs.
func (m *Member) Join(ctx context.Context, once, backfilled bool) (context.Context, context.CancelFunc) {
	ctx, stop := context.WithCancel(ctx)
	if m != nil {
		m.update(func() {
			m.backfilled, m.heard = backfilled, time.Now()
			if once {
				m.stop = stop
			}
		})
	}
	return ctx, stop
}

// Leave says that a member reads no more, for now.
func (m *Member) Leave() {
	if m != nil {
		m.update(func() { m.pending, m.away, m.finished = nil, true, true })
	}
}

// Take calls archive with marks for the pending events whose turn has come, until the last call has all that are left.
// While it waits, it makes calls without marks, in which the source renews its lease.
// It returns [context.Canceled] for a batch that was read only for the sake of others, once those have ended.
func (m *Member) Take(ctx context.Context, o Offer, archive func(ready []bool, last bool) error) error {
	m.update(func() { m.offer(o) })
	for {
		m.Lock()
		ready, count := m.ready(o.Ended)
		changed, waited := m.changed, time.Since(m.heard)
		over := m.stop != nil && !slices.ContainsFunc(m.members, func(m *Member) bool { return !m.finished })
		m.Unlock()
		last := count == len(ready)
		if count == 0 && !last && waited < renewEvery {
			if over {
				return context.Canceled
			}
			select {
			case <-changed:
			case <-time.After(time.Second): // patience may have run out
			case <-ctx.Done():
				return ctx.Err()
			}
			continue
		}
		if err := archive(ready, last); err != nil {
			return err
		}
		m.update(func() { m.archived(o, ready, last) })
		if last {
			return nil
		}
	}
}

// offer makes a batch pending. Its times are lowered to keep each key's own order, and to stay within what the member
// has reached; so some member can always go on.
func (m *Member) offer(o Offer) {
	m.pending, m.away, m.heard = o.Events, false, time.Now()
	if n := len(o.Events); n > 0 {
		m.reached = o.Events[n-1].At
	}
	for i := 0; o.CaughtUp && i < len(o.Events); i++ {
		m.reached = max(m.reached, o.Events[i].At)
	}
	if o.CaughtUp {
		m.fresh = o.Began
	}
	next := map[string]int64{}
	for i := range slices.Backward(m.pending) {
		e := &m.pending[i]
		if later, has := next[e.Key]; has {
			e.At = min(e.At, later)
		}
		e.At = min(e.At, m.reached)
		next[e.Key] = e.At
	}
}

// ready marks the pending events that nothing of another member precedes. read is when they were read.
func (m *Member) ready(read time.Time) (ready []bool, count int) {
	horizon, earliest := int64(math.MaxInt64), map[string]int64{}
	for _, other := range m.members {
		if other == m || other.away || m.backfilled && !other.backfilled ||
			len(other.pending) == 0 && time.Since(other.heard) > patience {
			continue
		}
		if other.fresh.Before(read) {
			horizon = min(horizon, other.reached)
		}
		for _, e := range slices.Backward(other.pending) {
			if at, has := earliest[e.Key]; e.Counted && (!has || e.At < at) {
				earliest[e.Key] = e.At
			}
		}
	}
	ready = make([]bool, len(m.pending))
	for i, e := range m.pending {
		if at, has := earliest[e.Key]; !e.Counted || e.At <= horizon && (!has || e.At <= at) {
			ready[i] = true
			count++
		}
	}
	return ready, count
}

func (m *Member) archived(o Offer, ready []bool, last bool) {
	var left []Event
	for i, e := range m.pending {
		if !ready[i] {
			left = append(left, e)
		}
	}
	m.pending, m.heard = left, time.Now()
	if last && (o.CaughtUp || o.Waits) {
		m.finished, m.away, m.backfilled = true, !o.CaughtUp, m.backfilled || o.CaughtUp
	}
}
