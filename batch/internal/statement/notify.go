package statement

import (
	"context"
	"fmt"
	"regexp"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
)

// PostgreSQL delivers equal notifications of one transaction only once, and shows nobody which ones are pending. So the
// effects of a statement that may notify get a transaction each. The statement's names lead to functions, triggers and
// rules, whose texts have further names. Every word counts, also in a string, which a function may execute. A word too
// many only costs speed.

// reachedCodeSQL returns the texts of the functions with some names, and of the triggers and rules of such tables. A
// write also reaches partitions, and the tables that a foreign key changes.
const reachedCodeSQL = `
	with recursive reached(relation) as (
		select oid from pg_class
		where relname = any(@names::name[]) and relnamespace <> 'pg_catalog'::regnamespace
			and relnamespace <> 'information_schema'::regnamespace
		union
		select next.relation from reached, lateral (
			select inhrelid from pg_inherits where inhparent = reached.relation
			union all
			select conrelid from pg_constraint
			where confrelid = reached.relation and array[confdeltype, confupdtype]::text[] && '{c,n,d}') next(relation))
	select coalesce(pg_get_function_sqlbody(oid), prosrc) from pg_proc
	where pronamespace <> 'pg_catalog'::regnamespace and oid = any(array(
		select oid from pg_proc where proname = any(@names::name[])
		union select tgfoid from reached join pg_trigger on tgrelid = relation))
	union all
	select pg_get_ruledef(oid) from reached join pg_rewrite on ev_class = relation`

var (
	anyWord       = regexp.MustCompile(`[\pL_][\pL\pN_$]*`)
	anyQuotedName = regexp.MustCompile(`"([^"]+)"`)
)

// mayNotify reports whether the statement can reach a NOTIFY or a call of pg_notify.
func (s *Statement) mayNotify(ctx context.Context, q db.Querier) (bool, error) {
	isSeen := map[string]bool{}
	for texts := []string{s.sql}; len(texts) > 0; {
		var names []string
		for _, name := range possibleNames(strings.Join(texts, "\n")) {
			if !isSeen[name] {
				isSeen[name] = true
				names = append(names, name)
			}
		}
		if isSeen["notify"] || isSeen["pg_notify"] {
			return true, nil
		}
		if len(names) == 0 {
			break
		}
		var err error
		texts, err = db.Collect(ctx, q, pgx.RowTo[string], reachedCodeSQL, pgx.StrictNamedArgs{"names": names})
		if err != nil {
			return false, fmt.Errorf("look for notifications of the statement: %w", err)
		}
	}
	return false, nil
}

// possibleNames takes the text of a function in any language, so it cannot use the lexer.
func possibleNames(code string) (names []string) {
	for _, word := range anyWord.FindAllString(code, -1) {
		names = append(names, word, strings.ToLower(word))
	}
	for _, quoted := range anyQuotedName.FindAllStringSubmatch(code, -1) {
		names = append(names, quoted[1])
	}
	return names
}
