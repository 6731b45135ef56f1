package statement

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/teamcode/teamsql"
)

// Effects share a transaction for speed. In psql each would have its own, and code that keeps something until the end
// of its transaction can tell the difference. PostgreSQL shows neither pending notifications nor local settings, so the
// code is searched instead.
//
// The statement's names lead to functions, triggers, rules and defaults, whose texts have further names. Every word
// counts, also in a string or a comment. A word too many only costs speed.

// transactionWords are the words of code that needs a transaction of its own.
var transactionWords = []string{
	"notify", "pg_notify", // Equal notifications of one transaction are delivered once.
	"temp", "temporary", "pg_temp", // The next effect would find the rows of this one.
	"local", "set_config", "constraints", // The next effect would run under its settings.
	"txid_current", "pg_current_xact_id", // Several effects would count as one change.
	"execute", // It may run any of these, under names that it puts together.
}

// reachedCodeSQL returns the texts of the functions with some names, and of the triggers, rules, defaults and
// checks of such tables. A write also reaches partitions, and the tables that a foreign key changes. The checks and
// defaults of all domains count, because a value can get such a type in many ways.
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
		union select tgfoid from reached join pg_trigger on tgrelid = relation
		union select refobjid from reached, lateral (
			select tableoid, oid from pg_attrdef where adrelid = relation
			union all select tableoid, oid from pg_constraint where conrelid = relation and contype = 'c') part
			join pg_depend on classid = part.tableoid and objid = part.oid and refclassid = 'pg_proc'::regclass
		union select refobjid from (
			select tableoid, oid from pg_constraint where contypid <> 0
			union all select tableoid, oid from pg_type where typtype = 'd') part
			join pg_depend on classid = part.tableoid and objid = part.oid and refclassid = 'pg_proc'::regclass))
	union all
	select pg_get_ruledef(oid) from reached join pg_rewrite on ev_class = relation`

var (
	anyWord       = lazy.Regexp(`[\pL_][\pL\pN_$]*`)
	anyQuotedName = lazy.Regexp(`"([^"]+)"`)
)

// needsOwnTransaction reports whether some code has one of the [transactionWords], or changes a setting.
func needsOwnTransaction(code []string) bool {
	isTransactionWord := func(name string) bool { return slices.Contains(transactionWords, name) }
	hasWord := slices.ContainsFunc(possibleNames(strings.Join(code, "\n")), isTransactionWord)
	return hasWord || slices.ContainsFunc(code, hasSetCommand)
}

// suitsLargeGroups is false for code that catches errors, because more than 64 subtransactions slow every session of
// the server. It is also false where an effect's rows are known only as an average, in which too many would vanish.
func (s *Statement) suitsLargeGroups(code []string) bool {
	catchesErrors := slices.Contains(possibleNames(strings.Join(code, "\n")), "exception")
	return s.isCountedByTag() && !catchesErrors
}

func (s *Statement) isCountedByTag() bool {
	return s.tokens.At(0).Is("insert", "update", "delete", "merge")
}

// reachedCode returns the statement's own text, and those to which its names lead.
func (s *Statement) reachedCode(ctx context.Context, q db.Querier) (code []string, err error) {
	isSeen := map[string]bool{}
	for texts := []string{s.sql}; len(texts) > 0; {
		code = append(code, texts...)
		var names []string
		for _, name := range possibleNames(strings.Join(texts, "\n")) {
			if !isSeen[name] {
				isSeen[name] = true
				names = append(names, name)
			}
		}
		if len(names) == 0 {
			break
		}
		texts, err = db.Collect(ctx, q, pgx.RowTo[string], reachedCodeSQL, pgx.StrictNamedArgs{"names": names})
		if err != nil {
			return nil, fmt.Errorf("read the code that the statement reaches: %w", err)
		}
	}
	return code, nil
}

// hasSetCommand looks at the place of the word, because every update has it too.
func hasSetCommand(code string) bool {
	all := teamsql.Lex(code)
	for i, token := range all {
		beginsCommand := i == 0 || all.At(i-1).Is(";", "begin", "atomic", "then", "else", "loop")
		if beginsCommand && token.Is("set", "reset") {
			return true
		}
	}
	return false
}

// possibleNames takes the text of a function in any language, so it cannot use the lexer.
func possibleNames(code string) (names []string) {
	for _, word := range anyWord().FindAllString(code, -1) {
		names = append(names, word, strings.ToLower(word))
	}
	for _, quoted := range anyQuotedName().FindAllStringSubmatch(code, -1) {
		names = append(names, quoted[1])
	}
	return names
}
