package rowquery

import (
	"slices"

	"reprise.dev/reprise/batch/teamcode/teamsql"
)

// Beneath an aggregate, a condition can do two things. One on the group's own columns chooses groups, and only narrows
// the query. Any other chooses what is summed up, so it belongs to the aggregate's expression.

var (
	aggregates = []string{
		"sum", "count", "min", "max", "avg", "string_agg", "array_agg", "json_agg", "jsonb_agg", "json_object_agg",
		"jsonb_object_agg", "bool_and", "bool_or", "every",
	}
	// conditionWords are the words of a condition that name no column.
	conditionWords = []string{
		"and", "or", "not", "in", "is", "null", "true", "false", "like", "ilike", "between", "any", "all", "array", "distinct",
		"from", "date", "timestamp", "timestamptz", "interval",
	}
)

// isAggregate leaves out a subquery, whose conditions are among the item's own words, and a window function.
func isAggregate(item teamsql.Tokens) bool {
	callsAggregate := false
	for at, token := range item {
		if token.Is("select", "over") {
			return false
		}
		callsAggregate = callsAggregate || (token.Is(aggregates...) && item.At(at+1).Is("("))
	}
	return callsAggregate
}

// conditionsOfSums returns the words of those conditions of a select that choose what its aggregates see. rest is the
// select from the end of its list on.
func conditionsOfSums(items []teamsql.Tokens, rest teamsql.Tokens) (conditions [][]string) {
	groupAt := endOfPart(rest, 0, []string{"group"})
	keys := slices.Clone(rest[groupAt:endOfPart(rest, groupAt, []string{"having", "order"})])
	var summed teamsql.Tokens
	for _, item := range items {
		if isAggregate(item) {
			summed = append(summed, item...)
		} else {
			keys = append(keys, item...)
		}
	}
	where := rest[min(endOfPart(rest, 0, []string{"where"})+1, len(rest)):]
	where = where[:endOfPart(where, 0, conditionEnds)]
	for len(where) > 0 {
		end := endOfPart(where, 0, []string{"and"})
		if !choosesOnlyGroups(where[:end], keys, summed) {
			conditions = append(conditions, wordsOf(where[:end]))
		}
		where = where[min(end+1, len(where)):]
	}
	return conditions
}

// choosesOnlyGroups reports whether each column of a condition is a key of the groups, or of a table that only gives
// keys.
func choosesOnlyGroups(condition, keys, summed teamsql.Tokens) bool {
	keyTables := tablesOf(keys)
	summedTables := tablesOf(summed)
	for at := 0; at < len(condition); at++ {
		token := condition[at]
		if token.Is("select") {
			at = endOfPart(condition, at, nil)
			continue
		}
		isColumn := token.Name() != "" && !isDigits(token.Text) && !token.Is(conditionWords...) &&
			!condition.At(at+1).Is(".", "(") && !condition.At(at-1).Is(":")
		isKey := slices.Contains(wordsOf(keys), token.Name())
		if condition.At(at - 1).Is(".") {
			table := condition.At(at - 2).Name()
			onlyGivesKeys := len(summedTables) > 0 && !slices.Contains(summedTables, table)
			isKey = (isKey || onlyGivesKeys) && (len(keyTables) == 0 || slices.Contains(keyTables, table))
		}
		if isColumn && !isKey {
			return false
		}
	}
	return true
}

// tablesOf returns the names that stand before columns.
func tablesOf(words teamsql.Tokens) (tables []string) {
	for at, token := range words {
		if words.At(at+1).Is(".") && !isDigits(token.Text) {
			tables = append(tables, token.Name())
		}
	}
	return tables
}
