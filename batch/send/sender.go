package send

import (
	"context"
	"encoding/json"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
)

// Provider is the part of an external provider's client that a [Sender] uses.
type Provider interface {
	// Acquire waits until a call is allowed by concurrency, rate, sending hours and circuit breaker. It returns a
	// function that frees the place, or a [*replay.ClosedError] if no call is allowed now. Holders share the places.
	Acquire(ctx context.Context, holder string) (release func(), err error)
	// Check returns an error with a message if no request can be made for an effect. It does not contact the provider.
	Check(ctx context.Context, e ledger.Effect) error
	// Call makes one attempt: at most one request on the wire. Its errors are classified as in package ledger.
	Call(ctx context.Context, kind string, a ledger.Attempt) (json.RawMessage, error)
	// LookUp asks the provider what it did with a key.
	LookUp(ctx context.Context, key string) (ledger.LookUpAnswer, error)
}

// Sender sends effects through the ledger.
type Sender struct {
	Pool      *pgxpool.Pool
	Reader    *query.Reader
	Ledger    *ledger.Ledger
	Handlers  replay.Handlers
	Rules     map[string]replay.Rule // of the live consumer and the sweep
	Providers map[string]Provider
	Chunk     int           // events per read, at most
	Grace     time.Duration // time limit for a call and its record
	Stopping  <-chan struct{}
	Log       *slog.Logger
	// MayTrust reports whether this process's code of a handler may act unasked. nil: all may.
	MayTrust func(ctx context.Context, handler string) (bool, error)

	manyDiffer atomic.Bool // many effects of the last simulated chunk were sent with another content
	pasts      keyPasts

	closed   sync.Map       // the last [closure] of each provider by its name, and of each [stoppedKind]
	scans    sync.Map       // the [scan] of each queue, by [scanKey]
	detached sync.WaitGroup // calls that outlive their chunk
}

// Wait waits for the calls to slow providers that are still in flight after their chunks.
func (s *Sender) Wait() { s.detached.Wait() }
