package store

import (
	"sync/atomic"
	"time"
)

// ShiftClock makes the host's clock show another time than the database's. It counts how often it is read.
func (s *Store) ShiftClock(by time.Duration) *atomic.Int64 {
	asked := new(atomic.Int64)
	s.env.Jobs.Clock.Host = func() time.Time { asked.Add(1); return time.Now().Add(by) }
	return asked
}
