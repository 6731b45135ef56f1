package engine

import (
	"cmp"
	"context"
	"encoding/json"
	"log/slog"
	"sync"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/clock"
	"reprise.dev/reprise/batch/internal/roundtrip"
	"reprise.dev/reprise/batch/process"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/send"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/batch/write"
	"reprise.dev/reprise/ledger"
)

// Engine plans replays, works slices, sweeps and follows the archive live.
type Engine struct {
	pool     *pgxpool.Pool
	store    *store.Store
	writer   *write.Writer // writes states
	handlers replay.Handlers
	sender   *send.Sender           // sends effects
	rules    map[string]replay.Rule // of the live consumer; a replay has its own
	opts     Options
	version  string
	log      *slog.Logger
	host     string        // identity of this process in the database
	stopping chan struct{} // closed when no new work may start
	stopOnce sync.Once
	watch    *watcher
	rests    sync.Map      // of partitions, by holder: see [Engine.Rest]
	grace    time.Duration // how long a slice may exceed its time: its calls in flight, and a margin
}

// Options configure an [Engine]. Zero values take the defaults of [Defaults].
type Options struct {
	Slice       time.Duration // how long a slice works before it yields
	Chunk       int           // events per chunk, at most
	Workers     int           // concurrent slices in this process
	GapWait     time.Duration // how long to wait for transactions that may still fill a gap
	GiveUpAfter time.Duration // how long a failing provider may delay a replay before it ends partial
	PollEvery   time.Duration // interval of polling without notifications

	Handlers replay.Handlers
	// Experiment returns the handler of a simulation that tests another configuration.
	Experiment func(configured replay.Handler, experiment json.RawMessage) (replay.Handler, error)
	Rules      map[string]replay.Rule // of the live consumer and the sweep; a replay keeps its own
	Version    string                 // of the program
	Clock      *clock.Clock           // the database's time; providers may share it
}

// Defaults returns the default options.
func Defaults() Options {
	return Options{
		Slice: 10 * time.Second, Chunk: 20_000, Workers: 4, GapWait: 30 * time.Second, GiveUpAfter: 5 * time.Minute,
		PollEvery: time.Second,
	}
}

func (o Options) withDefaults() Options {
	d := Defaults()
	o.Clock = cmp.Or(o.Clock, new(clock.Clock))
	o.Slice, o.Chunk, o.Workers = cmp.Or(o.Slice, d.Slice), cmp.Or(o.Chunk, d.Chunk), cmp.Or(o.Workers, d.Workers)
	o.GapWait, o.GiveUpAfter = cmp.Or(o.GapWait, d.GapWait), cmp.Or(o.GiveUpAfter, d.GiveUpAfter)
	o.PollEvery = cmp.Or(o.PollEvery, d.PollEvery)
	return o
}

// New returns an engine.
func New(pool *pgxpool.Pool, store *store.Store, l *ledger.Ledger, providers map[string]send.Provider, o Options,
	log *slog.Logger,
) *Engine {
	e := &Engine{
		pool: pool, store: store, handlers: o.Handlers, rules: o.Rules,
		opts: o.withDefaults(), version: o.Version, log: log,
		host: process.New(), stopping: make(chan struct{}),
	}
	e.watch, e.writer = newWatcher(), write.New(pool, e.opts.Chunk, log)
	longest := 10 * time.Second
	for _, rule := range o.Rules {
		longest = max(longest, rule.CallTimeout)
	}
	e.grace = longest + 10*time.Second
	e.sender = &send.Sender{
		Pool: pool, Reader: store.Reader, Ledger: l, Handlers: o.Handlers, Rules: o.Rules, Providers: providers,
		Chunk: e.opts.Chunk, Grace: e.grace, Stopping: e.stopping, Log: log, MayTrust: store.MayTrust,
	}
	return e
}

// handlerOf returns the handler of a replay.
func (e *Engine) handlerOf(r replay.Replay) (replay.Handler, error) {
	h, err := e.handlers.Get(r.Handler)
	if err != nil || r.Experiment == nil || r.Mode != replay.Simulate {
		return h, err
	}
	return e.opts.Experiment(h, r.Experiment)
}

// Sweep settles abandoned reservations (see [send.Sender.Sweep]), and sends what waited behind settled ones.
func (e *Engine) Sweep(ctx context.Context) (send.SweepReport, error) {
	report, err := e.sender.Sweep(ctx)
	var worksReplays bool
	if err == nil {
		err = roundtrip.Unprepared(e.pool).QueryRow(ctx, worksReplaysSQL).Scan(&worksReplays)
	}
	if worksReplays {
		report.Released, _, err = e.unblock(ctx, "", time.Now().Add(unblockFor))
	}
	return report, err
}

// WatchClock protects calls in flight if the database's clock was set forward; see [ledger.Ledger.WatchClock].
func (e *Engine) WatchClock(ctx context.Context) error { return e.sender.WatchClock(ctx) }

// Resend follows a reviewer's decision: it makes the one send that it allows, if any, and then sends the effects that
// waited for it. wait reports that some of this is not possible now.
func (e *Engine) Resend(ctx context.Context, key string) (wait bool, err error) {
	deadline := time.Now().Add(e.opts.Slice)
	if wait, err = e.sender.Resend(ctx, key); err == nil && !wait {
		_, wait, err = e.unblock(ctx, "", deadline)
	}
	return wait, err
}

// Wait waits for the calls to slow providers that have outlived their slices. Call it after the last slice.
func (e *Engine) Wait() { e.sender.Wait() }

// LookUp makes the due look-ups of uncertain effects.
func (e *Engine) LookUp(ctx context.Context) error { return e.sender.LookUp(ctx) }

// Stop makes all work end after the calls in flight, and does not wait for it. A stopped engine cannot be restarted.
func (e *Engine) Stop() { e.stopOnce.Do(func() { close(e.stopping) }) }

// Host identifies this process in the database: machine, process id, start.
func (e *Engine) Host() string { return e.host }

// Version returns the program's version.
func (e *Engine) Version() string { return e.version }

// Clock returns the database's time. A runner updates it.
func (e *Engine) Clock() *clock.Clock { return e.opts.Clock }

// Options returns the options with their defaults.
func (e *Engine) Options() Options { return e.opts }

// Grace is how long a slice may exceed its time: its calls in flight, and a margin.
func (e *Engine) Grace() time.Duration { return e.grace }
