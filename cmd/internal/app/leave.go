package app

import (
	"time"

	"reprise.dev/reprise/schema"
)

const (
	// partingTime is enough to tell a server that answers to cancel a statement and to end a session.
	partingTime = 250 * time.Millisecond
	// partingTimeOfPooler is longer, because PgBouncer 1.18 crashes if the sender of a request to cancel a statement is
	// gone before the answer.
	partingTimeOfPooler = 2 * time.Second
)

// Leave is [App.Close] for a process that is about to end and has nothing left to store. It first calls the functions
// that stop its other users of the database. It waits for all that only a moment, because over a dead link the driver
// takes 15 seconds to give a connection up. The system then closes what is still open.
func (a *App) Leave(stops ...func()) {
	if a.hasLeft {
		return
	}
	a.hasLeft = true
	patience := partingTime
	if a.Pool != nil && schema.BehindPooler(a.Pool) {
		patience = partingTimeOfPooler
	}
	closed := make(chan struct{})
	go func() {
		defer close(closed)
		for _, stop := range stops {
			stop()
		}
		a.closeConnections()
	}()
	select {
	case <-closed:
	case <-time.After(patience):
	}
}
