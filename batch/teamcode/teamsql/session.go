package teamsql

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"
	"weak"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/schema"
)

// Session is how a connection of Reprise differs from one that its role gets in psql. All of a team's SQL runs in a
// transaction that has begun with [Session.Isolation], and after [Session.EnterSQL].
type Session struct {
	Isolation pgx.TxIsoLevel

	role map[string]string // the settings in psql
	own  map[string]string // the same settings on a connection of Reprise
	// ownSchema is the schema of Reprise's tables, quoted for SQL.
	ownSchema string
	// hiddenNames has the tables and types of that schema whose names lead elsewhere under the role's search_path.
	hiddenNames []string

	enterSQL, leaveSQL string
	parameterTypes     sync.Map // a [parameterType] for each OID
	describedQueries   sync.Map // the types of the parameters, for each query
	readAt             time.Time
}

// sessionLifetime is how soon a process that keeps running follows a change of the role's settings.
const sessionLifetime = time.Minute

// cachedSession is the session of one pool.
type cachedSession struct {
	mu      sync.Mutex
	session *Session
}

// sessions has a [cachedSession] for each pool. It keeps no pool alive.
var sessions sync.Map

// SessionOf returns the session for a pool. Call it before taking a connection, because it may need one.
func SessionOf(ctx context.Context, pool *pgxpool.Pool) (*Session, error) {
	key := weak.Make(pool)
	stored, isKnown := sessions.LoadOrStore(key, new(cachedSession))
	if !isKnown {
		runtime.AddCleanup(pool, sessions.Delete, any(key))
	}
	cached := stored.(*cachedSession)
	cached.mu.Lock()
	defer cached.mu.Unlock()
	if cached.session != nil && time.Since(cached.session.readAt) < sessionLifetime {
		return cached.session, nil
	}
	session, err := readSession(ctx, pool)
	if err != nil {
		return nil, err
	}
	cached.session = session
	return session, nil
}

// ownSideSQL is three statements of one transaction. They read Reprise's settings, switch to the role's path, and list
// the names that this path hides. The arguments of the format are the names of the settings, and that path.
const ownSideSQL = `
	select json_object_agg(name, current_setting(name)),
		set_config('reprise.schema', coalesce(
			(select relnamespace::regnamespace::text from pg_class where oid = to_regclass('efeito_aplicado')),
			quote_ident(current_schema()), ''), true)
	from unnest(array[%s]) name;
	select set_config('search_path', %s, true);
	select typname from pg_type
	where typnamespace = to_regnamespace(nullif(current_setting('reprise.schema'), '')) and not pg_type_is_visible(oid)`

func readSession(ctx context.Context, pool *pgxpool.Pool) (*Session, error) {
	role, err := schema.ApplicationSettings(ctx, pool)
	if err != nil {
		return nil, err
	}
	// Rows that a policy hides must be an error. A direct connection of [schema.Open] has that setting from its start,
	// but a pooler does not pass it on. A program that opens its own pool keeps its own choice.
	if schema.BehindPooler(pool) {
		role["row_security"] = "off"
	}
	s := &Session{Isolation: pgx.TxIsoLevel(role["default_transaction_isolation"]), role: role, readAt: time.Now()}
	if err := s.readOwnSide(ctx, pool); err != nil {
		return nil, fmt.Errorf("read the settings of the connection: %w", err)
	}
	s.enterSQL = s.switchSQL(s.role)
	s.leaveSQL = s.switchSQL(s.own)
	return s, nil
}

func (s *Session) readOwnSide(ctx context.Context, pool *pgxpool.Pool) error {
	// The team's code may also change the role, under which Reprise's own SQL would lack its rights.
	names := []string{literal("role")}
	for name := range s.role {
		names = append(names, literal(name))
	}
	sql := fmt.Sprintf(ownSideSQL, strings.Join(names, ", "), literal(s.role["search_path"]))
	return pool.AcquireFunc(ctx, func(conn *pgxpool.Conn) error {
		results, err := conn.Conn().PgConn().Exec(ctx, sql).ReadAll()
		if err != nil {
			return err
		}
		s.ownSchema = string(results[0].Rows[0][1])
		for _, row := range results[2].Rows {
			s.hiddenNames = append(s.hiddenNames, string(row[0]))
		}
		return json.Unmarshal(results[0].Rows[0][0], &s.own)
	})
}

// switchSQL returns a statement that sets values until the end of the transaction. It includes the settings in which
// role and connection agree, because the team's code may have changed any of them.
func (s *Session) switchSQL(values map[string]string) string {
	var calls []string
	for _, name := range slices.Sorted(maps.Keys(values)) {
		calls = append(calls, fmt.Sprintf("pg_catalog.set_config(%s, %s, true)", literal(name), literal(values[name])))
	}
	return "select " + strings.Join(calls, ", ")
}

// literal quotes a text in the form that does not depend on standard_conforming_strings.
func literal(text string) string {
	return "e'" + strings.NewReplacer(`\`, `\\`, `'`, `''`).Replace(text) + "'"
}

// EnterSQL returns the statement that gives the rest of a transaction the role's settings.
func (s *Session) EnterSQL() string { return s.enterSQL }

// LeaveSQL returns the statement that takes that back, for a transaction that goes on with Reprise's own SQL.
func (s *Session) LeaveSQL() string { return s.leaveSQL }

// IsStrict reports whether a transaction sees only what was committed before its first query.
func (s *Session) IsStrict() bool {
	return s.Isolation == pgx.RepeatableRead || s.Isolation == pgx.Serializable
}

// OwnTable returns a name that leads to one of Reprise's tables under the role's search_path.
func (s *Session) OwnTable(name string) string {
	if slices.Contains(s.hiddenNames, name) {
		return s.ownSchema + "." + name
	}
	return name
}
