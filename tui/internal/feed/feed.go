// Package feed keeps a value up to date. It reads in commands, never on the event loop; less often while the value does
// not change or reading fails; and keeps the last value after a failure.
package feed

import (
	"context"
	"reflect"
	"sync/atomic"
	"time"

	tea "charm.land/bubbletea/v2"
)

// How often a value is read.
const (
	fastest  = time.Second      // while the value changes
	slowest  = 8 * time.Second  // while it does not
	patience = 20 * time.Second // maximum delay between attempts after failures
	timeout  = 10 * time.Second // of one read
)

// Poller is a feed of any type.
type Poller interface {
	// Due reports whether it is time to read.
	Due(now time.Time) bool
	// Read returns the command that reads.
	Read(now time.Time) tea.Cmd
	Health() Health
	// Pause is the time between two reads.
	Pause() time.Duration
	// Hurry makes the feed due.
	Hurry()
}

// Health is the state of reading.
type Health struct {
	Err   error     // of the last read; nil: success
	Good  time.Time // time of the last success; zero: never
	Retry time.Time // time of the next attempt, after an error
}

// Result is the message that ends a read.
type Result struct {
	feed, turn int64
	value      any
	err        error
	at         time.Time
	// Same reports that nothing visible changed, so that no drawing is needed.
	Same bool
}

var feeds atomic.Int64

// Feed is a value that is kept up to date.
type Feed[T any] struct {
	Value  T
	Loaded bool // Value was read

	ctx    context.Context
	query  func(context.Context) (T, error)
	id     int64
	turn   int64 // number of the query: results of earlier ones are dropped
	busy   bool
	next   time.Time
	pause  time.Duration
	health Health
	fails  int
	quick  time.Duration // interval while the value changes
	slow   time.Duration // and while it does not
}

// New returns a feed, due at once.
func New[T any](ctx context.Context, query func(context.Context) (T, error)) *Feed[T] {
	return &Feed[T]{ctx: ctx, query: query, id: feeds.Add(1), pause: fastest, quick: fastest, slow: slowest}
}

// Every sets the interval for an unchanging value, for expensive queries; a changing one is read four times as often.
func (f *Feed[T]) Every(d time.Duration) *Feed[T] {
	f.slow, f.quick = d, min(d, max(fastest, d/4))
	f.pause = f.quick
	return f
}

// Ask replaces the query. The old value stays until the new one arrives; pending results of the old query are dropped.
func (f *Feed[T]) Ask(query func(context.Context) (T, error)) {
	f.query = query
	f.turn++
	f.busy = false
	f.Hurry()
}

// Continue replaces the query by another one for the same value.
func (f *Feed[T]) Continue(query func(context.Context) (T, error)) { f.query = query }

// Hurry makes the feed due now, e.g. after a command changed its value.
func (f *Feed[T]) Hurry() {
	f.next = time.Time{}
	f.pause = min(f.pause, f.quick)
}

// Waiting reports whether a read is running.
func (f *Feed[T]) Waiting() bool { return f.busy }

// Due reports whether it is time to read.
func (f *Feed[T]) Due(now time.Time) bool { return !f.busy && !now.Before(f.next) }

// Pause is the time between two reads.
func (f *Feed[T]) Pause() time.Duration { return f.pause }

// Health returns the state of reading.
func (f *Feed[T]) Health() Health { return f.health }

// Read returns the command that reads. The command also compares the values, off the event loop.
func (f *Feed[T]) Read(now time.Time) tea.Cmd {
	f.busy = true
	id, turn, query, old, loaded := f.id, f.turn, f.query, f.Value, f.Loaded && f.health.Err == nil
	return func() tea.Msg {
		ctx, cancel := context.WithTimeout(f.ctx, timeout)
		defer cancel()
		v, err := query(ctx)
		return Result{feed: id, turn: turn, value: v, err: err, at: now, Same: err == nil && loaded &&
			reflect.DeepEqual(old, v)}
	}
}

// Accept handles a message for this feed and reports whether it was one.
func (f *Feed[T]) Accept(msg tea.Msg) bool {
	r, ok := msg.(Result)
	if !ok || r.feed != f.id || r.turn != f.turn {
		return false
	}
	f.busy = false
	if r.err != nil {
		f.fails++
		wait := min(fastest<<min(f.fails-1, 8), patience)
		f.next = r.at.Add(wait)
		f.health = Health{Err: r.err, Good: f.health.Good, Retry: f.next}
		return true
	}
	if r.Same {
		f.pause = min(f.pause*3/2, f.slow)
	} else {
		f.pause = f.quick
		f.Value, f.Loaded = r.value.(T), true
	}
	f.fails = 0
	f.next = r.at.Add(f.pause)
	f.health = Health{Good: r.at}
	return true
}
