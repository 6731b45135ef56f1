package group

import (
	"sync/atomic"
	"time"
)

// Wave counts the calls that one group commit has allowed, until their answers are queued for a later group.
type Wave struct {
	deadline  time.Time // A quick wave has ended by then.
	openCalls atomic.Int64
	wasQuick  atomic.Bool
	ended     chan struct{}
}

// EndCall says that a call's success is queued. A wave with a failed call counts as slow. A nil wave ignores it.
func (w *Wave) EndCall() {
	if w != nil && w.openCalls.Add(-1) == 0 {
		w.wasQuick.Store(time.Now().Before(w.deadline))
		close(w.ended)
	}
}

// Pacer decides whether the next group waits for the answers to the last one.
//
// Without waiting, the calls in flight split into two halves that take turns at the database. Each half pays for a
// commit and for setting up its statements. That is right while calls take longer than commits. Where they are as
// quick, one group of all calls is faster, and has half the commits.
//
// The zero value does not wait. A pacer serves one lane of groups, and is not safe for concurrent use.
type Pacer struct {
	lastWave *Wave
	// credit rises with each quick wave, and falls with each slow one. The lane waits while it is above the half.
	credit int
}

const (
	// longestWaveWait bounds how much later an answer is stored because another call is slow.
	longestWaveWait = 5 * time.Millisecond

	fullCredit = 16
	// slowWaveCost is about how many quick waves it takes to make up for one wait in vain.
	slowWaveCost = 4
)

// StartWave returns the wave of a group that has allowed at least one call, and whose commit took that long.
func (p *Pacer) StartWave(calls int, commitTime time.Duration) *Wave {
	if p.lastWave != nil && p.lastWave.wasQuick.Load() {
		p.credit = min(p.credit+1, fullCredit)
	} else {
		p.credit = max(p.credit-slowWaveCost, 0)
	}
	allowedTime := min(commitTime*3/2, longestWaveWait)
	p.lastWave = &Wave{deadline: time.Now().Add(allowedTime), ended: make(chan struct{})}
	p.lastWave.openCalls.Store(int64(calls))
	return p.lastWave
}

// AwaitWave waits until the last wave has ended or its time is up, but only if most recent waves were quick.
func (p *Pacer) AwaitWave() {
	if p.credit <= fullCredit/2 {
		return
	}
	select {
	case <-p.lastWave.ended:
	case <-time.After(time.Until(p.lastWave.deadline)):
	}
}
