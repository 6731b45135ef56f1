package schema

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/schema/bilingual"
)

// UsualOwnSchema is the usual value of [Options.OwnSchema].
const UsualOwnSchema = "reprise"

// A connection's search_path has only the schema of the tables, so that no table of the application is ever taken for
// one of them. With [Options.OwnSchema], these two settings let a transaction switch to the application's names and back.
const (
	ownSetting         = `nullif(current_setting('reprise.own_schema', true), '')`
	applicationSetting = `nullif(current_setting('reprise.application_path', true), '')`
)

// Statements that bracket a user's SQL in a transaction. They change nothing without [Options.OwnSchema].
const (
	// ApplicationNamesSQL gives plain names the meaning that they have for the application, in its triggers too. Those
	// that it lacks still lead to the tables of Reprise.
	ApplicationNamesSQL = `
		select set_config('search_path', coalesce(` + applicationSetting + `, current_setting('search_path')), true)`
)

// isInOwnSchemaSQL is the condition that the search_path leads to no ledger, while the usual schema has one. A repair
// file installs it there, and writes no configuration that could say so.
const isInOwnSchemaSQL = `to_regclass('efeito_aplicado') is null and exists (
    select from pg_class c join pg_namespace n on n.oid = c.relnamespace
    where n.nspname = '` + UsualOwnSchema + `' and c.relname = '` + versionTable + `')`

// rememberPathSQL notes the search_path of the URL or the role, before it is replaced. The usual schema goes last,
// because "$user" would put it first for a role of the same name. Any other may hold tables of the application too, and
// keeps its place.
const rememberPathSQL = `
select set_config('reprise.own_schema', $1::text, false), set_config('reprise.application_path', (
    select string_agg(quote_ident(name), ', ' order by place)
    from unnest(array_remove(current_schemas(false)::text[], '` + UsualOwnSchema + `') || $1::text)
        with ordinality as path(name, place)), false)`

// errOwnBehindPooler replaces the usual remedy, which would change the search_path of the application's own role.
func errOwnBehindPooler(name string) error {
	return bilingual.Errorf(
		"%w: behind a pooler only the role's search_path can lead to schema %s: connect to the server itself, or create "+
			"that schema, and give Reprise a role of its own whose search_path has it before the application's schemas",
		"%w: atrás de um pooler só o search_path do usuário pode levar ao schema %s: conecte ao próprio servidor, ou crie "+
			"esse schema, e dê ao Reprise um usuário só dele, cujo search_path o tenha antes dos schemas da aplicação",
		ErrSession, name)
}

// createOwnSchema looks for the schema first, because "create schema if not exists" always needs the permission to
// create one.
func createOwnSchema(ctx context.Context, pool *pgxpool.Pool) error {
	var name string
	var missing bool
	err := pool.QueryRow(ctx, `select coalesce(`+ownSetting+`, ''), current_schema() is null`).Scan(&name, &missing)
	if err != nil {
		return fmt.Errorf("find the schema: %w", err)
	}
	if name == "" || !missing {
		return nil
	}
	create := "create schema " + pgx.Identifier{name}.Sanitize()
	if _, err := pool.Exec(ctx, create); err != nil {
		return bilingual.Errorf("%w: have the database's owner run: %s authorization %s",
			"%w: peça ao dono do banco que execute: %s authorization %s",
			err, create, pgx.Identifier{pool.Config().ConnConfig.User}.Sanitize())
	}
	return nil
}

// installedSQL prefers a migrated ledger to the tables of a live consumer.
const installedSQL = `
select coalesce((
    select n.nspname from pg_class c join pg_namespace n on n.oid = c.relnamespace
    where c.relname in ('` + versionTable + `', ` + consumersTables + `) and ` + isLasting + `
    order by c.relname <> '` + versionTable + `', c.relname <> 'efeito_aplicado', n.nspname <> current_schema(), 1
    limit 1), '')`

// Installed returns the schema that has the tables of Reprise or of a live consumer, wherever the search_path leads; ""
// if there is none.
func Installed(ctx context.Context, pool *pgxpool.Pool) (name string, err error) {
	if err := pool.QueryRow(ctx, installedSQL).Scan(&name); err != nil {
		return "", fmt.Errorf("look for a ledger: %w", err)
	}
	return name, nil
}
