// Package group implements group commit: concurrent requests share a statement.
package group

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/cenkalti/backoff/v7"

	"reprise.dev/reprise/schema"
)

// member is one effect's part in a group.
type member interface {
	comparable
	EffectKey() string
}

// request is a member whose statement is retried.
type request interface {
	// Patient reports whether to retry a statement that failed for a temporary reason.
	Patient(now time.Time) bool
	Finish(err error)
}

// Collector collects requests into groups: each group holds the requests that arrived while earlier groups were
// running. A single request does not wait, and many share a statement.
type Collector[R member] struct {
	size, workers int
	flush         func([]R) // finishes each of them

	mu      sync.Mutex
	queue   []R
	running int
	closed  bool
	done    sync.WaitGroup

	expected int           // requests that the next group waits for,
	until    time.Time     // but no longer than this
	complete chan struct{} // closed when they have arrived
}

// New returns a collector. A group has at most size requests; up to workers groups are flushed concurrently.
func New[R member](size, workers int, flush func([]R)) *Collector[R] {
	return &Collector[R]{size: size, workers: workers, flush: flush}
}

// Add queues a request; it returns false after Close.
func (c *Collector[R]) Add(r R) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return false
	}
	c.queue = append(c.queue, r)
	if c.running < c.workers {
		c.running++
		c.done.Add(1)
		go c.work()
	}
	return true
}

// Withdraw removes a request unless its group is already running.
func (c *Collector[R]) Withdraw(r R) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	i := slices.Index(c.queue, r)
	if i < 0 {
		return false
	}
	c.queue = slices.Delete(c.queue, i, i+1)
	return true
}

// Await waits until a request is done. If ctx ends first it withdraws the request and returns the context's error,
// unless its group is already running: what that writes must reach the caller.
func (c *Collector[R]) Await(ctx context.Context, r R, done <-chan struct{}) error {
	select {
	case <-done:
	case <-ctx.Done():
		if c.Withdraw(r) {
			return ctx.Err()
		}
		<-done
	}
	return nil
}

// Expect makes the next group wait for a call of [Collector.Arrived]. Later calls do not extend the time.
func (c *Collector[R]) Expect(within time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.expected++; c.expected == 1 {
		c.until, c.complete = time.Now().Add(within), make(chan struct{})
	}
}

// Arrived says that an expected request was added, or will not come.
func (c *Collector[R]) Arrived() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.expected == 1 {
		close(c.complete)
	}
	c.expected = max(c.expected-1, 0)
}

// gather waits for the expected requests, and releases the lock meanwhile.
func (c *Collector[R]) gather() {
	until, complete := c.until, c.complete
	c.mu.Unlock()
	select {
	case <-complete:
	case <-time.After(time.Until(until)):
	}
	c.mu.Lock()
	if c.complete == complete {
		c.expected = 0
	}
}

func (c *Collector[R]) work() {
	defer c.done.Done()
	for {
		group := c.take()
		if len(group) == 0 {
			return
		}
		c.flush(group)
	}
}

// take removes the next group from the queue. A statement can touch a row once: the second request for a key
// stays for the next group.
func (c *Collector[R]) take() []R {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.expected > 0 {
		c.gather()
	}
	group := make([]R, 0, min(len(c.queue), c.size))
	var left []R
	keys := make(map[string]bool, cap(group))
	for i, r := range c.queue {
		if len(group) == c.size {
			left = append(left, c.queue[i:]...)
			break
		}
		if keys[r.EffectKey()] {
			left = append(left, r)
			continue
		}
		keys[r.EffectKey()] = true
		group = append(group, r)
	}
	c.queue = left
	if len(group) == 0 {
		c.running--
	}
	return group
}

// Close waits for all queued requests.
func (c *Collector[R]) Close() {
	c.mu.Lock()
	c.closed = true
	c.mu.Unlock()
	c.done.Wait()
}

// Persist retries a group's statement until it succeeds, fails for good, or no request is patient any more, and then
// finishes each request. A final error concerns the whole database, not the requests. One request that the database
// rejects does not affect the others. Each new temporary error is logged, because everything waits for it.
func Persist[R request](log *slog.Logger, final func(error) bool, group []R, statement func([]R) error) {
	pause := &backoff.ExponentialBackOff{
		InitialInterval: 20 * time.Millisecond, RandomizationFactor: 0.5,
		Multiplier: 2, MaxInterval: 2 * time.Second,
	}
	pause.Reset()
	said := ""
	for len(group) > 0 {
		err := statement(group)
		if err == nil {
			for _, r := range group {
				r.Finish(nil)
			}
			return
		}
		if final(err) {
			for _, r := range group {
				r.Finish(err)
			}
			return
		}
		if schema.Refused(err) {
			if len(group) == 1 {
				group[0].Finish(err)
				return
			}
			half := len(group) / 2
			Persist(log, final, group[:half], statement)
			Persist(log, final, group[half:], statement)
			return
		}
		if reason := schema.Explain(err).Error(); reason != said {
			log.Warn("the database did not take a group commit; it is tried again", "effects", len(group), "error",
				reason)
			said = reason
		}
		time.Sleep(pause.NextBackOff())
		now := time.Now()
		var waiting []R
		for _, r := range group {
			if r.Patient(now) {
				waiting = append(waiting, r)
			} else {
				r.Finish(err)
			}
		}
		group = waiting
	}
}
