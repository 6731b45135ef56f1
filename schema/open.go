package schema

import (
	"context"
	"encoding/json"
	"errors"
	"net"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgtype"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/schema/bilingual"
)

// Defaults of [Options].
const (
	DefaultStatementTimeout = 30 * time.Second
	DefaultConnectTimeout   = 5 * time.Second
)

// Options configure a pool. The zero value is fine.
type Options struct {
	// ApplicationName identifies the connection in pg_stat_activity. "" means "reprise".
	ApplicationName string
	// MaxConns limits the pool; a lower pool_max_conns in the URL takes precedence. 0 means that value, else pgx's
	// default.
	MaxConns int
	// StatementTimeout is the server's time limit for a statement, which also ends abandoned ones. 0 means
	// DefaultStatementTimeout, negative none. A statement_timeout in the URL takes precedence. For a longer limit use
	// "set local statement_timeout" in a transaction.
	StatementTimeout time.Duration
	// ConnectTimeout limits one attempt to connect. 0 means the URL's connect_timeout, else DefaultConnectTimeout.
	ConnectTimeout time.Duration
	// Schema holds the tables. "" means the first schema in the search_path of the URL or the role.
	Schema string
	// OwnSchema holds the tables too, unless Schema is set. It need not exist before [Migrate], and the search_path of
	// the URL or the role stays that of the application: see [ApplicationNamesSQL].
	OwnSchema string
	// Current returns the current URL. It is called before each new connection, so that a changed password needs no
	// restart. nil: the URL never changes.
	Current func() (string, error)
	// Environment is the expected name of the database's environment; "" is no name. nil: it is not checked, for
	// programs that send nothing.
	Environment *string
	// Lazy skips the first connection, for a program that waits for a database that is down.
	Lazy bool
}

// Open returns a pool with the settings that the whole program needs. It connects once to test the URL, unless Lazy is
// set. Its errors never contain a password.
func Open(ctx context.Context, url string, options Options) (*pgxpool.Pool, error) {
	config, err := parse(url)
	if err != nil {
		return nil, err
	}
	if bounded(url) && options.MaxConns > int(config.MaxConns) {
		options.MaxConns = int(config.MaxConns)
	}
	plans := new(stalePlans)
	options.apply(config, plans)
	config.BeforeConnect = options.renew(url)
	pool, err := pgxpool.NewWithConfig(ctx, config)
	if err != nil {
		return nil, bilingual.Errorf("set up the database pool: %w", "preparar as conexões com o banco: %w", err)
	}
	plans.pool.Store(pool)
	if options.Lazy {
		return pool, nil
	}
	first, err := pool.Acquire(ctx) // Its set-up runs statements, so a ping would prove nothing more.
	if err != nil {
		pool.Close()
		return nil, unreachable(err)
	}
	first.Release()
	return pool, nil
}

// renew updates user, password and certificates before each new connection, from the URL and from the files it names
// (passfile, sslkey). The database stays the same for the life of the pool.
func (o Options) renew(url string) func(context.Context, *pgx.ConnConfig) error {
	return func(_ context.Context, conn *pgx.ConnConfig) error {
		text := url
		if o.Current != nil {
			var err error
			if text, err = o.Current(); err != nil {
				return bilingual.Errorf("read the database URL again: %w", "ler de novo a URL do banco: %w", err)
			}
		}
		now, err := parse(text)
		if err != nil {
			return err
		}
		conn.User, conn.Password = now.ConnConfig.User, now.ConnConfig.Password
		if now.ConnConfig.Host == conn.Host {
			conn.TLSConfig, conn.Fallbacks = now.ConnConfig.TLSConfig, now.ConnConfig.Fallbacks
		}
		return nil
	}
}

// unreachable adds the remedy to an error of the first connection.
func unreachable(err error) error {
	var failed *pgconn.ConnectError
	if errors.As(err, &failed) {
		name, place := describe(failed.Config)
		err = bilingual.Errorf("connect to database %s at %s as %s: %w", "conectar ao banco %s em %s como %s: %w",
			name, place, failed.Config.User, reason(failed)).Because(err)
	}
	if refusesSettings(err) {
		return Explain(err)
	}
	return explain(err,
		"is it running, and does it answer at the host and port of the database URL?",
		"ele está no ar, e responde na máquina e na porta da URL do banco?")
}

// reason returns the cause of a failed connection, without the list of tried addresses.
func reason(failed *pgconn.ConnectError) error {
	var said *pgconn.PgError
	var system syscall.Errno
	var unknown *net.DNSError
	switch {
	case errors.As(failed, &said):
		return said
	case errors.As(failed, &system):
		return system
	case errors.As(failed, &unknown):
		return unknown
	case errors.Is(failed, context.DeadlineExceeded):
		return context.DeadlineExceeded
	}
	return failed.Unwrap()
}

func (o Options) apply(config *pgxpool.Config, plans *stalePlans) {
	conn := config.ConnConfig
	conn.DialFunc = dialer(conn).DialContext
	switch {
	case o.ConnectTimeout > 0:
		conn.ConnectTimeout = o.ConnectTimeout
	case conn.ConnectTimeout == 0:
		conn.ConnectTimeout = DefaultConnectTimeout
	}
	if o.MaxConns > 0 {
		config.MaxConns = int32(o.MaxConns)
	}
	pooled := behindPooler(conn)
	all := &sessions{pooled: pooled, schema: o.Schema, environment: o.Environment}
	if o.Schema == "" && o.OwnSchema != "" {
		all.schema, all.own, all.found = o.OwnSchema, true, true
	}
	config.AfterConnect = all.prepare

	parameter := func(name, value string) {
		if _, named := conn.RuntimeParams[name]; !named {
			conn.RuntimeParams[name] = value
		}
	}
	if o.ApplicationName == "" {
		o.ApplicationName = "reprise"
	}
	parameter("application_name", o.ApplicationName)
	askFor(conn, pooled)
	if o.Schema != "" && !pooled {
		setRuntime(conn, searchPath, pgx.Identifier{o.Schema}.Sanitize())
	}
	switch {
	case o.StatementTimeout > 0:
	case o.StatementTimeout == 0:
		o.StatementTimeout = DefaultStatementTimeout
	default:
		o.StatementTimeout = 0
	}
	if pooled {
		conn.Tracer = newPooledLimits(plans, conn.RuntimeParams, o.StatementTimeout)
		return // poolers refuse unknown parameters
	}
	conn.Tracer = plans
	resetMarked(config)
	for _, l := range limitsOf(o.StatementTimeout) {
		parameter(l.name, l.value)
	}
	// This cannot be a parameter, because the server's version is not known before it answers. The hook is the
	// connection's and not the pool's, so that a connection made from the pool's configuration has it too.
	conn.AfterConnect = func(ctx context.Context, opened *pgconn.PgConn) error {
		return execUnlessEmpty(ctx, opened, withoutTransactionTimeout(opened, conn.RuntimeParams, "session"))
	}
	// Overrides the role's setting: idle connections stay open.
	parameter("idle_session_timeout", "0")
	// A plan from when a table was small would scan the whole table for each key.
	parameter("plan_cache_mode", "force_custom_plan")
	// The server detects a lost client, and releases its locks.
	parameter("tcp_keepalives_idle", "15")
	parameter("tcp_keepalives_interval", "5")
	parameter("tcp_keepalives_count", "3")
}

// registerTypes makes all modes of pgx encode values alike: without prepared statements the type of a parameter follows
// from its Go type, and JSON would be sent as bytea. Instants are read as UTC.
func registerTypes(_ context.Context, conn *pgx.Conn) error {
	types := conn.TypeMap()
	registerArrays(types)
	types.RegisterDefaultPgType(json.RawMessage(nil), "jsonb")
	types.RegisterDefaultPgType([]json.RawMessage(nil), "_jsonb")
	instant := &pgtype.Type{
		Name:  "timestamptz",
		OID:   pgtype.TimestamptzOID,
		Codec: &pgtype.TimestamptzCodec{ScanLocation: time.UTC},
	}
	types.RegisterType(instant)
	types.RegisterType(&pgtype.Type{
		Name:  "_timestamptz",
		OID:   pgtype.TimestamptzArrayOID,
		Codec: &pgtype.ArrayCodec{ElementType: instant},
	})
	return nil
}
