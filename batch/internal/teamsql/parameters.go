package teamsql

import (
	"context"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/tidwall/gjson"
)

// Parameters that come from the event; all others are members of the effect's content, or of an earlier effect.
const EventID, EventKey = "event_id", "event_key"

var (
	candidate = regexp.MustCompile(`@[A-Za-z_]\w*(\.\w+)*`)
	numbered  = regexp.MustCompile(`[\s=(,<>]\$\d`)
	firstWord = regexp.MustCompile(`(?s)^(?:\s|\(|--[^\n]*\n|/\*.*?\*/)*([A-Za-z]+)\b`)
)

// FirstWord returns the keyword with which SQL begins, in small letters.
func FirstWord(sql string) string {
	if found := firstWord.FindStringSubmatch(sql); found != nil {
		return strings.ToLower(found[1])
	}
	return ""
}

// IsSelect reports whether SQL begins as a query. Only the database can tell whether it writes.
func IsSelect(sql string) bool { return FirstWord(sql) == "select" || FirstWord(sql) == "with" }

// HasNumbered reports whether SQL has a parameter such as $1, which would take a value that is meant for another.
func HasNumbered(sql string) bool { return numbered.MatchString(sql) }

// Trim removes the semicolon at the end, so that the SQL can stand inside other SQL.
func Trim(sql string) string { return strings.TrimRight(sql, "; \t\r\n") }

// Use is one place at which SQL names a parameter.
type Use struct {
	Name       string // without the at sign; a path has dots
	Start, End int    // in the SQL, with the at sign
}

// Uses lists the parameters of SQL in their order. What stands in quotes and comments is none.
func Uses(sql string) ([]Use, error) {
	// pgx knows quotes and comments, but no paths. So it gets each candidate under a name of its own.
	places, candidates := candidate.FindAllStringIndex(sql, -1), pgx.NamedArgs{}
	renamed := candidate.ReplaceAllStringFunc(sql, func(string) string {
		name := "p" + strconv.Itoa(len(candidates))
		candidates[name] = len(candidates)
		return "@" + name
	})
	_, taken, err := candidates.RewriteQuery(context.Background(), nil, renamed, nil)
	var uses []Use
	for _, index := range taken {
		if i, ok := index.(int); ok {
			uses = append(uses, Use{Name: sql[places[i][0]+1 : places[i][1]], Start: places[i][0], End: places[i][1]})
		}
	}
	return uses, err
}

// Number replaces each use by the numbered parameter that numberOf gives it.
func Number(sql string, uses []Use, numberOf func(Use) int) string {
	var numbered strings.Builder
	done := 0
	for _, use := range uses {
		fmt.Fprintf(&numbered, "%s$%d", sql[done:use.Start], numberOf(use))
		done = use.End
	}
	return numbered.String() + sql[done:]
}

// Text returns a value as text, which the database reads as the type that the SQL needs.
func Text(value gjson.Result) string {
	if value.Type == gjson.String {
		return value.Str
	}
	return value.Raw
}
