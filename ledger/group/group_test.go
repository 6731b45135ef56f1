package group

import (
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// part is a request that records with whom it was handed over.
type part struct {
	key  string
	err  error
	done chan struct{}
}

func (p *part) EffectKey() string      { return p.key }
func (p *part) Patient(time.Time) bool { return true }
func (p *part) Finish(err error)       { p.err = err; close(p.done) }

func newPart(key string) *part { return &part{key: key, done: make(chan struct{})} }

func TestGroup_TakesArrivals(t *testing.T) {
	t.Parallel()
	var groups [][]string
	gate := make(chan struct{})
	c := New(3, 1, func(group []*part) {
		<-gate
		keys := []string{}
		for _, p := range group {
			keys = append(keys, p.key)
			p.Finish(nil)
		}
		groups = append(groups, keys)
	})
	first := newPart("a")
	if !c.Add(first) {
		t.Fatal("closed")
	}
	for !c.idle() { // the first is under way
		time.Sleep(time.Millisecond)
	}
	rest := []*part{newPart("b"), newPart("b"), newPart("gone"), newPart("c"), newPart("d"), newPart("e")}
	for _, p := range rest {
		if !c.Add(p) {
			t.Fatal("closed")
		}
	}
	if !c.Withdraw(rest[2]) || c.Withdraw(rest[2]) || c.Withdraw(first) {
		t.Error("withdrawn is what waits, once")
	}
	close(gate)
	c.Close()
	want := [][]string{{"a"}, {"b", "c", "d"}, {"b", "e"}}
	if !slices.EqualFunc(groups, want, slices.Equal) {
		t.Errorf("groups %v, want %v", groups, want)
	}
	if c.Add(newPart("f")) {
		t.Error("it takes requests after close")
	}
}

// idle reports whether nothing waits.
func (c *Collector[R]) idle() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.queue) == 0
}

func TestGroup_LosesNone(t *testing.T) {
	t.Parallel()
	c := New(16, 3, func(group []*part) {
		for _, p := range group {
			p.Finish(nil)
		}
	})
	var callers sync.WaitGroup
	for i := range 2000 {
		callers.Go(func() {
			p := newPart(fmt.Sprint(i % 50))
			if !c.Add(p) {
				t.Error("closed")
				return
			}
			<-p.done
		})
	}
	callers.Wait()
	c.Close()
}

func TestGroup_WaitsForExpected(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		sizes := make(chan int, 1)
		c := New(9, 1, func(group []*part) { sizes <- len(group) })
		defer c.Close()
		want := func(size int, after time.Duration) {
			t.Helper()
			began := time.Now()
			if got := <-sizes; got != size || time.Since(began) != after {
				t.Errorf("a group of %d after %s, want %d after %s", got, time.Since(began), size, after)
			}
			synctest.Wait()
		}
		c.Arrived() // unannounced: it is no credit for later
		c.Expect(time.Second)
		c.Add(newPart("a"))
		synctest.Wait()
		c.Add(newPart("b"))
		c.Arrived()
		want(2, 0)

		c.Expect(time.Second)
		c.Expect(time.Hour)
		c.Add(newPart("c"))
		c.Arrived()
		want(1, time.Second)

		c.Add(newPart("d")) // the one that never came is forgotten
		want(1, 0)
	})
}
