package send

import "sync"

// goroutinePool works like a [sync.WaitGroup], but reuses its goroutines. A new goroutine for each call would have to
// grow its stack, which adds noticeably to the cost of sending an effect.
type goroutinePool struct {
	busy sync.WaitGroup
	jobs chan func()
}

func newGoroutinePool() *goroutinePool { return &goroutinePool{jobs: make(chan func())} }

// Go runs a job on an idle goroutine, or on a new one if none is idle.
func (p *goroutinePool) Go(job func()) {
	p.busy.Add(1)
	select {
	case p.jobs <- job:
	default:
		go p.runJobs(job)
	}
}

func (p *goroutinePool) runJobs(job func()) {
	for job != nil {
		job()
		p.busy.Done()
		job = <-p.jobs
	}
}

// Wait waits for all jobs, including those that they start, and ends the goroutines. The pool cannot be used
// afterwards.
func (p *goroutinePool) Wait() {
	p.busy.Wait()
	close(p.jobs)
}
