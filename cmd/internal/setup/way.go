package setup

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/schema/bilingual"
)

// way leads from the keys of events to the rows of a table.
type way struct {
	table             string
	columns           []state.FoundColumn
	prefix, separator string
	mark, undeleted   string // the column that marks deleted rows, and the condition for the others

	asked []string // keys without the prefix, which the columns can hold
	found int      // those of them that have a row
}

// usualSeparator is that of a mapping's parts. A prefix_from has a hyphen instead.
const usualSeparator = "/"

func (w way) names() (names []string) {
	for _, c := range w.columns {
		names = append(names, c.Name)
	}
	return names
}

func (w way) String() string { return strings.Join(w.names(), ",") }

func (w way) evidence() error {
	return bilingual.Errorf("it finds rows for %d of %d keys", "acha linhas para %d de %d chaves", w.found, len(w.asked))
}

// variants returns the way with each prefix. Several columns also get each separator, and with reorder each sequence.
func (w way) variants(prefixes []string, reorder bool) (all []way) {
	const mostReordered = 3
	separators, orders := []string{usualSeparator}, [][]state.FoundColumn{w.columns}
	if len(w.columns) > 1 {
		separators = append(separators, "-", ":")
	}
	if reorder && len(w.columns) <= mostReordered {
		orders = permutations(w.columns)
	}
	for _, w.prefix = range prefixes {
		for _, w.separator = range separators {
			for _, w.columns = range orders {
				all = append(all, w)
			}
		}
	}
	return all
}

// permutations returns all sequences of some items, the given one first.
func permutations[T any](items []T) (all [][]T) {
	if len(items) < 2 {
		return [][]T{items}
	}
	for i, first := range items {
		for _, rest := range permutations(slices.Concat(items[:i], items[i+1:])) {
			all = append(all, append([]T{first}, rest...))
		}
	}
	return all
}

func (w way) soundsLikeTable() bool {
	return w.prefix != "" && strings.Contains(name(w.table), strings.TrimRight(name(w.prefix), "sy"))
}

// score ranks a way. Numbers of another kind of thing find rows too, so the name counts before their count.
func (w way) score() []int {
	points, named := map[bool]int{true: 1}, w.soundsLikeTable()
	return []int{
		min(w.found, 1), points[named && w.found > 0], w.found, points[w.prefix == ""], points[named], len(w.asked),
	}
}

// findsAsMany reports whether a way finds about as many rows as another. A consumer may lag, or skip some keys.
func (w way) findsAsMany(other way) bool { return w.found > 0 && w.found*4 >= other.found*3 }

// findsSameRows reports whether two ways lead each key to the same row, as they do if one column copies the other.
func (w way) findsSameRows(ctx context.Context, q db.Querier, other way) (bool, error) {
	identity := "row("
	for _, c := range other.columns {
		identity += "s." + c.Quoted + ", "
	}
	identity += "0)"
	own, err := w.look(ctx, q, other.asked, identity)
	if err != nil {
		return false, err
	}
	others, err := other.look(ctx, q, other.asked, identity)
	return !slices.ContainsFunc(own, func(r keyedRow) bool { return !slices.Contains(others, r) }), err
}

// tried returns the way with its counts for some keys.
func (w way) tried(ctx context.Context, q db.Querier, keys []string) (way, error) {
	w.asked = slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return w.split(key) == nil })
	rows, err := w.look(ctx, q, w.asked, "''")
	w.found = len(rows)
	return w, err
}

// keyedRow is a key of events without its prefix, and something of a row that it leads to.
type keyedRow struct{ Key, Value string }

// look returns the different values of an expression on the rows s of some keys.
func (w way) look(ctx context.Context, q db.Querier, keys []string, expression string) ([]keyedRow, error) {
	lists := make([][]string, 1+len(w.columns))
	for _, key := range keys {
		if parts := w.split(key); parts != nil {
			for i, part := range append([]string{key}, parts...) {
				lists[i] = append(lists[i], part)
			}
		}
	}
	if lists[0] == nil {
		return nil, nil
	}
	args, arrays, aliases := []any{lists[0]}, "$1::text[]", "key"
	var matches []string
	for i, c := range w.columns {
		args, arrays, aliases = append(args, lists[i+1]), fmt.Sprintf("%s, $%d::text[]", arrays, i+2), fmt.Sprintf("%s, p%d", aliases, i)
		matches = append(matches, fmt.Sprintf("s.%s = e.p%d::%s", c.Quoted, i, c.Kind))
	}
	rows := w.table
	if w.undeleted != "" {
		rows = "(select * from " + w.table + " where " + w.undeleted + ")"
	}
	found, err := db.Collect(ctx, q, pgx.RowToStructByPos[keyedRow], fmt.Sprintf(
		`select distinct e.key, (%s)::text from unnest(%s) e(%s) join %s s on %s limit %d`,
		expression, arrays, aliases, rows, strings.Join(matches, " and "), max(sampleRows, len(keys))), args...)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", w.table, err)
	}
	return found, nil
}

var (
	anyUUID = lazy.Regexp(`^[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}$`)
	// forms has the types that a key can have, each with the texts that it can be asked for.
	forms = map[string]func() *regexp.Regexp{
		"smallint": lazy.Regexp(`^0*[0-9]{1,4}$`), "integer": lazy.Regexp(`^0*1?[0-9]{1,9}$`),
		"bigint": lazy.Regexp(`^0*[1-8]?[0-9]{1,18}$`), "uuid": anyUUID, "text": anyText, "character varying": anyText,
	}
	anyText = lazy.Regexp(`(?s).`)
)

func canBeKey(c state.FoundColumn) bool { return forms[c.Kind] != nil && !c.Generated }

// split returns the value of each column in a key; nil if the columns cannot hold it.
func (w way) split(key string) (parts []string) {
	const uuidLength = 36
	for i, c := range w.columns {
		part := key
		if i < len(w.columns)-1 {
			end := strings.Index(key, w.separator)
			if c.Kind == "uuid" && len(key) > uuidLength && strings.HasPrefix(key[uuidLength:], w.separator) {
				end = uuidLength // it has hyphens of its own
			}
			if end < 0 {
				return nil
			}
			part, key = key[:end], key[end+len(w.separator):]
		}
		if !forms[c.Kind]().MatchString(part) {
			return nil
		}
		parts = append(parts, part)
	}
	return parts
}

var prefixed = lazy.Regexp(`^\pL[\pL_-]*?[-_:/#.]([0-9]|[0-9a-fA-F]{8}-)|^\pL[\pL_]*[-:/#.]`)

// lookedUp is the number of keys that show which column has them.
const lookedUp = 200

// rowKeys returns some of the newest keys without each prefix that they have; "" has the whole ones.
func rowKeys(events []sampled) map[string][]string {
	const mostPrefixes = 20
	all := map[string][]string{}
	add := func(prefix, key string) {
		keys, known := all[prefix]
		if (known || len(all) < mostPrefixes) && len(keys) < lookedUp && !slices.Contains(keys, key) {
			all[prefix] = append(keys, key)
		}
	}
	for _, e := range slices.Backward(events) {
		add("", e.key)
		if m := prefixed().FindStringSubmatch(e.key); m != nil && !anyUUID().MatchString(e.key) {
			prefix := strings.TrimSuffix(m[0], m[1])
			add(prefix, e.key[len(prefix):])
		}
		if kind, id, parted := strings.Cut(e.key, usualSeparator); parted && label().MatchString(kind) {
			add(kind+usualSeparator, id)
		}
	}
	return all
}
