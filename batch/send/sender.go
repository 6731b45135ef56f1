package send

import (
	"context"
	"encoding/json"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/group"
)

// Provider is the part of an external provider's client that a [Sender] uses.
type Provider interface {
	// Acquire waits until the concurrency limit, rate limit, sending hours and circuit breaker allow a call. The call
	// then counts towards the concurrency limit until release is called. If the provider is closed, Acquire returns a
	// [*record.ClosedError].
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
	Pool     *pgxpool.Pool
	Reader   *query.Reader
	Ledger   *ledger.Ledger
	Handlers record.Handlers
	// Rules has the rule of each kind, as configured on this host. The live consumer and the sweep use these rules. A
	// replay uses the rules that are stored with it instead.
	Rules     map[string]record.Rule
	Providers map[string]Provider
	// Chunk is the greatest number of events that are read at a time.
	Chunk int
	// Grace is the time limit for making a call and storing its answer.
	Grace    time.Duration
	Stopping <-chan struct{}
	Log      *slog.Logger
	// IsAttended says that a repair works the replays, and decides about the retries that they leave.
	IsAttended bool
	// Search may be nil.
	Search Search
	// MayTrust reports whether the version of a handler that this process runs is trusted. A sweep asks before it
	// computes a live consumer's effects with that version. If the function is nil, all code is trusted.
	MayTrust func(ctx context.Context, handler string) (bool, error)

	// readsContentsEagerly makes a simulation fetch the contents of sent effects together with their hashes, which
	// saves reading those rows twice. It is set if many effects of the previous chunk were sent with another value.
	readsContentsEagerly atomic.Bool
	keyHistories         keyHistoryCache

	destinationNotes destinationNotes

	openQuestions sync.Once
	questions     *group.Collector[*exchangeQuestion]

	// closures remembers why calls are not possible. It maps the name of a closed provider, or a [stoppedKind], to the
	// latest [providerClosure].
	closures sync.Map
	// blockerScans remembers how far each queue has been searched for effects whose blockers are gone.
	blockerScans sync.Map
	// canaryShares maps each [canaryShare] to a lane, or to [shareTaken].
	canaryShares sync.Map
	// tenantFinders has one for each kind.
	tenantFinders sync.Map
	// pacers has a pacer for each [pacedWork].
	pacers sync.Map
	// statements has the parsed statement of each provider that has sent a correction.
	statements      sync.Map
	backgroundCalls sync.WaitGroup
}

// Wait blocks until all background calls have ended. A call to a slow provider may continue in the background after the
// work on its chunk has ended.
func (s *Sender) Wait() { s.backgroundCalls.Wait() }

// entryQuery collects pairs of an event id and a kind, so that one statement can read the ledger's rows for all pairs.
type entryQuery struct{ eventIDs, kinds []string }

func (q *entryQuery) add(eventID string, kinds ...string) {
	for _, kind := range kinds {
		q.eventIDs = append(q.eventIDs, eventID)
		q.kinds = append(q.kinds, kind)
	}
}

func (q *entryQuery) isEmpty() bool { return len(q.eventIDs) == 0 }

func (s *Sender) readEntries(ctx context.Context, pairs entryQuery) ([]ledger.Entry, error) {
	return s.Ledger.Entries(ctx, pairs.eventIDs, pairs.kinds)
}

const forceIndexScansSQL = `
	select set_config('enable_seqscan', 'off', true), set_config('enable_bitmapscan', 'off', true)`

// collectByIndex reads rows with index scans only. The planner would otherwise scan a whole table that was empty when
// it was last analyzed, however much it has grown since.
func collectByIndex[T any](ctx context.Context, pool db.Beginner, sql string, args ...any) ([]T, error) {
	var rows []T
	err := db.InTx(ctx, pool, func(tx pgx.Tx) error {
		_, err := tx.Exec(ctx, forceIndexScansSQL)
		if err != nil {
			return err
		}
		rows, err = db.Collect(ctx, tx, pgx.RowToStructByNameLax[T], sql, args...)
		return err
	})
	return rows, err
}
