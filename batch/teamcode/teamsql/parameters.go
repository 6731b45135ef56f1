package teamsql

import (
	"fmt"
	"slices"
	"strings"
)

// Parameters that come from the event; all others are members of the effect's content, or of an earlier effect.
const EventID, EventKey = "event_id", "event_key"

// FirstWord returns the keyword with which SQL begins, in small letters.
func FirstWord(sql string) string {
	for _, token := range Lex(sql) {
		if token.Kind == Word {
			return token.Name()
		}
		if !token.Is("(") {
			break
		}
	}
	return ""
}

// IsSelect reports whether SQL begins as a query. Only the database can tell whether it writes.
func IsSelect(sql string) bool { return FirstWord(sql) == "select" || FirstWord(sql) == "with" }

// HasNumbered reports whether SQL has a parameter such as $1, which would take a value that is meant for another.
func HasNumbered(sql string) bool {
	return slices.ContainsFunc(Lex(sql), func(token Token) bool { return token.Kind == NumberedParameter })
}

// Trim removes the semicolon and the comments at the end, so that the SQL can stand inside other SQL.
func Trim(sql string) string {
	for _, token := range slices.Backward(Lex(sql)) {
		if !token.Is(";") {
			return sql[:token.End()]
		}
	}
	return ""
}

// Use is one place at which SQL names a parameter.
type Use struct {
	Name string // without the at sign; a path has dots
	// OpensCoalesce says that the parameter begins the first argument of coalesce.
	OpensCoalesce bool
	// IsCompared says that it stands beside "<", "<=", ">" or ">=".
	IsCompared bool
	// GluedTo is the sign just before its at sign, if the two could be one operator.
	GluedTo string
}

// Number replaces each use of a parameter by the numbered one that numberOf gives it.
func Number(sql string, numberOf func(Use) int) string {
	var numbered strings.Builder
	done := 0
	all := Lex(sql)
	for i, token := range all {
		if token.Kind != NamedParameter {
			continue
		}
		numbered.WriteString(sql[done:token.Start])
		if token.Start > 0 && isNamePart(sql[token.Start-1]) { // A dollar sign would continue the word before it.
			numbered.WriteByte(' ')
		}
		use := Use{Name: token.Text[1:], OpensCoalesce: all.At(i-1).Is("(") && all.At(i-2).Is("coalesce")}
		before := all.At(i - 1)
		use.IsCompared = before.Is("<", ">") || all.At(i+1).Is("<", ">") || (before.Is("=") && all.At(i-2).Is("<", ">"))
		if before.Is("<", "^") && before.End() == token.Start {
			use.GluedTo = before.Text
		}
		fmt.Fprintf(&numbered, "$%d", numberOf(use))
		done = token.End()
	}
	return numbered.String() + sql[done:]
}
