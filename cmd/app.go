package cmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/clock"
	"reprise.dev/reprise/batch/config"
	"reprise.dev/reprise/batch/engine"
	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/runner"
	"reprise.dev/reprise/batch/send"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/cmd/help"
	"reprise.dev/reprise/cmd/internal/repairfile"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/text"
)

// app holds the resources that commands share. Each is opened on first use.
type app struct {
	configPath   string
	databaseFlag string
	schema       string // of the tables; "": from the search_path
	json         bool
	verbose      bool
	version      string
	sends        bool             // the command sends effects, so the database must have the configured environment
	handlers     []replay.Handler // from a custom main
	log          *slog.Logger
	stdout       io.Writer
	tell         func(error) // reports notes beside the result

	config   *config.Config
	clock    clock.Clock // the database's time, once a runner has read it
	untrace  func()      // sends the last spans; nil: tracing is off
	database database
	pool     *pgxpool.Pool
	queries  queryPool
	effects  *ledger.Ledger
	opened   *store.Store
	callees  map[string]*provider.Provider // of the engine
	words    *text.Printer
	misuse   error // a wrong use of a command group
}

func newRoot() *cobra.Command { return (&app{version: version()}).root() }

func (a *app) root() *cobra.Command {
	a.log = newLogger(stderr(), slog.LevelInfo)
	a.tell = func(what error) { fmt.Fprintln(stderr(), "reprise: "+a.printer().Lines(what)) }
	root := &cobra.Command{
		Use:           "reprise",
		Short:         "Replay archived events without repeating their effects on the outside world",
		Long:          "Reprise repairs what a bug did, without repeating what has already left. Without a command it opens the dashboard.",
		Example:       "  reprise demo\n  reprise repair --new coupon\n  reprise status",
		Version:       a.version,
		SilenceErrors: true, SilenceUsage: true,
		PersistentPreRun: func(c *cobra.Command, _ []string) {
			if c.Name() == cobra.ShellCompRequestCmd {
				a.translate(c.Root())
				help.Unquote(c.Root())
			}
			a.stdout = c.OutOrStdout()
			level := slog.LevelInfo
			if a.verbose {
				level = slog.LevelDebug
			}
			a.log = newLogger(stderr(), level)
			if c.Name() == "run" && c.Parent() == c.Root() || c.Name() == "live" { // these run unattended
				a.tell = func(what error) { a.log.Warn(what.Error()) }
			}
		},
		PersistentPostRun: func(*cobra.Command, []string) { a.close() },
	}
	root.SetErr(stderr())
	f := root.PersistentFlags()
	f.StringVar(&a.configPath, "config", "",
		"configuration `file` (default: $REPRISE_CONFIG, ~/.config/reprise/config.toml, /etc/reprise/reprise.toml), or a repair file")
	f.StringVar(&a.databaseFlag, "database", "",
		"`URL` of the database, without a password, which every user of this machine could see (default: $REPRISE_DATABASE_URL, the configuration's, the development server)")
	f.StringVar(&a.schema, "schema", "",
		"`schema` of the tables (default: the configuration's, else where the role's search_path leads)")
	f.BoolVar(&a.json, "json", false, "print data as JSON")
	f.BoolVarP(&a.verbose, "verbose", "v", false, "log more; also print counts of zero, and how the work was done")
	root.AddCommand(newUp(a), newDown(a), newMigrate(a), newDoctor(a), newConfig(a), newImport(a), newReplay(a),
		newRun(a), newSweep(a),
		newReview(a), newLive(a), newVerify(a), newTUI(a), newProvider(a), newSchedule(a), newHistory(a), newStatus(a),
		newReport(a), newEffects(a), newRoles(a), newFourEyes(a), newChain(a), newHandler(a), newRecover(a),
		newPurge(a), newLedger(a), newExplain(a), newSource(a), newDemo(a), newInit(a), newStop(a), newLift(a),
		newChange(a), newOverride(a), newRepairCommand(a))
	root.RunE = func(cmd *cobra.Command, args []string) error { return a.dashboard(cmd, "", false) }
	root.Args = cobra.NoArgs
	return root
}

func (a *app) settings() (*config.Config, error) {
	if a.config == nil {
		c, err := a.load(a.configPath)
		if err != nil {
			return nil, usageError{err}
		}
		a.config = c
		for _, warning := range c.Warnings {
			a.tell(warning)
		}
	}
	return a.config, nil
}

// load reads a configuration, and adds what this program has in Go.
func (a *app) load(path string) (*config.Config, error) {
	if repairfile.IsAt(path) {
		return a.loadRepairFile(path)
	}
	c, err := config.Load(path)
	if err != nil {
		return nil, err
	}
	for _, h := range a.handlers {
		if err := c.Add(h); err != nil {
			return nil, err
		}
	}
	addTransports(&c)
	c.ConnectQueries(a.queryPool)
	return &c, nil
}

// zone returns the configured time zone for printed times.
func (a *app) zone() *time.Location {
	c, err := a.settings()
	if err != nil {
		return time.UTC
	}
	return c.Location()
}

// printer returns the texts in the reader's language: from the configuration, else from the environment.
func (a *app) printer() *text.Printer {
	if a.words == nil {
		language := text.FromEnvironment()
		if c, err := a.settings(); err == nil && c.Language != "" {
			language = text.ParseLanguage(c.Language)
		}
		a.words = text.NewPrinter(language, a.zone())
	}
	return a.words
}

// migrated connects to a database with this program's schema version.
func (a *app) migrated(ctx context.Context) (*pgxpool.Pool, error) {
	c, err := a.settings()
	if err != nil {
		return nil, err
	}
	pool, err := a.open(ctx, schema.Options{MaxConns: c.PoolSize()})
	if err != nil {
		return nil, err
	}
	return pool, schema.Check(ctx, pool)
}

func (a *app) store(ctx context.Context) (*store.Store, error) {
	if a.opened != nil {
		return a.opened, nil
	}
	pool, err := a.migrated(ctx)
	if err != nil {
		return nil, err
	}
	a.opened, err = a.newStore(pool)
	return a.opened, err
}

// brakeStore returns a store for the commands that only stop work. It does not know this host's settings, because a
// handler whose code is elsewhere would have to be reached for them, and a brake must not wait for that.
func (a *app) brakeStore(ctx context.Context) (*store.Store, error) {
	pool, err := a.migrated(ctx)
	if err != nil {
		return nil, err
	}
	a.opened, err = store.New(pool, a.storeOptions(a.config))
	return a.opened, err
}

func (a *app) newStore(pool *pgxpool.Pool) (*store.Store, error) { return a.storeOf(pool, a.config) }

// storeOf returns a store with the policies of a configuration.
func (a *app) storeOf(pool *pgxpool.Pool, c *config.Config) (*store.Store, error) {
	o := a.storeOptions(c)
	o.Meanings, o.Codes = c.Meanings(), c.Codes
	return store.New(pool, o)
}

func (a *app) storeOptions(c *config.Config) store.Options {
	return store.Options{
		Handlers: c.Handlers(), Rules: c.Rules(),
		FourEyes: a.config.Review.FourEyes, Origin: origin(a.version), CodeVersion: a.version,
		Throttle: replay.Throttle{RowsPerSecond: c.Run.RowsPerSecond, MaxReplicaLag: c.Run.MaxReplicaLag},
	}
}

func (a *app) ledger(ctx context.Context) (*ledger.Ledger, error) {
	if a.effects != nil {
		return a.effects, nil
	}
	pool, err := a.migrated(ctx)
	if err != nil {
		return nil, err
	}
	a.effects = a.newLedger(pool)
	return a.effects, nil
}

func (a *app) newLedger(pool *pgxpool.Pool) *ledger.Ledger {
	o := a.config.LedgerOptions()
	o.Logger = a.log
	return ledger.New(pool, o)
}

// engine returns the engine; it needs the providers and their secrets.
func (a *app) engine(ctx context.Context) (*engine.Engine, error) {
	if _, err := a.settings(); err != nil {
		return nil, err
	}
	a.sends = true
	if a.untrace == nil {
		stop, err := a.config.Telemetry.Open(a.version, a.log)
		if err != nil {
			return nil, usageError{err}
		}
		a.untrace = stop
	}
	providers, err := a.openProviders(ctx, a.config)
	if err != nil {
		return nil, usageError{err}
	}
	a.callees = providers
	outliveReaders()
	store, err := a.store(ctx)
	if err != nil {
		return nil, err
	}
	if a.effects == nil { // The store has checked the schema.
		a.effects = a.newLedger(a.pool)
	}
	if most, least := int(a.pool.Config().MaxConns), a.config.SmallestPool(); most < least {
		return nil, usageError{bilingual.Errorf(
			"pool_max_conns = %d in the database URL: run.workers = %d need at least %d connections",
			"pool_max_conns = %d na URL do banco: run.workers = %d precisa de pelo menos %d conexões",
			most, a.config.Run.Workers, least,
		)}
	}
	if err := errors.Join(a.config.CheckRecipients(ctx, a.pool), a.config.CheckStatements(ctx, a.pool)); err != nil {
		return nil, usageError{err}
	}
	run := a.config.Run
	return engine.New(a.pool, store, a.effects, callable(providers), engine.Options{
		Slice: run.Slice, Chunk: run.Chunk, Workers: run.Workers, GapWait: run.GapWait, GiveUpAfter: run.GiveUpAfter,
		Handlers: a.config.Handlers(), Experiment: config.OpenExperiment, Rules: a.config.Rules(), Version: a.version,
		Clock: &a.clock,
	}, a.log), nil
}

// callable converts the providers for the engine.
func callable(providers map[string]*provider.Provider) map[string]send.Provider {
	out := make(map[string]send.Provider, len(providers))
	for name, p := range providers {
		out[name] = p
	}
	return out
}

// runner returns a runner with its engine.
func (a *app) runner(ctx context.Context) (*runner.Runner, *engine.Engine, error) {
	engine, err := a.engine(ctx)
	if err != nil {
		return nil, nil, err
	}
	misfit := make(chan error, 1)
	go func() { misfit <- a.opened.CheckState(ctx) }() // Its round trips pass while the handlers' processes start.
	unstarted := a.config.CheckHandlers(ctx)
	if err := <-misfit; err != nil {
		return nil, nil, err
	}
	if unstarted != nil {
		return nil, nil, startError{unstarted}
	}
	return runner.New(a.pool, a.opened, engine, a.log), engine, nil
}

func (a *app) handler(name string) (replay.Handler, error) {
	c, err := a.settings()
	if err != nil {
		return nil, err
	}
	handlers := c.Handlers()
	if name == "" {
		if name, err = handlers.For(nil); err != nil {
			return nil, usageError{err}
		}
	}
	h, err := handlers.Get(name)
	if err != nil {
		return nil, usageError{err}
	}
	return h, nil
}

func (a *app) close() {
	if a.effects != nil {
		a.effects.Close()
	}
	if a.pool != nil {
		a.pool.Close()
	}
	a.queries.close()
}
