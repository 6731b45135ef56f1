package statement

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/teamcode/teamsql"
)

// A correction gets the true content. A statement that sets a column to that value is right as it is. One that adds the
// value to a column, or appends a row with it, counts it on top of what the first statement has booked. Such a
// statement is right only if it reads what was told, or what the table holds.

// bookingStyle says how some code writes the values that it is given.
type bookingStyle struct {
	// accumulates says that the code adds them to a column, or subtracts them from it.
	accumulates bool
	// onlyAdds says that the code adds something to a column, and computes no difference anywhere. It does not matter
	// then by which way a value comes there.
	onlyAdds bool
	// appends says that the code inserts a row, and neither reads nor changes the rows that are there.
	appends bool
}

// RepeatsBooking reports whether the statement would book a whole amount again if it carried out a correction or
// retraction with this body. original is the statement of the corrected effect, or nil if that has none.
func (s *Statement) RepeatsBooking(ctx context.Context, q db.Querier, original *Statement, body json.RawMessage) (
	bool, error,
) {
	sides := gjson.ParseBytes(body)
	booked := sides.Get(truth)
	switch {
	case booked.Type == gjson.Null:
		// A retraction gets the told values by their plain names, so a statement of its own need not name "told".
		if original == nil || !slices.Equal(original.plainWords(), s.plainWords()) {
			return false, nil
		}
		booked = sides.Get(told)
	case s.readsEarlierBooking(sides), sides.Get(told).Type == gjson.Null:
		// After a retraction nothing is booked, so the whole amount is the right one.
		return false, nil
	}
	style, err := s.bookingStyle(ctx, q)
	booksItsNumbers := style.onlyAdds || style.appends
	return style.accumulates || (booksItsNumbers && s.takesChangedNumber(sides, booked)), err
}

// AddsToColumn reports whether [Statement.RepeatsBooking] has found a sum with a given value, which no notice needs.
func (s *Statement) AddsToColumn() bool {
	style := s.style.Load()
	return style != nil && (style.accumulates || (style.onlyAdds && !style.appends))
}

// plainWords returns the statement's tokens without what leaves its meaning for a retraction as it is: the case of
// letters, casts, and "told" before the name of a parameter.
func (s *Statement) plainWords() (words []string) {
	for i := 0; i < len(s.tokens); i++ {
		token := s.tokens[i]
		switch {
		case token.Is(":") && s.tokens.At(i+1).Is(":"):
			i += 2
		case token.Kind == teamsql.NamedParameter:
			words = append(words, strings.Replace(token.Text, "@"+told+".", "@", 1))
		default:
			words = append(words, strings.ToLower(token.Text))
		}
	}
	return words
}

// readsEarlierBooking reports whether the statement can know what was booked. A told member shows that only if the
// statement also reads its true value, or if it is a number that has changed. An account's id alone does not.
func (s *Statement) readsEarlierBooking(sides gjson.Result) bool {
	return slices.ContainsFunc(s.parameters, func(p parameter) bool {
		member, isTold := strings.CutPrefix(p.name, told+".")
		if !isTold {
			return p.name == told || strings.HasPrefix(p.earlier, "original_")
		}
		isItsTrueValue := func(other parameter) bool { return strings.TrimPrefix(other.name, truth+".") == member }
		before := sides.Get(told).Get(member)
		isAmount := isNumber(before.String()) || before.IsObject() || before.IsArray()
		hasChanged := before.String() != sides.Get(truth).Get(member).String()
		return slices.ContainsFunc(s.parameters, isItsTrueValue) || (isAmount && hasChanged)
	})
}

// takesChangedNumber reports whether the statement takes a number that the correction changes. A number that goes into
// a JSON document belongs to a message, such as a job for a queue. booked is the side that gives the parameters.
func (s *Statement) takesChangedNumber(sides, booked gjson.Result) bool {
	var enclosingCalls []string
	for i, token := range s.tokens {
		switch {
		case token.Is("("):
			enclosingCalls = append(enclosingCalls, s.tokens.At(i-1).Name())
		case token.Is(")") && len(enclosingCalls) > 0:
			enclosingCalls = enclosingCalls[:len(enclosingCalls)-1]
		case token.Kind == teamsql.NamedParameter && !slices.ContainsFunc(enclosingCalls, buildsJSON):
			member := strings.TrimPrefix(strings.TrimPrefix(token.Text, "@"), truth+".")
			isChanged := sides.Get(truth).Get(member).String() != sides.Get(told).Get(member).String()
			if isChanged && isNumber(booked.Get(member).String()) {
				return true
			}
		}
	}
	return false
}

func buildsJSON(function string) bool { return strings.HasPrefix(function, "json") }

// isNumber takes no plus sign, which begins a telephone number.
func isNumber(text string) bool {
	_, err := strconv.ParseFloat(text, 64)
	return err == nil && strings.ContainsAny(text[:1], "-0123456789")
}

const calledFunctionsSQL = `
	select coalesce(pg_get_function_sqlbody(oid), prosrc) as body, coalesce(proargnames, '{}') as arguments
	from pg_proc where proname = any($1::name[]) and pronamespace <> 'pg_catalog'::regnamespace`

// bookingStyle looks at the statement. A select only calls functions, so for it the bodies of those count.
func (s *Statement) bookingStyle(ctx context.Context, q db.Querier) (bookingStyle, error) {
	if known := s.style.Load(); known != nil {
		return *known, nil
	}
	style := styleOf(s.tokens, nil)
	if s.tokens.At(0).Is("select") {
		var called []string
		for i, token := range s.tokens {
			if s.tokens.At(i+1).Is("(") && token.Name() != "" {
				called = append(called, token.Name())
			}
		}
		type function struct {
			Body      string
			Arguments []string
		}
		functions, err := db.Collect(ctx, q, pgx.RowToStructByName[function], calledFunctionsSQL, called)
		if err != nil {
			return style, fmt.Errorf("read the functions that the statement calls: %w", err)
		}
		for _, f := range functions {
			its := styleOf(teamsql.Lex(f.Body), f.Arguments)
			style.accumulates = style.accumulates || its.accumulates
			style.onlyAdds = style.onlyAdds || (its.onlyAdds && countSums(s.tokens) == 0)
			style.appends = style.appends || its.appends
		}
	}
	s.style.Store(&style)
	return style, nil
}

// styleOf judges some code. In a function, arguments are the names of the values that it is given.
func styleOf(code teamsql.Tokens, arguments []string) (style bookingStyle) {
	var insertedInto []string
	var changesRows bool
	var additions int
	uses := map[string]int{}
	for i, token := range code {
		uses[token.Name()]++
		changesRows = changesRows || token.Is("update", "delete", "merge", "conflict")
		if token.Is("into") && code.At(i-1).Is("insert") {
			last := i + 1
			for code.At(last + 1).Is(".") {
				last += 2
			}
			insertedInto = append(insertedInto, code.At(last).Name())
		}
		isAssignment := token.Is("=") && code.At(i-2).Is("set", ",")
		if !isAssignment {
			continue
		}
		column := code.At(i - 1).Name()
		value := firstExpression(code[i+1:])
		style.accumulates = style.accumulates || addsOnlyGivenValues(value, column, arguments)
		isColumn := func(t teamsql.Token) bool { return t.Name() == column }
		if countSums(value) == 1 && slices.ContainsFunc(value, isColumn) {
			additions++
		}
	}
	style.onlyAdds = additions > 0 && additions == countSums(code)
	isNeverRead := func(table string) bool { return uses[table] == 1 }
	style.appends = !changesRows && slices.ContainsFunc(insertedInto, isNeverRead)
	return style
}

// firstExpression returns the value that an assignment at the start of some code gives its column.
func firstExpression(code teamsql.Tokens) teamsql.Tokens {
	depth := 0
	for i, token := range code {
		switch {
		case depth == 0 && token.Is(",", ";", ")", "where", "from", "returning", "when"):
			return code[:i]
		case token.Is("("):
			depth++
		case token.Is(")"):
			depth--
		}
	}
	return code
}

// countSums counts the signs for plus and minus. It leaves out those before a constant, as in a version that goes up by
// one, and those that begin an operator for JSON.
func countSums(code teamsql.Tokens) (sums int) {
	for i, token := range code {
		if next := code.At(i + 1); token.Is("+", "-") && !next.Is(">") && !isNumber(next.Text) {
			sums++
		}
	}
	return sums
}

// addsOnlyGivenValues reports whether an expression adds given values to a column. If it reads another column too, it
// may well compute a difference.
func addsOnlyGivenValues(code teamsql.Tokens, column string, arguments []string) bool {
	var hasColumn, hasSum, hasGivenValue bool
	for i, token := range code {
		isGiven := token.Kind == teamsql.NamedParameter || token.Kind == teamsql.NumberedParameter ||
			code.At(i-2).Is("excluded") || slices.Contains(arguments, token.Name())
		isNoColumn := token.Name() == "" || isNumber(token.Text) || code.At(i+1).Is("(", ".") || code.At(i-1).Is(":", "::")
		switch {
		case token.Is("+", "-"):
			hasSum = true
		case isGiven:
			hasGivenValue = true
		case token.Name() == column:
			hasColumn = true
		case !isNoColumn:
			return false
		}
	}
	return hasColumn && hasSum && hasGivenValue
}
