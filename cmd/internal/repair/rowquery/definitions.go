package rowquery

import (
	"slices"
	"strings"

	"reprise.dev/reprise/batch/teamcode/teamsql"
)

// definitions has the items of all select lists of a query, by the names that they give. Each item is its words,
// without the tables before its columns.
type definitions map[string][][]string

// listEnds are the keywords that can follow a select list, and conditionEnds those that can follow a condition.
var (
	conditionEnds = []string{"group", "having", "window", "order", "limit", "offset", "union", "intersect", "except"}
	setOperators  = []string{"union", "intersect", "except"}
	listEnds      = append([]string{"from", "where"}, conditionEnds...)
)

func definitionsOf(q Query) definitions {
	defined := definitions{}
	all := teamsql.Lex(teamsql.Trim(string(q)))
	for at := 0; at < len(all); at++ {
		switch {
		case all[at].Is("where", "having"):
			// A subquery in a condition chooses rows, and computes no column.
			at = endOfPart(all, at+1, conditionEnds) - 1
		case all[at].Is("select"):
			var items []teamsql.Tokens
			for isInList := true; isInList; {
				end := endOfPart(all, at+1, append(slices.Clip(listEnds), ","))
				items = append(items, all[at+1:end])
				isInList = all.At(end).Is(",")
				at = end
			}
			conditions := conditionsOfSums(items, all[at:endOfPart(all, at, setOperators)])
			for _, item := range items {
				name := defined.add(item)
				if isAggregate(item) {
					defined[name] = append(defined[name], conditions...)
				}
			}
			at--
		}
	}
	return defined
}

// endOfPart finds the first of some words outside brackets, or the bracket that closes the part.
func endOfPart(all teamsql.Tokens, at int, ends []string) int {
	for depth := 0; at < len(all); at++ {
		// "is distinct from" and "within group" are parts of expressions.
		isEnd := all[at].Is(ends...) && !all.At(at-1).Is("distinct", "within", "as", ".")
		switch {
		case all[at].Is("(", "["):
			depth++
		case depth > 0 && all[at].Is(")", "]"):
			depth--
		case depth == 0 && (isEnd || all[at].Is(")")):
			return at
		}
	}
	return at
}

// wordsOf drops the tables before the columns, because a query that gains a join has to add them.
func wordsOf(item teamsql.Tokens) (words []string) {
	for at, token := range item {
		isTable := token.Name() != "" && item.At(at+1).Is(".") && !isDigits(token.Text)
		isDotAfterTable := token.Is(".") && !isDigits(item.At(at-1).Text)
		if isTable || isDotAfterTable || (at == 0 && token.Is("distinct")) {
			continue
		}
		word := token.Name()
		if word == "" {
			word = token.Text
		}
		words = append(words, word)
	}
	return words
}

// add returns the name that the item gives.
func (d definitions) add(item teamsql.Tokens) string {
	words := wordsOf(item)
	if len(words) == 0 {
		return ""
	}
	name := words[0]
	last := len(item) - 1
	before := item.At(last - 1)
	endsOperand := before.Kind != teamsql.Symbol || before.Is(")", "]")
	if hasAlias := last > 0 && item[last].Name() != "" && endsOperand; hasAlias {
		name = words[len(words)-1]
		words = words[:len(words)-1]
	}
	if before.Is("as") {
		words = words[:len(words)-1]
	}
	if onlyPassesOn := slices.Equal(words, []string{name}); !onlyPassesOn {
		d[name] = append(d[name], words)
	}
	return name
}

func isDigits(text string) bool { return text != "" && strings.Trim(text, "0123456789") == "" }

// of returns the expressions of a column, together with those of the names that they use.
func (d definitions) of(column string) (expressions []string) {
	names := []string{column}
	for next := 0; next < len(names); next++ {
		for _, words := range d[names[next]] {
			expressions = append(expressions, names[next]+": "+strings.Join(words, " "))
			for _, word := range words {
				if d[word] != nil && !slices.Contains(names, word) {
					names = append(names, word)
				}
			}
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(expressions)))
}
