package app

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/clock"
	"reprise.dev/reprise/batch/config"
	"reprise.dev/reprise/batch/engine"
	"reprise.dev/reprise/batch/engine/runner"
	"reprise.dev/reprise/batch/events/source"
	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/send"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/bilingual"
)

// App holds the resources that commands share. Each is opened on first use.
type App struct {
	ConfigPath   string
	DatabaseFlag string
	Schema       string // of the tables; "": from the search_path
	JSON         bool
	Verbose      bool
	Version      string
	sends        bool             // the command sends effects, so the database must have the configured environment
	Handlers     []replay.Handler // from a custom main
	Log          *slog.Logger
	Stdout       io.Writer
	Tell         func(error) // reports notes beside the result

	Config *config.Config
	Clock  clock.Clock // the database's time, once a runner has read it
	// IsAttended is the option of that name for the next engine.
	IsAttended bool
	Untrace    func() // sends the last spans; nil: tracing is off
	Database   Database
	Pool       *pgxpool.Pool
	queries    queryPool
	Effects    *ledger.Ledger
	Opened     *store.Store
	Callees    map[string]*provider.Provider // of the engine
	// checked is the configuration whose SQL the database has accepted. A repair opens an engine for each replay.
	checked *config.Config
	words   *text.Printer
	Misuse  error // a wrong use of a command group
	hasLeft bool  // see [App.Leave]
}

func (a *App) Settings() (*config.Config, error) {
	if a.Config == nil {
		c, err := a.Load(a.ConfigPath)
		if err != nil {
			return nil, exit.AsUsage(err)
		}
		a.Config = c
		for _, warning := range c.Warnings {
			a.Tell(warning)
		}
	}
	return a.Config, nil
}

// Load reads a configuration, and adds what this program has in Go.
func (a *App) Load(path string) (*config.Config, error) {
	if file.IsAt(path) {
		return a.loadRepairFile(path)
	}
	c, err := config.Load(path)
	if err != nil {
		return nil, err
	}
	for _, h := range a.Handlers {
		if err := c.Add(h); err != nil {
			return nil, err
		}
	}
	addTransports(&c)
	c.ConnectQueries(a.QueryPool)
	return &c, nil
}

// Zone returns the configured time zone for printed times.
func (a *App) Zone() *time.Location {
	c, err := a.Settings()
	if err != nil {
		return time.UTC
	}
	return c.Location()
}

// Printer returns the texts in the reader's language: from the configuration, else from the environment.
func (a *App) Printer() *text.Printer {
	if a.words == nil {
		language := text.FromEnvironment()
		if c, err := a.Settings(); err == nil && c.Language != "" {
			language = text.ParseLanguage(c.Language)
		}
		a.words = text.NewPrinter(language, a.Zone())
		a.words.Handlers = new(a.OwnHandlers())
		a.words = a.words.For("")
		a.words.IsVerbose = a.Verbose
	}
	return a.words
}

// Migrated connects to a database with this program's schema version.
func (a *App) Migrated(ctx context.Context) (*pgxpool.Pool, error) {
	c, err := a.Settings()
	if err != nil {
		return nil, err
	}
	pool, err := a.Open(ctx, schema.Options{MaxConns: c.PoolSize()})
	if err != nil {
		return nil, err
	}
	return pool, schema.Check(ctx, pool)
}

func (a *App) Store(ctx context.Context) (*store.Store, error) {
	if a.Opened != nil {
		return a.Opened, nil
	}
	pool, err := a.Migrated(ctx)
	if err != nil {
		return nil, err
	}
	a.Opened, err = a.NewStore(pool)
	return a.Opened, err
}

// BrakeStore returns a store for the commands that only stop work. It does not know this host's settings, because a
// handler whose code is elsewhere would have to be reached for them, and a brake must not wait for that.
func (a *App) BrakeStore(ctx context.Context) (*store.Store, error) {
	pool, err := a.Migrated(ctx)
	if err != nil {
		return nil, err
	}
	a.Opened, err = store.New(pool, a.storeOptions(a.Config))
	return a.Opened, err
}

func (a *App) NewStore(pool *pgxpool.Pool) (*store.Store, error) { return a.StoreOf(pool, a.Config) }

// StoreOf returns a store with the policies of a configuration.
func (a *App) StoreOf(pool *pgxpool.Pool, c *config.Config) (*store.Store, error) {
	o := a.storeOptions(c)
	o.Meanings, o.Codes = c.Meanings(), c.Codes
	return store.New(pool, o)
}

func (a *App) storeOptions(c *config.Config) store.Options {
	return store.Options{
		Handlers: c.Handlers(), Rules: c.Rules(),
		FourEyes: a.Config.Review.FourEyes, Origin: Origin(a.Version), CodeVersion: a.Version,
		Throttle: record.Throttle{RowsPerSecond: c.Run.RowsPerSecond, MaxReplicaLag: c.Run.MaxReplicaLag},
		// The caller holds a connection of the main pool, so in that pool all workers could wait for each other.
		CompareSources: source.Comparer(func(ctx context.Context) ([]*source.Source, error) {
			if len(c.Sources) == 0 {
				return nil, nil
			}
			pool, err := a.QueryPool(ctx)
			if err != nil {
				return nil, err
			}
			return c.OpenSources(pool, a.Log), nil
		}),
	}
}

func (a *App) Ledger(ctx context.Context) (*ledger.Ledger, error) {
	if a.Effects != nil {
		return a.Effects, nil
	}
	pool, err := a.Migrated(ctx)
	if err != nil {
		return nil, err
	}
	a.Effects = a.NewLedger(pool)
	return a.Effects, nil
}

func (a *App) NewLedger(pool *pgxpool.Pool) *ledger.Ledger {
	o := a.Config.LedgerOptions()
	o.Logger = a.Log
	return ledger.New(pool, o)
}

// Engine returns the engine; it needs the providers and their secrets.
func (a *App) Engine(ctx context.Context) (*engine.Engine, error) {
	if _, err := a.Settings(); err != nil {
		return nil, err
	}
	a.sends = true
	if a.Untrace == nil {
		stop, err := a.Config.Telemetry.Open(a.Version, a.Log)
		if err != nil {
			return nil, exit.AsUsage(err)
		}
		a.Untrace = stop
	}
	providers, err := a.OpenProviders(ctx, a.Config)
	if err != nil {
		return nil, exit.AsUsage(err)
	}
	for name, callee := range providers {
		callee.KeepTroublesOf(a.Callees[name])
	}
	a.Callees = providers
	console.OutliveReaders()
	store, err := a.Store(ctx)
	if err != nil {
		return nil, err
	}
	if a.Effects == nil { // The store has checked the schema.
		a.Effects = a.NewLedger(a.Pool)
	}
	if most, least := int(a.Pool.Config().MaxConns), a.Config.SmallestPool(); most < least {
		return nil, exit.AsUsage(bilingual.Errorf(
			"pool_max_conns = %d in the database URL: run.workers = %d need at least %d connections",
			"pool_max_conns = %d na URL do banco: run.workers = %d precisa de pelo menos %d conexões",
			most, a.Config.Run.Workers, least,
		))
	}
	if a.checked != a.Config {
		err := errors.Join(a.Config.CheckRecipients(ctx, a.Pool), a.Config.CheckStatements(ctx, a.Pool))
		if err != nil {
			return nil, exit.AsUsage(err)
		}
		a.checked = a.Config
	}
	run := a.Config.Run
	return engine.New(a.Pool, store, a.Effects, callable(providers), engine.Options{
		Slice: run.Slice, Chunk: run.Chunk, Workers: run.Workers, GapWait: run.GapWait, GiveUpAfter: run.GiveUpAfter,
		Handlers: a.Config.Handlers(), Experiment: config.OpenExperiment, Rules: a.Config.Rules(), Version: a.Version,
		Clock: &a.Clock, IsAttended: a.IsAttended,
	}, a.Log), nil
}

// callable converts the providers for the engine.
func callable(providers map[string]*provider.Provider) map[string]send.Provider {
	out := make(map[string]send.Provider, len(providers))
	for name, p := range providers {
		out[name] = p
	}
	return out
}

// Runner returns a runner with its engine.
func (a *App) Runner(ctx context.Context) (*runner.Runner, *engine.Engine, error) {
	engine, err := a.Engine(ctx)
	if err != nil {
		return nil, nil, err
	}
	misfit := make(chan error, 1)
	go func() { misfit <- a.Opened.CheckState(ctx) }() // Its round trips pass while the handlers' processes start.
	unstarted := a.Config.CheckHandlers(ctx)
	if err := <-misfit; err != nil {
		return nil, nil, err
	}
	if unstarted != nil {
		return nil, nil, StartError{unstarted}
	}
	return runner.New(a.Pool, a.Opened, engine, a.Log), engine, nil
}

func (a *App) Handler(name string) (replay.Handler, error) {
	c, err := a.Settings()
	if err != nil {
		return nil, err
	}
	handlers := c.Handlers()
	if name == "" {
		if name, err = handlers.For(nil); err != nil {
			return nil, exit.AsUsage(err)
		}
	}
	h, err := handlers.Get(name)
	if err != nil {
		return nil, exit.AsUsage(err)
	}
	return h, nil
}

func (a *App) Close() {
	if !a.hasLeft {
		a.closeConnections()
	}
}

func (a *App) closeConnections() {
	if a.Effects != nil {
		a.Effects.Close()
	}
	if a.Pool != nil {
		a.Pool.Close()
	}
	a.queries.close()
}

// CloseAll is [App.Close] for an app that ends before its process does, so it also ends its handlers and providers.
func (a *App) CloseAll() {
	for _, callee := range a.Callees {
		callee.Close()
	}
	if a.Config != nil {
		a.Config.Close()
	}
	a.Close()
}

// StartError is the error of handlers whose processes fail.
type StartError struct{ error }

func (e StartError) Unwrap() error { return e.error }

// Chain returns a ledger for reading the chain of decisions, which needs no permission for the job queue.
func (a *App) Chain(ctx context.Context) (*ledger.Ledger, error) {
	if a.Effects != nil {
		return a.Effects, nil
	}
	if _, err := a.Settings(); err != nil {
		return nil, err
	}
	pool, err := a.Open(ctx, schema.Options{MaxConns: 2})
	if err != nil {
		return nil, err
	}
	if err := schema.CheckTables(ctx, pool); err != nil {
		return nil, err
	}
	a.Effects = a.NewLedger(pool)
	return a.Effects, nil
}
