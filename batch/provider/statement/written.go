package statement

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/teamcode/teamsql"
)

// writtenTablesSQL adds the partitions of some tables, the tables that their foreign keys change, and those beneath a
// view.
const writtenTablesSQL = `
	with recursive reached(relation) as (
		select oid from pg_class where relname = any(@names::name[])
		union
		select next.relation from reached, lateral (
			select inhrelid from pg_inherits where inhparent = reached.relation
			union all
			select conrelid from pg_constraint
			where confrelid = reached.relation and array[confdeltype, confupdtype]::text[] && '{c,n,d}'
			union all
			select refobjid from pg_rewrite rule join pg_depend on classid = rule.tableoid and objid = rule.oid
			where ev_class = reached.relation and refclassid = 'pg_class'::regclass) next(relation))
	select distinct relname::text from reached join pg_class on oid = relation`

// WrittenTables returns the names of the tables that the statement may change, also through its functions and triggers.
// It goes by their texts, so it needs no right to write. mayWriteAny says that some code puts its SQL together.
func (s *Statement) WrittenTables(ctx context.Context, q db.Querier) (tables []string, mayWriteAny bool, err error) {
	code, err := s.reachedCode(ctx, q)
	if err != nil {
		return nil, false, err
	}
	var names []string
	for _, text := range code {
		all := teamsql.Lex(text)
		for at, token := range all {
			mayWriteAny = mayWriteAny || token.Is("execute")
			isDelete := token.Is("from") && all.At(at-1).Is("delete")
			isUpdate := token.Is("update") && !all.At(at-1).Is("for", "key")
			if isDelete || isUpdate || token.Is("into", "truncate") {
				names = append(names, bareTableAt(all, at+1))
			}
		}
	}
	tables, err = db.Collect(ctx, q, pgx.RowTo[string], writtenTablesSQL, pgx.StrictNamedArgs{"names": names})
	if err != nil {
		return nil, false, fmt.Errorf("read the tables that the statement writes: %w", err)
	}
	return tables, mayWriteAny, nil
}

// bareTableAt returns the name of a table without its schema.
func bareTableAt(all teamsql.Tokens, at int) string {
	for all.At(at).Is("only", "table") {
		at++
	}
	for all.At(at + 1).Is(".") {
		at += 2
	}
	return all.At(at).Name()
}

// assignedNames returns the names of a plain update up to its condition, and all words of the code that it reaches. No
// other column of its table can change. The result is nil for any other statement, which may write whole rows.
func (s *Statement) assignedNames(reached []string) []string {
	names := possibleNames(strings.Join(reached, "\n"))
	writesWholeRows := func(name string) bool {
		return slices.Contains([]string{"insert", "delete", "merge", "execute", "into"}, name) ||
			strings.HasSuffix(name, "populate_record")
	}
	if !s.tokens.At(0).Is("update") || slices.ContainsFunc(names, writesWholeRows) {
		return nil
	}
	depth := 0
	for _, token := range s.tokens {
		switch {
		case token.Is("("):
			depth++
		case token.Is(")"):
			depth--
		case depth == 0 && token.Is("where"):
			return names
		case token.Kind != teamsql.NamedParameter && token.Name() != "":
			names = append(names, token.Name())
		}
	}
	return names
}
