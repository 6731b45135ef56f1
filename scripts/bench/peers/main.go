// Command peers does the work of an apply with River or DBOS, for scripts/bench. It is a module of its own, so that
// Reprise does not depend on DBOS. After a kill it carries on when it is started again.
package main

import (
	"context"
	"flag"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
)

// schema holds the tables of either engine.
const schema = "peer"

// connections is the size of the pool. More would only compete for the server's processors.
const connections = 20

type peer struct {
	pool     *pgxpool.Pool
	client   *http.Client
	log      *slog.Logger
	provider string
	inFlight int
	rescue   time.Duration
	migrate  bool
}

func main() {
	p := &peer{log: slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelWarn}))}
	engine := flag.String("engine", "", "river, river-once (one attempt a job) or dbos")
	database := flag.String("database", "", "URL of the database with the archive")
	flag.StringVar(&p.provider, "provider", "", "URL that takes the notifications")
	flag.IntVar(&p.inFlight, "in-flight", 16, "calls in flight")
	flag.DurationVar(&p.rescue, "rescue", 0, "age at which River takes up the job of a killed process")
	flag.BoolVar(&p.migrate, "migrate", false, "only create the engine's tables")
	flag.Parse()
	if err := p.run(context.Background(), *engine, *database); err != nil {
		fmt.Fprintln(os.Stderr, "peers:", err)
		os.Exit(1)
	}
}

func (p *peer) run(ctx context.Context, engine, database string) error {
	config, err := pgxpool.ParseConfig(database)
	if err != nil {
		return err
	}
	config.MaxConns = connections
	if p.pool, err = pgxpool.NewWithConfig(ctx, config); err != nil {
		return err
	}
	p.client = &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: p.inFlight}, Timeout: callTimeout}
	switch engine {
	case "river":
		return p.river(ctx, 0)
	case "river-once":
		return p.river(ctx, 1)
	case "dbos":
		return p.dbos(ctx)
	}
	return fmt.Errorf("-engine %q: use river, river-once or dbos", engine)
}

// drain waits until a statement finds no more open work.
func (p *peer) drain(ctx context.Context, openSQL string) error {
	for ; ; time.Sleep(100 * time.Millisecond) {
		var open bool
		if err := p.pool.QueryRow(ctx, `select exists (`+openSQL+`)`).Scan(&open); err != nil || !open {
			return err
		}
	}
}
