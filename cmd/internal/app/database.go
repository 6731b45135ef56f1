package app

import (
	"context"
	"errors"
	"os"
	"sync"
	"time"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/config"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/schema/devserver"
)

// Database is the database of a command, with the setting that names it.
type Database struct {
	URL     string
	From    error                  // that setting, as an error
	current func() (string, error) // returns the current URL from that setting
}

// Name describes the database and the setting that names it, without user and password.
func (d Database) Name() error {
	name, place, err := schema.Describe(d.URL)
	if err != nil {
		return err
	}
	return bilingual.Errorf("%s at %s (%w)", "%s em %s (%w)", name, place, d.From)
}

// NamedDatabase returns the database from a flag, the environment or the configuration. The URL is "" if none names
// one. It warns if two of them differ.
func (a *App) NamedDatabase() (used Database, err error) {
	c, err := a.Settings()
	if err != nil {
		return used, err
	}
	fixed := func(url string) func() (string, error) { return func() (string, error) { return url, nil } }
	for _, d := range []Database{
		{From: errors.New("--database"), current: fixed(a.DatabaseFlag)},
		{From: errors.New("REPRISE_DATABASE_URL"), current: fixed(os.Getenv("REPRISE_DATABASE_URL"))},
		{From: bilingual.New("configuration", "configuração"), current: c.Database.Read},
	} {
		d.URL, err = d.current()
		switch {
		case used.URL == "" && err != nil:
			return used, exit.AsUsage(bilingual.Errorf("database: %w", "banco: %w", err))
		case d.URL == "" || err != nil:
		case used.URL == "":
			used = d
		default:
			a.warnOfOther(used, d)
		}
	}
	if a.DatabaseFlag != "" && schema.HasPassword(a.DatabaseFlag) {
		a.Tell(bilingual.New(
			"every user of this machine can read the password in --database (ps): "+
				`use database = "file:PATH" in the configuration, REPRISE_DATABASE_URL or PGPASSFILE`,
			"todo usuário desta máquina pode ler a senha em --database (ps): "+
				`use database = "file:CAMINHO" na configuração, REPRISE_DATABASE_URL ou PGPASSFILE`,
		))
	}
	return used, nil
}

func (a *App) warnOfOther(used, other Database) {
	name, place, err := schema.Describe(used.URL)
	otherName, otherPlace, otherErr := schema.Describe(other.URL)
	if err == nil && otherErr == nil && (name != otherName || place != otherPlace) {
		a.Tell(bilingual.Errorf("two databases are named: %w is used, %w is not",
			"dois bancos são indicados: %w é usado, %w não", used.Name(), other.Name()))
	}
}

// findDatabase returns the named database, else the development server.
func (a *App) findDatabase(ctx context.Context) (Database, error) {
	if a.Database.URL != "" {
		return a.Database, nil
	}
	d, err := a.NamedDatabase()
	if err == nil && d.URL == "" {
		d, err = a.developmentDatabase(ctx)
	}
	a.Database = d
	return d, err
}

func (a *App) developmentDatabase(ctx context.Context) (Database, error) {
	server, err := devserver.New(devserver.Options{})
	if err != nil {
		return Database{}, err
	}
	if _, running := server.Running(ctx); !running {
		return Database{}, exit.AsUsage(bilingual.Errorf(
			"no database is configured and the development server is not running: "+
				"start it with \"reprise up\", or name a database with --database, REPRISE_DATABASE_URL or the configuration's database key",
			"nenhum banco está configurado e o servidor de desenvolvimento não está no ar: inicie-o com \"reprise up\", ou indique um banco com --database, REPRISE_DATABASE_URL ou a chave database da configuração",
		))
	}
	a.Tell(bilingual.Errorf("no database is configured; the development server in %s is used",
		"nenhum banco está configurado; vale o servidor de desenvolvimento em %s", server.Dir()))
	return Database{
		URL: server.URL(DevDatabase), From: bilingual.New("development server", "servidor de desenvolvimento"),
	}, nil
}

// Open connects to the database, migrated or not.
func (a *App) Open(ctx context.Context, o schema.Options) (*pgxpool.Pool, error) {
	if a.Pool != nil {
		return a.Pool, nil
	}
	pool, err := a.Connect(ctx, o)
	a.Pool = pool
	return pool, err
}

// queryPool has the connections for the queries of handlers. A worker asks its handler while it holds a connection of
// the main pool, so in one pool all workers could wait for each other.
type queryPool struct {
	sync.Mutex
	pool *pgxpool.Pool
}

func (a *App) QueryPool(ctx context.Context) (_ *pgxpool.Pool, err error) {
	a.queries.Lock()
	defer a.queries.Unlock()
	if a.queries.pool == nil {
		var c *config.Config
		if c, err = a.Settings(); err == nil {
			a.queries.pool, err = a.Connect(ctx, schema.Options{MaxConns: c.Run.Workers + 1})
		}
	}
	return a.queries.pool, err
}

func (q *queryPool) close() {
	q.Lock()
	defer q.Unlock()
	if q.pool != nil {
		q.pool.Close()
	}
}

// Connect returns a new pool.
func (a *App) Connect(ctx context.Context, o schema.Options) (*pgxpool.Pool, error) {
	d, err := a.findDatabase(ctx)
	if err != nil {
		return nil, err
	}
	o.ApplicationName, o.Schema, o.Current = "reprise", a.Schema, d.current
	if a.Config != nil && a.Config.Schema != "" && (a.Schema == "" || a.Schema == a.Config.Schema) {
		o.Schema, o.OwnSchema = "", a.Config.Schema
	}
	if a.sends {
		o.Environment = &a.Config.Environment
	}
	return schema.Open(ctx, d.URL, o)
}

// TellReplica says so if a write was refused because the database is a replica. It must ask, because a primary with
// default_transaction_read_only gives the same error.
func (a *App) TellReplica(ctx context.Context, failure error) {
	said, refused := errors.AsType[*pgconn.PgError](failure)
	if !refused || said.Code != pgerrcode.ReadOnlySQLTransaction || a.Pool == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	var replica bool
	if err := a.Pool.QueryRow(ctx, `select pg_is_in_recovery()`).Scan(&replica); err == nil && replica {
		a.Tell(bilingual.New("this is a replica, and the command needs the primary",
			"isto é uma réplica, e o comando precisa do servidor primário"))
	}
}

const DevDatabase = "reprise"
