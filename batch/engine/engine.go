package engine

import (
	"cmp"
	"context"
	"encoding/json"
	"log/slog"
	"sync"
	"time"

	"reprise.dev/reprise/batch/exports/lookup"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/clock"
	"reprise.dev/reprise/batch/base/process"
	"reprise.dev/reprise/batch/base/roundtrip"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/rows/recheck"
	"reprise.dev/reprise/batch/rows/write"
	"reprise.dev/reprise/batch/send"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/ledger"
)

// Engine plans replays and executes their slices. It also runs sweeps and live consumers.
type Engine struct {
	pool     *pgxpool.Pool
	store    *store.Store
	writer   *write.Writer
	sender   *send.Sender
	opts     Options
	log      *slog.Logger
	host     string
	grace    time.Duration
	watcher  *replayWatcher
	stopping chan struct{} // The channel is closed when no new work may start.
	stopOnce sync.Once
	// nextRetryIn has, by partition name, the time until the partition's next effect is due. [Engine.Rest] reads it.
	nextRetryIn sync.Map

	// wideChunks has the size of the next chunk for each apply with a slow query.
	wideChunks sync.Map
	// endings has a place for each replay whose end is being written.
	endings chan struct{}
}

// Options configure an [Engine]. Zero values take the defaults of [Defaults].
type Options struct {
	// Slice is how long a slice works before it lets other jobs run.
	Slice time.Duration
	// Chunk is the greatest number of events in a chunk.
	Chunk int
	// Workers is the number of concurrent slices in this process.
	Workers int
	// GapWait is how long the engine waits for transactions that may still fill a gap in the archive.
	GapWait time.Duration
	// GiveUpAfter is how long a failing provider may delay a replay before the replay ends as partial.
	GiveUpAfter time.Duration
	// IsAttended is [send.Sender.IsAttended].
	IsAttended bool
	// PollEvery is the interval at which the engine looks for changes that it is not notified of.
	PollEvery time.Duration

	Handlers record.Handlers
	// Experiment returns the handler of a simulation that tests another configuration.
	Experiment func(configured replay.Handler, experiment json.RawMessage) (replay.Handler, error)
	// Rules has the rule of each kind, as configured on this host. The live consumer and the sweep use these rules. A
	// replay uses the rules that are stored with it instead.
	Rules map[string]record.Rule
	// Version is the version of the program.
	Version string
	// Clock tells the database's time. Providers may share it.
	Clock *clock.Clock
}

// Defaults returns the default options.
func Defaults() Options {
	return Options{
		Slice: 10 * time.Second, Chunk: 20_000, Workers: 4, GapWait: 30 * time.Second, GiveUpAfter: 5 * time.Minute,
		PollEvery: time.Second,
	}
}

func (o Options) withDefaults() Options {
	defaults := Defaults()
	o.Clock = cmp.Or(o.Clock, new(clock.Clock))
	o.Slice = cmp.Or(o.Slice, defaults.Slice)
	o.Chunk = cmp.Or(o.Chunk, defaults.Chunk)
	o.Workers = cmp.Or(o.Workers, defaults.Workers)
	o.GapWait = cmp.Or(o.GapWait, defaults.GapWait)
	o.GiveUpAfter = cmp.Or(o.GiveUpAfter, defaults.GiveUpAfter)
	o.PollEvery = cmp.Or(o.PollEvery, defaults.PollEvery)
	return o
}

// New returns an engine.
func New(pool *pgxpool.Pool, store *store.Store, l *ledger.Ledger, providers map[string]send.Provider, o Options,
	log *slog.Logger,
) *Engine {
	o = o.withDefaults()
	longestCall := 10 * time.Second
	for _, rule := range o.Rules {
		longestCall = max(longestCall, rule.CallTimeout)
		if searched, isReal := providers[rule.Provider].(interface{ HasSearch() bool }); isReal &&
			searched.HasSearch() {
			longestCall = max(longestCall, 2*rule.CallTimeout) // Its look-up follows a call that has had no answer.
		}
	}
	var longestRecheck time.Duration
	for _, handler := range o.Handlers {
		longestRecheck = max(longestRecheck, recheck.Longest(handler))
	}
	e := &Engine{
		pool: pool, store: store, writer: write.New(pool, o.Chunk, log), opts: o, log: log, host: process.New(),
		grace:   longestCall + longestRecheck + 10*time.Second,
		watcher: newReplayWatcher(), stopping: make(chan struct{}), endings: make(chan struct{}, endingsAtOnce),
	}
	e.sender = &send.Sender{
		Pool: pool, Reader: store.Reader, Ledger: l, Handlers: o.Handlers, Rules: o.Rules, Providers: providers,
		Chunk: o.Chunk, Grace: e.grace, Stopping: e.stopping, Log: log, MayTrust: store.MayTrust,
		Search: lookup.Asker{Pool: pool, Ledger: l}.Ask, IsAttended: o.IsAttended,
	}
	return e
}

func (e *Engine) handlerOf(r record.Replay) (replay.Handler, error) {
	handler, err := e.opts.Handlers.Get(r.Handler)
	if err != nil || r.Experiment == nil || r.Mode != record.Simulate {
		return handler, err
	}
	return e.opts.Experiment(handler, r.Experiment)
}

// mayWorkReplaysSQL is false for the database role of a live consumer, which sweeps but has no rights to replays.
const mayWorkReplaysSQL = `select has_any_column_privilege('reprocessamento', 'update')`

// Sweep first settles abandoned reservations, as [send.Sender.Sweep] describes. Then it turns to the effects that still
// wait in the queues of finished partitions, and sends each effect whose blockers have been settled.
func (e *Engine) Sweep(ctx context.Context) (send.SweepReport, error) {
	report, err := e.sender.Sweep(ctx)
	var mayWorkReplays bool
	if err == nil {
		err = roundtrip.Unprepared(e.pool).QueryRow(ctx, mayWorkReplaysSQL).Scan(&mayWorkReplays)
	}
	if mayWorkReplays {
		report.Released, _, err = e.sendUnblocked(ctx, allReplays, time.Now().Add(longestUnblocking))
	}
	return report, err
}

// WatchClock extends reservations if the database's clock has been set forward. Otherwise calls in flight would count
// as abandoned. See [ledger.Ledger.WatchClock].
func (e *Engine) WatchClock(ctx context.Context) error { return e.sender.WatchClock(ctx) }

// WatchRestore stops all sending if the database has lost what this process has sent. See [ledger.Ledger.WatchRestore].
func (e *Engine) WatchRestore(ctx context.Context) error { return e.sender.Ledger.WatchRestore(ctx) }

// Resend acts on a reviewer's decision about an effect. It sends the effect if the reviewer allowed that, and then
// sends the effects that waited for it. It returns true if some of this has to be tried again later.
func (e *Engine) Resend(ctx context.Context, key string) (wait bool, err error) {
	deadline := time.Now().Add(e.opts.Slice)
	wait, err = e.sender.Resend(ctx, key)
	if err == nil && !wait {
		_, wait, err = e.sendUnblocked(ctx, allReplays, deadline)
	}
	return wait, err
}

// Wait waits for the calls to slow providers that have outlived their slices. Call it after the last slice.
func (e *Engine) Wait() { e.sender.Wait() }

// LookUp makes the due look-ups of uncertain effects.
func (e *Engine) LookUp(ctx context.Context) error { return e.sender.LookUp(ctx) }

// Stop tells all work to end once the calls in flight have finished. It returns at once. A stopped engine cannot be
// restarted.
func (e *Engine) Stop() { e.stopOnce.Do(func() { close(e.stopping) }) }

// Host identifies this process in the database by its machine, its process id and its start time.
func (e *Engine) Host() string { return e.host }

// Version returns the program's version.
func (e *Engine) Version() string { return e.opts.Version }

// Clock returns the clock that tells the database's time. A runner keeps that clock up to date.
func (e *Engine) Clock() *clock.Clock { return e.opts.Clock }

// Options returns the options with their defaults.
func (e *Engine) Options() Options { return e.opts }

// Grace returns how long a slice may run past its deadline. That is the longest time that a call can take, plus a
// margin.
func (e *Engine) Grace() time.Duration { return e.grace }
