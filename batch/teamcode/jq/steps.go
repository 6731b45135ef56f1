package jq

import (
	"context"
	"fmt"
	"time"
)

// Limits for one input. Steps are the same on every host, so a program is stopped everywhere or nowhere; the time limit
// is for single steps that take long.
const (
	maxSteps = 10_000_000
	maxTime  = 10 * time.Second
)

// steps stops a program at its limit. The interpreter calls Done before each step.
type steps struct {
	context.Context
	heavy         func() bool   // whether the program holds too much memory
	taken, due    int           // steps so far, and at the next look at the clock
	closely       int           // up to this step it looks each time, because steps may be slow
	began, looked time.Duration // since [start]; 0: not yet
	weighed       uint64        // what the process had allocated at the last weighing
	err           error
}

var ended = func() chan struct{} {
	c := make(chan struct{})
	close(c)
	return c
}()

// A loop doubles a text in ten steps, but allocating takes time. So the clock, which is cheap to read, tells when to
// look at the memory.
const (
	clockEvery = 16
	lookEvery  = time.Millisecond
)

var start = time.Now()

func (s *steps) begin() { *s = steps{Context: s.Context, heavy: s.heavy, weighed: s.weighed, due: 1} }

func (s *steps) Done() <-chan struct{} {
	if s.taken++; s.taken < s.due {
		return nil // never ready, and the cheapest channel to check
	}
	if s.err = s.check(); s.err != nil {
		return ended
	}
	return nil
}

func (s *steps) check() error {
	now := time.Since(start)
	if s.began == 0 {
		s.began, s.looked = now, now
	}
	if s.taken < s.closely {
		s.due++
	} else {
		s.due = min(s.due+clockEvery, maxSteps)
	}
	switch {
	case s.taken >= maxSteps:
		return fmt.Errorf("stopped after %d steps", maxSteps)
	case now-s.looked < lookEvery:
		return nil
	case now-s.began > maxTime:
		return fmt.Errorf("stopped after %s", maxTime)
	}
	s.looked, s.due, s.closely = now, s.taken+1, s.taken+16*clockEvery
	if allocated, held := heap(); allocated-s.weighed > maxMemory/2 && held > maxMemory {
		if s.heavy() {
			return errMemory
		}
		s.weighed, _ = heap()
	}
	return s.Context.Err()
}

// Err returns the reason for stopping the program.
func (s *steps) Err() error { return s.err }
