package rowquery

import (
	"context"
	"encoding/json"
	"math/big"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/provider/statement"
	"reprise.dev/reprise/batch/teamcode/teamsql"
)

// Change is what a statement writes, whatever its spelling. Two statements do the same if their changes overlap, and
// they have a value of [Change.Deeds] in common.
type Change struct {
	// Tables are those that the statement names as its targets, or else those that its functions write.
	Tables []string
	// columns are those that it assigns. They are nil if it writes whole rows, or calls a function.
	columns []string
	verbs   []string
	// written and conditions have the names of its parameters, and constants the other values that it writes.
	written, conditions, constants []string
	// keys are the columns that its conditions compare with parameters.
	keys []string
}

// ChangeOf reads a statement.
func ChangeOf(ctx context.Context, pool *pgxpool.Pool, text string) (c Change, err error) {
	tokens := teamsql.Lex(teamsql.Trim(text))
	// Each open bracket remembers the clause around it, because that goes on behind a subquery.
	clauses := []string{""}
	for at, token := range tokens {
		clause := &clauses[len(clauses)-1]
		switch {
		case token.Is("("):
			clauses = append(clauses, *clause)
		case token.Is(")") && len(clauses) > 1:
			clauses = clauses[:len(clauses)-1]
		case token.Is("where", "returning", "set", "values"):
			*clause = token.Name()
		case token.Is("insert", "delete", "update") && !tokens.At(at-1).Is("for", "key"):
			*clause = ""
			c.addTarget(tokens, at)
		default:
			c.addToken(tokens, at, *clause)
		}
	}
	if c.keys == nil && slices.Contains(c.written, "id") {
		c.keys = []string{"id"} // An insert says by that value whose row it adds.
	}
	if !slices.Equal(c.verbs, []string{"update"}) {
		c.columns = nil
	}
	if c.Tables != nil {
		return c, nil
	}
	parsed, err := statement.Parse(text)
	if err == nil {
		c.Tables, _, err = parsed.WrittenTables(ctx, pool)
	}
	return c, err
}

func (c *Change) addTarget(tokens teamsql.Tokens, at int) {
	if verb := tokens[at].Name(); !slices.Contains(c.verbs, verb) {
		c.verbs = append(c.verbs, verb)
	}
	// The actions of a merge or of a conflict name no table.
	if tokens.At(at-1).Is("then", "do") {
		return
	}
	at++
	for tokens.At(at).Is("into", "from", "only") {
		at++
	}
	for tokens.At(at + 1).Is(".") {
		at += 2
	}
	c.Tables = append(c.Tables, tokens.At(at).Name())
}

func (c *Change) addToken(tokens teamsql.Tokens, at int, clause string) {
	token := tokens[at]
	isCondition := clause == "where" || clause == "returning"
	switch {
	case token.Kind == teamsql.NamedParameter && isCondition:
		c.conditions = append(c.conditions, token.Text[1:])
		c.keys = append(c.keys, comparedColumn(tokens, at))
	case token.Kind == teamsql.NamedParameter:
		c.written = append(c.written, token.Text[1:])
	case isCondition:
	case token.Kind == teamsql.String, token.Is("true", "false", "null"), isDigits(token.Text):
		c.constants = append(c.constants, plainValue(strings.Trim(token.Text, "'")))
	case clause == "set" && tokens.At(at+1).Is("=") && tokens.At(at-1).Is("set", ","):
		c.columns = append(c.columns, token.Name())
	}
}

// comparedColumn returns the name on the other side of a parameter's comparison.
func comparedColumn(tokens teamsql.Tokens, parameter int) string {
	at := parameter + 1
	if tokens.At(at).Is("=") {
		for tokens.At(at + 2).Is(".") {
			at += 2
		}
		return tokens.At(at + 1).Name()
	}
	at = parameter - 1
	for tokens.At(at).Is("=", "(", "in", "any") {
		at--
	}
	return tokens.At(at).Name()
}

func haveCommon(some, others []string) bool {
	return slices.ContainsFunc(some, func(name string) bool { return slices.Contains(others, name) })
}

// HasOtherKeys reports whether two statements find their rows by different columns, such as an order's id and its
// charge. Their parameters then cannot show that they write different rows.
func (c Change) HasOtherKeys(other Change) bool {
	return len(c.keys) > 0 && len(other.keys) > 0 && !haveCommon(c.keys, other.keys)
}

// Overlaps reports whether two statements may write the same column of the same table in the same way.
func (c Change) Overlaps(other Change) bool {
	mayAgree := func(some, others []string) bool { return some == nil || others == nil || haveCommon(some, others) }
	return haveCommon(c.Tables, other.Tables) && mayAgree(c.verbs, other.verbs) && mayAgree(c.columns, other.columns)
}

// Deeds returns some ways to list the values that a content gives the statement. A copy may have another guard, or a
// constant in place of a parameter. There is none if a value is still to come, such as a receipt.
func (c Change) Deeds(content json.RawMessage) (deeds []string) {
	isWhole := true
	valuesOf := func(names ...string) (values []string) {
		for _, name := range names {
			value := gjson.GetBytes(content, name)
			isWhole = isWhole && value.Exists()
			values = append(values, plainValue(value.String()))
		}
		return values
	}
	add := func(parts ...[]string) {
		values := slices.Compact(slices.Sorted(slices.Values(slices.Concat(parts...))))
		deeds = append(deeds, strings.Join(values, ", "))
	}
	written := valuesOf(c.written...)
	conditions := valuesOf(c.conditions...)
	subjects := [][]string{conditions}
	if slices.Contains(c.conditions, "id") {
		subjects = append(subjects, valuesOf("id"))
	}
	for _, subject := range subjects {
		add(subject, written, c.constants)
		if len(written) > 0 {
			add(subject, written)
		}
	}
	if !isWhole {
		return nil
	}
	return slices.Compact(deeds)
}

// DeedsOnAnyRow is [Change.Deeds] without the values that choose the rows. No result equals one of that.
func (c Change) DeedsOnAnyRow(content json.RawMessage) (deeds []string) {
	c.conditions = nil
	c.written = slices.DeleteFunc(slices.Clone(c.written), func(name string) bool { return name == "id" })
	for _, deed := range c.Deeds(content) {
		if deed != "" {
			deeds = append(deeds, "…, "+deed)
		}
	}
	return deeds
}

// plainValue writes 5.00 as 5.
func plainValue(text string) string {
	if strings.Contains(text, ".") && isDigits(strings.NewReplacer(".", "", "-", "").Replace(text)) {
		if number, isNumber := new(big.Rat).SetString(text); isNumber {
			places, _ := number.FloatPrec()
			return number.FloatString(places)
		}
	}
	return text
}
