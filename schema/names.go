package schema

import (
	"context"
	"fmt"
	"io/fs"
	"regexp"
	"slices"

	"reprise.dev/reprise/schema/lazy"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/schema/bilingual"
)

// PostgreSQL refuses to create a table whose name is taken. But a migration would replace a team's function of the same
// name, and would take an index of another table for its own. So those names are checked before anything is changed.

// takenNamesSQL lists the functions and indexes that have names which the migrations are about to use.
const takenNamesSQL = `
	select coalesce(string_agg(name, ', ' order by name), '') from (
		select oid::regprocedure::text from pg_proc
		where pronamespace = to_regnamespace(quote_ident(@schema)) and proname = any(@functions::text[])
		union all
		select oid::regclass::text from pg_class
		where relnamespace = to_regnamespace(quote_ident(@schema)) and relname = any(@indexes::text[])
			and not exists (select from pg_index
				where indexrelid = pg_class.oid and indrelid = to_regclass('evento_arquivado'))) taken(name)`

var functionCreation = lazy.Regexp(`create (?:or replace )?function (?:ESQUEMA\.)?(\w+)`)

// checkNames refuses to migrate a schema in which somebody else has used a name of the migrations after version.
func checkNames(ctx context.Context, pool *pgxpool.Pool, schema string, version int64) error {
	var taken string
	err := pool.QueryRow(ctx, takenNamesSQL, pgx.StrictNamedArgs{
		"schema":    schema,
		"functions": namesAfter(version, functionCreation()),
		"indexes":   namesAfter(version, regexp.MustCompile(`create (?:unique )?index if not exists (\w+)`)),
	}).Scan(&taken)
	if err != nil {
		return fmt.Errorf("look for names that are taken: %w", err)
	}
	if taken == "" {
		return nil
	}
	return bilingual.Errorf(
		"schema %s has objects that Reprise did not create, under names that it needs: %s. Rename them, or give a "+
			`new installation a schema of its own, with schema = "reprise" in the configuration; nothing was changed`,
		"o schema %s tem objetos que o Reprise não criou, com nomes de que ele precisa: %s. Renomeie-os, ou dê a uma "+
			`instalação nova um schema só dela, com schema = "reprise" na configuração; nada foi alterado`,
		schema, taken)
}

// namesAfter returns the names that a pattern finds in the migrations after a version, and in none before.
func namesAfter(version int64, creation *regexp.Regexp) []string {
	known := []string{}
	added := []string{}
	for _, file := range must(fs.Glob(migrationFiles, "*.sql")) {
		isApplied := must(migrationVersion(file)) <= version
		for _, found := range creation.FindAllSubmatch(must(fs.ReadFile(migrationFiles, file)), -1) {
			name := string(found[1])
			if isApplied {
				known = append(known, name)
			} else if !slices.Contains(known, name) {
				added = append(added, name)
			}
		}
	}
	return added
}
