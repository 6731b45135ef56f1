package statement

import (
	"context"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/teamcode/teamsql"
)

// Assignments says which parts of its tables a statement may write, also through its functions and triggers.
type Assignments struct {
	// Names has all columns that it may update, among other words. It is nil if any row may be written whole.
	Names []string
	// GrowingTables are those that it may insert into.
	GrowingTables []string
}

// ReadAssignments goes by the texts, and errs on the side of a write.
func (s *Statement) ReadAssignments(ctx context.Context, q db.Querier) (found Assignments, err error) {
	code, err := s.reachedCode(ctx, q)
	if err != nil {
		return found, err
	}
	var targets []string
	for _, text := range code {
		all := teamsql.Lex(text)
		for at, token := range all {
			switch {
			case token.Is("into") && all.At(at-1).Is("insert"):
				targets = append(targets, bareTableAt(all, at+1))
			case token.Is("delete", "merge", "truncate", "execute", "into"), strings.HasSuffix(token.Name(), "populate_record"):
				return Assignments{}, nil
			}
		}
	}
	// The empty word keeps the list from being nil.
	found.Names = slices.Concat([]string{""}, possibleNames(strings.Join(code[1:], "\n")), s.namesOfSetClauses())
	found.GrowingTables, err = db.Collect(ctx, q, pgx.RowTo[string], writtenTablesSQL, pgx.StrictNamedArgs{"names": targets})
	return found, err
}

func (s *Statement) namesOfSetClauses() (names []string) {
	// Each open bracket remembers whether it stands in such a clause.
	isInClause := []bool{false}
	for _, token := range s.tokens {
		last := len(isInClause) - 1
		switch {
		case token.Is("("):
			isInClause = append(isInClause, isInClause[last])
		case token.Is(")") && last > 0:
			isInClause = isInClause[:last]
		case token.Is("set", "where", "returning"):
			isInClause[last] = token.Is("set")
		case isInClause[last] && token.Kind != teamsql.NamedParameter:
			names = append(names, token.Name())
		}
	}
	return names
}

// assignments returns the expression for each column of a plain update. It is nil for any other statement, and for one
// that assigns to a list or to a part of a column.
func (s *Statement) assignments() map[string]teamsql.Tokens {
	if !s.tokens.At(0).Is("update") {
		return nil
	}
	byColumn := map[string]teamsql.Tokens{}
	var column string
	depth := 0
	for at := slices.IndexFunc(s.tokens, func(token teamsql.Token) bool { return token.Is("set") }); at < len(s.tokens); at++ {
		token := s.tokens.At(at)
		isDistinctFrom := s.tokens.At(at - 1).Is("distinct")
		switch {
		case depth == 0 && token.Is("where", "from", "returning") && !isDistinctFrom:
			return byColumn
		case depth == 0 && token.Is("set", ","):
			if !s.tokens.At(at + 2).Is("=") {
				return nil
			}
			column = s.tokens.At(at + 1).Name()
			at += 2
			continue
		case token.Is("(", "["):
			depth++
		case token.Is(")", "]"):
			depth--
		}
		byColumn[column] = append(byColumn[column], token)
	}
	return byColumn
}
