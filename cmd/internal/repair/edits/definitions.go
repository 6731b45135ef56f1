package edits

import (
	"context"
	"fmt"
	"maps"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/file"
)

// The text of the query may stay the same while a view or a function beneath it is replaced. So a plan stores a digest
// of each beside those of its statements' functions. Nothing tells which columns such a change concerns.

// definitionPrefix begins the names of the query's views and functions in [repair.Functions]. They cannot be mistaken
// for kinds of effect, because no kind has a space.
const definitionPrefix = "rows use "

// definitionsSQL returns a digest of each view and function that the query uses, directly or through another. It takes
// every word for the name of a view, and every word before a bracket for a call.
const definitionsSQL = `
	with recursive reached(name, code) as (
		select '' collate "C", @query::text collate "C"
		union
		select used.name, used.code
		from reached, regexp_matches(reached.code, '([[:alpha:]_][[:alnum:]_$]*)"?\s*(\(?)', 'g') word, lateral (
			select relnamespace::regnamespace || '.' || relname, pg_get_viewdef(oid), relnamespace, tableoid, oid from pg_class
			where relname in (word[1]::name, lower(word[1])::name) and relkind in ('v', 'm')
			union all
			select oid::regprocedure::text, coalesce(pg_get_function_sqlbody(oid), prosrc), pronamespace, tableoid, oid
			from pg_proc where proname in (word[1]::name, lower(word[1])::name) and word[2] = '(') used(name, code, schema, class, id)
		where used.schema not in ('pg_catalog'::regnamespace, 'information_schema'::regnamespace)
			and not exists (select from pg_depend where classid = used.class and objid = used.id and deptype = 'e'))
	select @prefix || name, encode(sha256(convert_to(code, 'UTF8')), 'hex') from reached where name <> ''`

// ReadFunctions returns what a file's statements call now, and what its query uses.
func ReadFunctions(ctx context.Context, pool *pgxpool.Pool, f *file.File) (repair.Functions, error) {
	called, err := repair.ReadFunctions(ctx, pool, f.Statements())
	if err != nil {
		return nil, err
	}
	used, err := db.Pairs[string, string](ctx, pool, definitionsSQL,
		pgx.StrictNamedArgs{"query": string(f.Rows), "prefix": definitionPrefix})
	if err != nil {
		return nil, fmt.Errorf("read the views and functions of the query: %w", err)
	}
	maps.Copy(used, called)
	return used, nil
}

// changedDefinitions returns the views and functions of the query that have been replaced since a version of the file
// ran.
func (h *History) changedDefinitions(version *fileVersion) (names []string) {
	for _, name := range (repair.Entry{Functions: version.Functions}).ChangedKinds(h.Functions) {
		if strings.HasPrefix(name, definitionPrefix) {
			names = append(names, name)
		}
	}
	return names
}
