package state

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// The statements carry a row's key as one value, "chave". For a key of one column that is the column's value. For a key
// of several it is a text with their values between separators, as the events have it. The fragments here turn that
// value into columns and back, so no statement needs to know how many there are.

// defaultSeparator is the one with which a mapping joins the parts of a key.
const defaultSeparator = "/"

// uuidLength lets a uuid be followed by a hyphen, although it holds some.
const uuidLength = 36

// keyColumns returns all columns of the key. [Table.Key] is the last.
func (t *Table) keyColumns() []stateColumn { return append(slices.Clip(t.keyStart), t.Key) }

func (t *Table) hasCompositeKey() bool { return len(t.keyStart) > 0 }

func (t *Table) keySeparator() string { return cmp.Or(t.described.KeySeparator, defaultSeparator) }

// KeyNames returns the columns of the key, quoted for SQL.
func (t *Table) KeyNames() string {
	return joinColumns(t.keyColumns(), func(_ int, c stateColumn) string { return c.Quoted })
}

// keyOfRow returns the columns of a row's key.
func (t *Table) keyOfRow(row string) string {
	return joinColumns(t.keyColumns(), func(_ int, c stateColumn) string { return row + "." + c.Quoted })
}

// KeyOf returns the key of a row as one value.
func (t *Table) KeyOf(row string) string {
	if !t.hasCompositeKey() {
		return row + "." + t.Key.Quoted
	}
	var parts []string
	for _, c := range t.keyColumns() {
		parts = append(parts, row+"."+c.Quoted+`::text collate "default"`)
	}
	return "(" + strings.Join(parts, " || "+quoteLiteral(t.keySeparator())+" || ") + ")"
}

// KeyValues returns the value of each column of a key. The last column takes the rest, separators included.
func (t *Table) KeyValues(key string) string {
	if !t.hasCompositeKey() {
		return key
	}
	// The next value is the part of rest that has the number place.
	separator := quoteLiteral(t.keySeparator())
	rest := key
	place := 1
	var values []string
	for i, column := range t.keyColumns() {
		isLast := i == len(t.keyStart)
		// Where it gives the right value, split_part is faster than the steps below.
		if !t.mayHoldSeparator(column, isLast) {
			values = append(values, column.fromText(fmt.Sprintf("split_part(%s, %s, %d)", rest, separator, place)))
			place++
			continue
		}
		for ; place > 1; place-- {
			rest = fmt.Sprintf("substr(%s, strpos(%[1]s, %s) + 1)", rest, separator)
		}
		if isLast {
			values = append(values, column.fromText(rest))
			break
		}
		values = append(values, column.fromText(fmt.Sprintf("left(%s, %d)", rest, uuidLength)))
		rest = fmt.Sprintf("substr(%s, %d)", rest, uuidLength+2)
	}
	return strings.Join(values, ", ")
}

// mayHoldSeparator reports whether the separator can be a part of a column's value in a key.
func (t *Table) mayHoldSeparator(column stateColumn, isLast bool) bool {
	occursInNumbers := strings.Contains("-0123456789abcdef", t.keySeparator())
	if isLast {
		return occursInNumbers || slices.Contains(textKinds, column.kind.name)
	}
	return occursInNumbers && column.kind.name == "uuid"
}

// splitKey is [Table.KeyValues] in Go. It fails if a part is missing.
func (t *Table) splitKey(key string) (parts []string, ok bool) {
	parts = make([]string, 0, len(t.keyStart)+1)
	for i := range t.keyStart {
		part, rest, found := strings.Cut(key, t.keySeparator())
		if t.keyStart[i].kind.name == "uuid" && len(key) >= uuidLength {
			part = key[:uuidLength]
			rest, found = strings.CutPrefix(key[uuidLength:], t.keySeparator())
		}
		if !found || part == "" || rest == "" {
			return nil, false
		}
		parts = append(parts, part)
		key = rest
	}
	return append(parts, key), true
}

// fromText converts a part of an event's key.
func (c stateColumn) fromText(text string) string {
	if c.kind.whole == "text" {
		return text
	}
	return text + "::" + c.kind.whole
}

// Match returns the condition under which a row is the state of a key.
func (t *Table) Match(row, key string) string {
	same := fmt.Sprintf("(%s) = (%s)", t.keyOfRow(row), t.KeyValues(key))
	if t.MarksDeletions() {
		return same + " and " + t.mark.isUnmarked(row)
	}
	return same
}

// MatchEvent is [Table.Match] for the key of an event.
func (t *Table) MatchEvent(row, key string) string { return t.Match(row, t.Cast(key)) }

// MatchAny is [Table.Match] for each of the keys "chave" of a relation.
func (t *Table) MatchAny(row, relation string) string {
	if t.hasCompositeKey() {
		return fmt.Sprintf("(%s) in (select %s from %s k)", t.keyOfRow(row), t.KeyValues("k.chave"), relation)
	}
	return fmt.Sprintf("%s = any(array(select k.chave from %s k))", t.KeyOf(row), relation)
}

// Conflict returns the target of "on conflict" that finds the state of a key.
func (t *Table) Conflict() string { return t.conflictOf("c") }

// conflictOf is [Table.Conflict] for an insert that gives the table any alias.
func (t *Table) conflictOf(row string) string {
	if t.MarksDeletions() {
		return fmt.Sprintf("(%s) where %s", t.KeyNames(), t.mark.isUnmarked(row))
	}
	return "(" + t.KeyNames() + ")"
}
