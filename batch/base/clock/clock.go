// Package clock compares a host's clock with the database's, which alone decides what is due or too old.
package clock

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
)

// Tolerance is the difference that is reported.
const Tolerance = time.Second

type querier interface {
	QueryRow(ctx context.Context, sql string, args ...any) pgx.Row
}

// Clock gives the database's time, extrapolated from its last reading. The zero value gives the host's.
type Clock struct {
	// Host is the host's own clock; nil: time.Now.
	Host func() time.Time

	mu             sync.Mutex
	database, host time.Time // at the same moment
}

func (c *Clock) ownTime() time.Time {
	if c.Host != nil {
		return c.Host()
	}
	return time.Now()
}

// Read reads the database's clock, and returns how far the host's clock is ahead of it (negative: behind). Differences
// within the query's duration count as none.
func (c *Clock) Read(ctx context.Context, db querier) (ahead time.Duration, err error) {
	asked := c.ownTime()
	var now time.Time
	if err := db.QueryRow(ctx, `select clock_timestamp()`).Scan(&now); err != nil {
		return 0, fmt.Errorf("read the database's clock: %w", err)
	}
	answered := c.ownTime()
	c.mu.Lock()
	c.database, c.host = now, answered
	c.mu.Unlock()
	// Round(0) drops the monotonic readings, so that the clocks themselves are compared.
	switch asked, answered := asked.Round(0), answered.Round(0); {
	case now.Before(asked):
		ahead = asked.Sub(now)
	case now.After(answered):
		ahead = answered.Sub(now)
	}
	return ahead, nil
}

// Now returns the database's time. Setting the host's clock does not affect it, because the elapsed time is monotonic.
func (c *Clock) Now() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.database.IsZero() {
		return c.ownTime()
	}
	return c.database.Add(c.ownTime().Sub(c.host))
}

// NowOrNil makes a Clock usable as River's time source. It returns nil, so that statements use the database's clock
// directly.
func (c *Clock) NowOrNil() *time.Time { return nil }
