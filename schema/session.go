package schema

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/schema/bilingual"
)

// ErrSession: the connection has a setting that changes what statements write, read or mean. The error around it names
// the setting and the remedy.
var ErrSession = bilingual.Errorf(
	"a connection has settings that this program cannot work with",
	"uma conexão tem definições com que este programa não trabalha",
)

// setting is a server setting that changes what statements write, read or mean.
type setting struct {
	name, value string
	accepted    string // allowed values, as a regular expression
	tracked     bool   // poolers keep it for each client
}

// settings are set on each new connection, overriding the defaults of server, database and role. Poolers refuse
// settings that they do not keep for each client, so behind a pooler these are checked instead.
var settings = []setting{
	{name: "client_encoding", value: "UTF8", accepted: "UTF8", tracked: true},
	{name: "DateStyle", value: "ISO, MDY", accepted: "ISO, .*", tracked: true},
	{name: "standard_conforming_strings", value: "on", accepted: "on", tracked: true},
	{name: "IntervalStyle", value: "postgres", accepted: "postgres"},
	{name: "bytea_output", value: "hex", accepted: "hex"},
	{name: "extra_float_digits", value: "1", accepted: "[123]"},
	{name: "quote_all_identifiers", value: "off", accepted: "off"},
	{name: "array_nulls", value: "on", accepted: "on"},
	{name: "transform_null_equals", value: "off", accepted: "off"},
	{name: "xmloption", value: "content", accepted: "content"},
	{name: "exit_on_error", value: "off", accepted: "off"},
	{name: "default_transaction_isolation", value: "read committed", accepted: "read committed"},
	{name: "default_transaction_deferrable", value: "off", accepted: "off"},
}

// looked are settings that only a superuser may change, so they can only be checked.
var looked = []setting{
	{name: "session_replication_role", value: "origin", accepted: "origin"}, // otherwise triggers are off
}

// setRuntime sets a start-up parameter, whatever its spelling in the URL.
func setRuntime(conn *pgx.ConnConfig, name, value string) {
	for given := range conn.RuntimeParams {
		if strings.EqualFold(given, name) {
			delete(conn.RuntimeParams, given)
		}
	}
	conn.RuntimeParams[name] = value
}

func askFor(conn *pgx.ConnConfig, pooled bool) {
	setRuntime(conn, "TimeZone", "UTC")
	for _, s := range settings {
		if s.tracked || !pooled {
			setRuntime(conn, s.name, s.value)
		}
	}
	if !pooled {
		// Makes statements fail instead of silently hiding rows.
		setRuntime(conn, "row_security", "off")
	}
}

// differentSQL lists the settings with wrong values. $1: names; $2: allowed values; $3: values to set.
const differentSQL = `
select coalesce(string_agg(format('%s = %s: alter role %I set %s = %L', s.nome, current_setting(s.nome),
    session_user, s.nome, s.valor), '; '), '')
from unnest($1::text[], $2::text[], $3::text[]) as s(nome, aceito, valor)
where current_setting(s.nome) !~ ('^(' || s.aceito || ')$')`

func differentArgs() []any {
	var names, accepted, values []string
	for _, s := range append(looked, settings...) {
		names, accepted, values = append(names, s.name), append(accepted, s.accepted), append(values, s.value)
	}
	return []any{names, accepted, values}
}

// CheckSession checks a connection of a pool that [Open] did not create. It returns an [ErrSession].
func CheckSession(ctx context.Context, pool *pgxpool.Pool) error {
	var different string
	if err := pool.QueryRow(ctx, differentSQL, differentArgs()...).Scan(&different); err != nil {
		return fmt.Errorf("look at the connection's settings: %w", err)
	}
	if err := sessionError(different); err != nil {
		return err
	}
	return checkHidden(ctx, pool)
}

func sessionError(different string) error {
	if different == "" {
		return nil
	}
	return fmt.Errorf("%w: %s", error(ErrSession), different)
}

// sessions prepares the connections of a pool. All of them use one schema: the requested one, else the one in which the
// first connection finds the ledger, else the default for a new one.
type sessions struct {
	pooled      bool
	own         bool // the schema is [Options.OwnSchema]
	environment *string

	mu     sync.Mutex
	schema string
	found  bool
}

// schemaSQL determines the schema. $1: the requested one, or null. The name is null if there is none.
const schemaSQL = `
select n.nspname from pg_namespace n
where n.oid = case
    when $1::text is not null then to_regnamespace(quote_ident($1))
    else coalesce((select relnamespace from pg_class where oid = to_regclass('efeito_aplicado')), quote_ident(current_schema())::regnamespace) end`

// settleSQL runs on each new connection: it sets the search_path to $4, and synchronous commits. It also returns the
// result of [differentSQL]. The format takes the expression for the name of the environment.
const settleSQL = `
select (%s), (%s), set_config('search_path', quote_ident($4), false),
    set_config('synchronous_commit', case current_setting('synchronous_commit') when 'off' then 'on' else current_setting('synchronous_commit') end, false)`

func (s *sessions) prepare(ctx context.Context, conn *pgx.Conn) error {
	if err := registerTypes(ctx, conn); err != nil {
		return err
	}
	if s.pooled {
		return s.checkPooled(ctx, conn)
	}
	name, err := s.inUse(ctx, conn)
	if err != nil {
		return err
	}
	if s.own {
		if _, err := conn.Exec(ctx, rememberPathSQL, pgx.QueryExecModeExec, name); err != nil {
			return err
		}
	}
	var different string
	var environment *string
	settle := func(environmentSQL string) error {
		args := slices.Concat([]any{pgx.QueryExecModeExec}, differentArgs(), []any{name})
		return conn.QueryRow(ctx, fmt.Sprintf(settleSQL, differentSQL, environmentSQL), args...).
			Scan(&different, &environment, nil, nil)
	}
	if s.environment != nil {
		err = settle(`select coalesce((select nome from ` + pgx.Identifier{name, "ambiente"}.Sanitize() + `), '')`)
	}
	if s.environment == nil || isUnmigrated(err) {
		err = settle(`select null::text`)
	}
	if err != nil {
		return fmt.Errorf("set the connection up: %w", err)
	}
	if err := sessionError(different); err != nil || environment == nil {
		return err
	}
	return compareEnvironments(*environment, *s.environment)
}

// checkPooled only looks at a connection.
func (s *sessions) checkPooled(ctx context.Context, conn *pgx.Conn) error {
	var different string
	if err := conn.QueryRow(ctx, differentSQL, differentArgs()...).Scan(&different); err != nil {
		if errors.Is(err, context.DeadlineExceeded) {
			return explain(err,
				"the pooler gave no connection to the server: is its pool_size used up?",
				"o pooler não deu nenhuma conexão com o servidor: o pool_size dele se esgotou?")
		}
		return fmt.Errorf("look at the connection's settings: %w", err)
	}
	if err := sessionError(different); err != nil {
		return err
	}
	name, err := s.inUse(ctx, conn)
	if err != nil {
		return err
	}
	// A pooler would keep the setting on the server's connection, for other clients.
	var found *string
	if err := conn.QueryRow(ctx, schemaSQL, nil).Scan(&found); err != nil &&
		!errors.Is(err, pgx.ErrNoRows) {
		return fmt.Errorf("find the schema: %w", err)
	}
	if found == nil || *found != name {
		if s.own {
			return errOwnBehindPooler(name)
		}
		return bilingual.Errorf(
			"%w: search_path does not lead to schema %s: alter role … set search_path = %s",
			"%w: search_path não leva ao schema %s: alter role … set search_path = %s",
			ErrSession,
			name, pgx.Identifier{name}.Sanitize(),
		)
	}
	if err := checkHidden(ctx, conn); err != nil || s.environment == nil {
		return err
	}
	return checkEnvironment(ctx, conn, *s.environment)
}

// inUse returns the schema, determined by the first connection.
func (s *sessions) inUse(ctx context.Context, conn *pgx.Conn) (string, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.found {
		return s.schema, nil
	}
	var asked *string
	if s.schema != "" {
		asked = &s.schema
	}
	var name string
	var isInOwnSchema bool
	err := conn.QueryRow(ctx, `select nspname, `+isInOwnSchemaSQL+` from (`+schemaSQL+`) found`,
		append(withoutPreparing(conn), asked)...).Scan(&name, &isInOwnSchema)
	switch {
	case isInOwnSchema && asked == nil && !s.pooled:
		name = UsualOwnSchema
		s.own = true
	case errors.Is(err, pgx.ErrNoRows) && asked != nil:
		return "", bilingual.Errorf(
			"%w: there is no schema %s: create it, or name another one with --schema",
			"%w: não existe o schema %s: crie-o, ou indique outro com --schema",
			ErrSession,
			s.schema,
		)
	case errors.Is(err, pgx.ErrNoRows):
		return "", bilingual.Errorf(
			"%w: no schema of the search_path exists: name one with --schema",
			"%w: nenhum schema do search_path existe: indique um com --schema",
			ErrSession,
		)
	case err != nil:
		return "", fmt.Errorf("find the schema: %w", err)
	}
	s.schema, s.found = name, true
	return name, nil
}

// withoutPreparing returns the first arguments of a statement that runs once on a connection.
func withoutPreparing(conn *pgx.Conn) []any {
	if behindPooler(conn.Config()) {
		return nil
	}
	return []any{pgx.QueryExecModeExec}
}

// InUse returns the schema of the tables, existing or not.
func InUse(ctx context.Context, pool *pgxpool.Pool) (string, error) {
	var name string
	if err := pool.QueryRow(ctx, `select coalesce(`+ownSetting+`, (`+schemaSQL+`))`, nil).Scan(&name); err != nil {
		return "", fmt.Errorf("find the schema: %w", err)
	}
	return name, nil
}

// ErrEncoding: the database's encoding cannot hold every text.
var ErrEncoding = bilingual.Errorf("the database's encoding must be UTF8", "a codificação do banco precisa ser UTF8")

// CheckEncoding returns an [ErrEncoding] unless the database's encoding is UTF8.
func CheckEncoding(ctx context.Context, pool *pgxpool.Pool) error {
	var encoding, database string
	if err := pool.QueryRow(ctx, `select current_setting('server_encoding'), current_database()::text`).Scan(&encoding,
		&database); err != nil {
		return fmt.Errorf("read the database's encoding: %w", err)
	}
	if encoding == "UTF8" {
		return nil
	}
	return bilingual.Errorf(
		"%w, that of %q is %s: keys with other letters than ASCII would not be the same for everybody; "+
			"create a database with encoding 'UTF8' (template template0), and restore a pg_dump of this one there",
		"%w, a de %q é %s: chaves com letras fora do ASCII não seriam as mesmas para todos; crie um banco com encoding 'UTF8' (template template0), e restaure nele um pg_dump deste",
		ErrEncoding, database, encoding,
	)
}

// refusesSettings reports whether an error concerns a setting, so that a retry is useless.
func refusesSettings(err error) bool {
	var said *pgconn.PgError
	return errors.Is(err, ErrSession) || errors.Is(err, ErrEnvironment) || errors.As(err, &said)
}
