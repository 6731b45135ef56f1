package cmd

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
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/schema/devserver"
)

// database is the database of a command, with the setting that names it.
type database struct {
	url     string
	from    error                  // that setting, as an error
	current func() (string, error) // returns the current URL from that setting
}

// name describes the database and the setting that names it, without user and password.
func (d database) name() error {
	name, place, err := schema.Describe(d.url)
	if err != nil {
		return err
	}
	return bilingual.Errorf("%s at %s (%w)", "%s em %s (%w)", name, place, d.from)
}

// namedDatabase returns the database from a flag, the environment or the configuration. The URL is "" if none names
// one. It warns if two of them differ.
func (a *app) namedDatabase() (used database, err error) {
	c, err := a.settings()
	if err != nil {
		return used, err
	}
	fixed := func(url string) func() (string, error) { return func() (string, error) { return url, nil } }
	for _, d := range []database{
		{from: errors.New("--database"), current: fixed(a.databaseFlag)},
		{from: errors.New("REPRISE_DATABASE_URL"), current: fixed(os.Getenv("REPRISE_DATABASE_URL"))},
		{from: bilingual.New("configuration", "configuração"), current: c.Database.Read},
	} {
		d.url, err = d.current()
		switch {
		case used.url == "" && err != nil:
			return used, usageError{bilingual.Errorf("database: %w", "banco: %w", err)}
		case d.url == "" || err != nil:
		case used.url == "":
			used = d
		default:
			a.warnOfOther(used, d)
		}
	}
	if a.databaseFlag != "" && schema.HasPassword(a.databaseFlag) {
		a.tell(bilingual.New(
			"every user of this machine can read the password in --database (ps): "+
				`use database = "file:PATH" in the configuration, REPRISE_DATABASE_URL or PGPASSFILE`,
			"todo usuário desta máquina pode ler a senha em --database (ps): "+
				`use database = "file:CAMINHO" na configuração, REPRISE_DATABASE_URL ou PGPASSFILE`,
		))
	}
	return used, nil
}

func (a *app) warnOfOther(used, other database) {
	name, place, err := schema.Describe(used.url)
	otherName, otherPlace, otherErr := schema.Describe(other.url)
	if err == nil && otherErr == nil && (name != otherName || place != otherPlace) {
		a.tell(bilingual.Errorf("two databases are named: %w is used, %w is not",
			"dois bancos são indicados: %w é usado, %w não", used.name(), other.name()))
	}
}

// findDatabase returns the named database, else the development server.
func (a *app) findDatabase(ctx context.Context) (database, error) {
	if a.database.url != "" {
		return a.database, nil
	}
	d, err := a.namedDatabase()
	if err == nil && d.url == "" {
		d, err = a.developmentDatabase(ctx)
	}
	a.database = d
	return d, err
}

func (a *app) developmentDatabase(ctx context.Context) (database, error) {
	server, err := devserver.New(devserver.Options{})
	if err != nil {
		return database{}, err
	}
	if _, running := server.Running(ctx); !running {
		return database{}, usageError{bilingual.Errorf(
			"no database is configured and the development server is not running: "+
				"start it with \"reprise up\", or name a database with --database, REPRISE_DATABASE_URL or the configuration's database key",
			"nenhum banco está configurado e o servidor de desenvolvimento não está no ar: inicie-o com \"reprise up\", ou indique um banco com --database, REPRISE_DATABASE_URL ou a chave database da configuração",
		)}
	}
	a.tell(bilingual.Errorf("no database is configured; the development server in %s is used",
		"nenhum banco está configurado; vale o servidor de desenvolvimento em %s", server.Dir()))
	return database{
		url: server.URL(devDatabase), from: bilingual.New("development server", "servidor de desenvolvimento"),
	}, nil
}

// open connects to the database, migrated or not.
func (a *app) open(ctx context.Context, o schema.Options) (*pgxpool.Pool, error) {
	if a.pool != nil {
		return a.pool, nil
	}
	pool, err := a.connect(ctx, o)
	a.pool = pool
	return pool, err
}

// queryPool has the connections for the queries of handlers. A worker asks its handler while it holds a connection of
// the main pool, so in one pool all workers could wait for each other.
type queryPool struct {
	sync.Mutex
	pool *pgxpool.Pool
}

func (a *app) queryPool(ctx context.Context) (_ *pgxpool.Pool, err error) {
	a.queries.Lock()
	defer a.queries.Unlock()
	if a.queries.pool == nil {
		var c *config.Config
		if c, err = a.settings(); err == nil {
			a.queries.pool, err = a.connect(ctx, schema.Options{MaxConns: c.Run.Workers + 1})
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

// connect returns a new pool.
func (a *app) connect(ctx context.Context, o schema.Options) (*pgxpool.Pool, error) {
	d, err := a.findDatabase(ctx)
	if err != nil {
		return nil, err
	}
	o.ApplicationName, o.Schema, o.Current = "reprise", a.schema, d.current
	if a.config != nil && a.config.Schema != "" && (a.schema == "" || a.schema == a.config.Schema) {
		o.Schema, o.OwnSchema = "", a.config.Schema
	}
	if a.sends {
		o.Environment = &a.config.Environment
	}
	return schema.Open(ctx, d.url, o)
}

// tellReplica says so if a write was refused because the database is a replica. It must ask, because a primary with
// default_transaction_read_only gives the same error.
func (a *app) tellReplica(ctx context.Context, failure error) {
	said, refused := errors.AsType[*pgconn.PgError](failure)
	if !refused || said.Code != pgerrcode.ReadOnlySQLTransaction || a.pool == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	var replica bool
	if err := a.pool.QueryRow(ctx, `select pg_is_in_recovery()`).Scan(&replica); err == nil && replica {
		a.tell(bilingual.New("this is a replica, and the command needs the primary",
			"isto é uma réplica, e o comando precisa do servidor primário"))
	}
}
