package ledger

import (
	"context"
	"time"
)

// Forward makes the ledger find that the database's clock was set forward.
func (l *Ledger) Forward(by time.Duration) { l.steady.database = l.steady.database.Add(-by) }

// Closing reports whether [Ledger.Close] has begun.
func (l *Ledger) Closing() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.closed
}

// Older returns the reservation as it will be after some time.
func (r Reservation) Older(by time.Duration) Reservation {
	r.since = r.since.Add(-by)
	return r
}

// Linger makes a success wait for its announced successor, however slow the machine is.
func (l *Ledger) Linger() { l.linger = time.Hour }

// ReserveRelayed is [Ledger.Reserve], and returns a reservation for [Ledger.Complete], as [Ledger.Relay] uses them.
func (l *Ledger) ReserveRelayed(ctx context.Context, e Effect) (Reservation, Status, error) {
	r, status, err := l.reserve(ctx, e, true)
	r.handOver = func() bool { return false }
	return r, status, err
}

// SucceedSQL is the statement that records a success in a relay.
const SucceedSQL = succeedSQL
