package write

import (
	"log/slog"
	"sync"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/internal/accepted"
	"reprise.dev/reprise/batch/internal/rows/giveway"
	"reprise.dev/reprise/batch/internal/rows/throttle"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/state"
)

// Target is a replay or a live consumer whose events lead to states.
type Target struct {
	Execution string
	Mode      replay.Mode
	Scope     replay.Scope
	Handler   replay.Handler
	Table     *state.Table // nil: the handler has effects only
	Events    *projection.Reader
	Rules     map[string]replay.Rule
	Borders   Borders // shards of the stored results
	Reached   int64   // checkpoint of a live consumer: the fold of a late event includes those that overtook it

	// Deprecated: Events selects the accepted changes. No other module could ever give this field a value.
	Accepted accepted.Changes
}

// Writer writes states.
type Writer struct {
	pool  *pgxpool.Pool
	chunk int // events per read, at most
	log   *slog.Logger

	gate   *throttle.Gate
	sizers *sync.Map // a [giveway.Sizer] for each table, by name
}

// New returns a writer.
func New(pool *pgxpool.Pool, chunk int, log *slog.Logger) *Writer {
	return &Writer{pool: pool, chunk: chunk, log: log, gate: throttle.New(pool), sizers: new(sync.Map)}
}

func (w *Writer) sizerOf(t *state.Table) *giveway.Sizer {
	stored, _ := w.sizers.LoadOrStore(t.Name, new(giveway.Sizer))
	sizer, _ := stored.(*giveway.Sizer)
	return sizer
}
