package write

import (
	"log/slog"
	"sync"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/rows/giveway"
	"reprise.dev/reprise/batch/rows/throttle"
)

// Target is a replay or a live consumer whose events lead to states.
type Target struct {
	Execution string
	Mode      record.Mode
	Scope     record.Scope
	Handler   replay.Handler
	// Table is nil if the handler has only effects.
	Table  *state.Table
	Events *projection.Reader
	Rules  map[string]record.Rule
	// Borders divide the stored results into shards.
	Borders Borders
	// Reached is the checkpoint of a live consumer. The fold of a late event includes the events up to there, which
	// have overtaken it.
	Reached int64
}

// Writer writes states.
type Writer struct {
	pool *pgxpool.Pool
	// chunk is the largest number of events in one read.
	chunk int
	log   *slog.Logger

	gate *throttle.Gate
	// sizers has a [giveway.Sizer] for each table, by name.
	sizers *sync.Map
}

// New returns a writer.
func New(pool *pgxpool.Pool, chunk int, log *slog.Logger) *Writer {
	return &Writer{pool: pool, chunk: chunk, log: log, gate: throttle.New(pool), sizers: new(sync.Map)}
}

// sizerOf returns the sizer of a table. All runs share it, so that a new one starts with a batch size that has proved
// right.
func (w *Writer) sizerOf(t *state.Table) *giveway.Sizer {
	stored, _ := w.sizers.LoadOrStore(t.Name, new(giveway.Sizer))
	sizer, _ := stored.(*giveway.Sizer)
	return sizer
}
