package send

import "sync"

// crew is a [sync.WaitGroup] that uses its goroutines again: growing a new stack for each call took 7 % of the time
// of an effect.
type crew struct {
	busy sync.WaitGroup
	idle chan func()
}

func newCrew() *crew { return &crew{idle: make(chan func())} }

// Go runs a job without waiting for any other.
func (c *crew) Go(job func()) {
	c.busy.Add(1)
	select {
	case c.idle <- job:
	default:
		go c.work(job)
	}
}

func (c *crew) work(job func()) {
	for ; job != nil; job = <-c.idle {
		job()
		c.busy.Done()
	}
}

// Wait waits for all jobs and those that they start, and ends the goroutines. No job may follow.
func (c *crew) Wait() {
	c.busy.Wait()
	close(c.idle)
}
