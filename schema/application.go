package schema

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
)

const defaultIsolation = "default_transaction_isolation"

// keptForApplication lists the overrides that hold for a team's SQL too, each with its reason. All others are taken
// back, so an override that is added later needs no further step.
var keptForApplication = map[string]string{
	"application_name": "it names the program in pg_stat_activity",
	"client_encoding":  "it is the encoding of the texts that this program sends",
	"row_security":     "hidden rows must be an error",
	"exit_on_error":    "the error of one effect must not end the session of the others",

	"default_transaction_deferrable": "it only makes a transaction wait that Reprise has made read-only",

	"statement_timeout":                   "it is a limit, which the configuration sets",
	"lock_timeout":                        "it is a limit, and a trigger could catch its error",
	"idle_in_transaction_session_timeout": "it is a limit",
	"idle_session_timeout":                "it is a limit",
	"tcp_keepalives_idle":                 "it concerns the network",
	"tcp_keepalives_interval":             "it concerns the network",
	"tcp_keepalives_count":                "it concerns the network",
	"jit":                                 "it changes no result",
	"plan_cache_mode":                     "it changes no result",
}

// restoredNames returns the settings that a team's SQL gets back. They are read off a configuration that was set up as
// in [Open].
func restoredNames() []string {
	blank := &pgx.ConnConfig{Config: pgconn.Config{RuntimeParams: map[string]string{}}}
	Options{}.apply(&pgxpool.Config{ConnConfig: blank}, nil)
	isKept := func(name string) bool { return keptForApplication[name] != "" }
	return slices.DeleteFunc(slices.Sorted(maps.Keys(blank.RuntimeParams)), isKept)
}

// ApplicationSettings returns the values that the pool's role gets in psql, for each setting that the pool's
// connections override and that changes what SQL means. SQL that was written for the application needs them, and so do
// its triggers and defaults.
//
// The search_path also leads to the schema of Reprise's tables. default_transaction_isolation has no effect inside a
// transaction, so give it to "begin". The overrides hide all these values, so this takes one more connection.
func ApplicationSettings(ctx context.Context, pool *pgxpool.Pool) (map[string]string, error) {
	var own ownPath
	err := pool.QueryRow(ctx, ownPathSQL).Scan(&own.setting, &own.schemas, &own.remembered)
	var plain plainSession
	if err == nil {
		plain, err = readPlainSession(ctx, pool)
	}
	if err != nil {
		return nil, fmt.Errorf("read the settings of the role: %w", err)
	}
	if own.isAddedTo(plain) {
		args := pgx.StrictNamedArgs{"own": namesAfter(0, regexp.MustCompile(tableCreation))}
		if err := pool.QueryRow(ctx, hasTeamTablesSQL, args).Scan(&own.hasTeamTables); err != nil {
			return nil, fmt.Errorf("read the settings of the role: %w", err)
		}
	}
	plain.Settings[searchPath] = own.forApplication(plain)
	// Behind a pooler, Reprise needs a role whose default is "read committed". That says nothing about what the
	// application relies on, so the default of the database counts there.
	if BehindPooler(pool) && plain.DatabaseIsolation != "" {
		plain.Settings[defaultIsolation] = plain.DatabaseIsolation
	}
	return plain.Settings, nil
}

// ownPath is the search_path of a connection of the pool.
type ownPath struct {
	setting string
	schemas []string
	// remembered is the application's path under [Options.OwnSchema], and otherwise empty.
	remembered string
	// hasTeamTables says that the schema of Reprise has other tables too. It is read only where it matters.
	hasTeamTables bool
}

const ownPathSQL = `
	select current_setting('search_path'), current_schemas(false)::text[], coalesce(` + applicationSetting + `, '')`

// tableCreation matches the statement with which a migration creates a table, and captures its name.
const tableCreation = `create (?:unlogged )?table (?:if not exists )?(?:ESQUEMA\.)?(\w+)`

const hasTeamTablesSQL = `
	select exists (select from pg_class
		where relnamespace = to_regnamespace(quote_ident(current_schema())) and relkind in ('r', 'p', 'v', 'm', 'f')
			and not relispartition and relname <> all(@own::text[]) and relname <> '` + versionTable + `')`

// wasCut reports whether Reprise may have cut the path down to its own schema.
func (own ownPath) wasCut() bool { return own.remembered == "" && len(own.schemas) == 1 }

// isAddedTo reports whether the role's path lacks the schema of Reprise.
func (own ownPath) isAddedTo(plain plainSession) bool {
	return own.wasCut() && len(plain.Schemas) > 0 && !slices.Contains(plain.Schemas, own.schemas[0])
}

func (own ownPath) forApplication(plain plainSession) string {
	rolePath := plain.Settings[searchPath]
	switch {
	case !own.wasCut() || len(plain.Schemas) == 0:
		return cmp.Or(own.remembered, own.setting)
	case !own.isAddedTo(plain):
		return rolePath
	case own.hasTeamTables: // Somebody has named the schema of the application, as for one tenant of several.
		return own.setting + ", " + rolePath
	default:
		return rolePath + ", " + own.setting
	}
}

// plainSession is what a connection without the overrides reports.
type plainSession struct {
	Settings          map[string]string
	Schemas           []string
	DatabaseIsolation string
}

// plainSessionSQL returns JSON, which reads the same under all settings. Its parameter is a JSON list of names.
const plainSessionSQL = `
	select json_build_object('Schemas', current_schemas(false), 'DatabaseIsolation', (` + databaseIsolationSQL + `),
		'Settings', (select json_object_agg(name, current_setting(name)) from json_array_elements_text($1::json) name))`

const databaseIsolationSQL = `
	select lower(split_part(entry, '=', 2)) from pg_db_role_setting, unnest(setconfig) entry
	where setrole = 0 and setdatabase = (select oid from pg_database where datname = current_database())
		and starts_with(entry, '` + defaultIsolation + `=')`

func readPlainSession(ctx context.Context, pool *pgxpool.Pool) (plain plainSession, err error) {
	names := restoredNames()
	config := pool.Config() // This is a copy.
	for _, name := range names {
		delete(config.ConnConfig.RuntimeParams, name)
	}
	// [Options.Schema] may have replaced the path of the URL.
	delete(config.ConnConfig.RuntimeParams, searchPath)
	if given, err := parse(config.ConnString()); err == nil && chosen(given.ConnConfig) {
		config.ConnConfig.RuntimeParams[searchPath] = given.ConnConfig.RuntimeParams[searchPath]
	}
	if config.BeforeConnect != nil {
		if err := config.BeforeConnect(ctx, config.ConnConfig); err != nil {
			return plain, err
		}
	}
	conn, err := pgconn.ConnectConfig(ctx, &config.ConnConfig.Config)
	if err != nil {
		return plain, err
	}
	defer conn.Close(ctx)
	list := must(json.Marshal(append(names, searchPath)))
	result := conn.ExecParams(ctx, plainSessionSQL, [][]byte{list}, nil, nil, nil).Read()
	if result.Err != nil {
		return plain, result.Err
	}
	err = json.Unmarshal(result.Rows[0][0], &plain)
	return plain, err
}
