package ledger

import (
	"cmp"
	"crypto/rand"
	"log/slog"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/ledger/group"
)

// Defaults of [Options].
const (
	// the age at which a consumer without tokens takes over a reservation
	DefaultSweepAge         = 5 * time.Minute
	DefaultMargin           = 10 * time.Second
	DefaultStatementTimeout = 30 * time.Second
	DefaultFlushSize        = 512
	DefaultFlushers         = 1
)

// Options configure a [Ledger]. The zero value is fine. Hosts of one database may differ: a reservation stores its own
// timeouts, and every process respects them.
type Options struct {
	// SweepAge is the age at which a reservation of this ledger counts as abandoned.
	SweepAge time.Duration
	// Margin lies between the longest call's end and the sweep age, and between the last call's end and the end of a
	// provider's deduplication window. It covers delays that no deadline does: a process that is not scheduled, a clock
	// that drifts.
	Margin time.Duration
	// StatementTimeout bounds each database call.
	StatementTimeout time.Duration
	// Environment is the expected name of the database's environment; [Ledger.Check] compares it. "" expects a database
	// without a name.
	Environment string
	Logger      *slog.Logger
	// FlushSize is the most effects that share one statement.
	FlushSize int
	// Flushers is the number of concurrent statements, for reservations and for write-backs each. The shared
	// commits of [Ledger.Relay] run one at a time.
	Flushers int
}

func (o Options) withDefaults() Options {
	o.SweepAge = cmp.Or(o.SweepAge, DefaultSweepAge)
	o.Margin = cmp.Or(o.Margin, DefaultMargin)
	o.StatementTimeout = cmp.Or(o.StatementTimeout, DefaultStatementTimeout)
	o.FlushSize = cmp.Or(max(o.FlushSize, 0), DefaultFlushSize)
	o.Flushers = cmp.Or(max(o.Flushers, 0), DefaultFlushers)
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	return o
}

// Ledger is a process's access to the ledger of effects. It is safe for concurrent use.
type Ledger struct {
	Options // with the defaults filled in; do not change them while the ledger is in use

	pool         *pgxpool.Pool
	reservations *group.Collector[*reserving]
	records      *group.Collector[*recording]
	relays       *group.Collector[*leg]
	relayPacer   group.Pacer
	linger       time.Duration // successorWait, except in tests
	token        func() string
	place        place
	steady       steady

	mu       sync.Mutex
	closed   bool
	inFlight sync.WaitGroup // calls of Do
}

// New returns a ledger over a pool whose database is migrated ("reprise migrate"). It does not query the database yet:
// see [Ledger.Check].
func New(pool *pgxpool.Pool, o Options) *Ledger {
	l := &Ledger{pool: pool, Options: o.withDefaults(), token: tokens(), linger: successorWait}
	l.reservations = group.New(l.FlushSize, l.Flushers, l.reserveGroup)
	l.records = group.New(l.FlushSize, l.Flushers, l.recordGroup)
	l.relays = group.New(l.FlushSize, 1, l.relayGroup)
	return l
}

// Close waits for running calls and write-backs, and rejects new ones. The pool stays open.
func (l *Ledger) Close() {
	l.mu.Lock()
	l.closed = true
	l.mu.Unlock()
	l.inFlight.Wait()
	l.relays.Close()
	l.reservations.Close()
	l.records.Close()
}

func (l *Ledger) begin() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return ErrClosed
	}
	l.inFlight.Add(1)
	return nil
}

// tokens returns a generator of owner tokens that are unique across processes and attempts.
func tokens() func() string {
	prefix := rand.Text() + "-"
	var n atomic.Int64
	return func() string { return prefix + strconv.FormatInt(n.Add(1), 36) }
}

// microseconds converts a duration to the unit of the statements.
func microseconds(d time.Duration) int64 { return d.Microseconds() }
