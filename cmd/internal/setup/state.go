package setup

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/state"
	"reprise.dev/reprise/schema/bilingual"
)

// State describes the table of a handler's states.
type State struct {
	Table, Key, Version string
	KeyPrefix           string `json:",omitempty"`
	Touched             string `json:",omitempty"`
	Measure             string `json:",omitempty"`
	Columns             []string
	Children            []Child `json:",omitempty"`
	Fold                bool
	Keys, Rows          int // keys of the sample that were looked up, and those with a row

	// Alter gives the table its version, and Upsert is how a consumer writes a row. Both are "" if it has one.
	Alter  string `json:",omitempty"`
	Upsert string `json:",omitempty"`

	Unversioned bool    `json:"-"` // it has no column for the version
	Notes       []error `json:"-"`
	found       state.Found
}

// Usual names of a state's columns, without case.
var (
	versionName = regexp.MustCompile(
		`(?i)^_?((last|event|stream|aggregate|ultima)_?){0,2}(version|vers[aã]o(_?(do_?)?evento)?)$|^(last_?)?stream_?position$`)
	touchedName = regexp.MustCompile(`(?i)^((last_?)?(updated|modified)(_?(at|on))?|(atualizad|alterad|modificad)[oa]_?em)$`)
	measureName = regexp.MustCompile(`(?i)total|amount|balance|valor|saldo`)
	prefixed    = regexp.MustCompile(`^\pL[\pL_-]*?[-_:/#.]([0-9]|[0-9a-fA-F]{8}-)|^\pL[\pL_]*[-:/#.]`)
)

// lookedUp is the number of keys that show which column has them.
const lookedUp = 200

// DescribeState works out a state's table for the events of t. children are the tables that the user named as such.
func (t *Table) DescribeState(ctx context.Context, q db.Querier, table string, children []string) (*State, error) {
	found, err := state.Inspect(ctx, q, name(t.Bare), table)
	if err != nil {
		return nil, err
	}
	s := &State{Table: found.Name, found: found}
	if err := s.findKey(ctx, q, t.rows); err != nil {
		return nil, err
	}
	versions := s.columns(func(c state.FoundColumn) bool {
		return c.Name != s.Key && versionName.MatchString(c.Name) && slices.Contains(wholeKinds, c.Kind)
	})
	if len(versions) > 0 {
		s.Version = versions[0].Name
	}
	for _, c := range found.Columns {
		switch {
		case c.Name == s.Key || c.Name == s.Version:
		case s.Touched == "" && touchedName.MatchString(c.Name) && strings.HasPrefix(c.Kind, "timestamp"):
			s.Touched = c.Name
		default:
			if err := s.take(found.Name, c, &s.Columns); err != nil {
				return nil, err
			}
			if s.Measure == "" && c.Measure && !c.Automatic && measureName.MatchString(c.Name) {
				s.Measure = c.Name
			}
		}
	}
	if len(s.Columns) == 0 {
		return nil, bilingual.Errorf("%s has no column that a handler could write",
			"%s não tem coluna que um manipulador possa gravar", s.Table)
	}
	if len(versions) == 0 || !versions[0].NotNull {
		s.addVersion(versions)
	}
	seen := map[string]bool{}
	for _, e := range t.rows {
		s.Fold, seen[e.key] = s.Fold || seen[e.key], true
	}
	if s.Fold && t.Versions() != replay.Consecutive {
		s.Notes = append(s.Notes, bilingual.Errorf(
			"a fold needs all events of a key; if %s has lost old rows, give the state a snapshot, or remove fold",
			"um fold precisa de todos os eventos de uma chave; se %s perdeu linhas antigas, dê um snapshot ao estado, ou tire fold",
			t.Name))
	}
	t.keepTypes(s.KeyPrefix)
	return s, s.findChildren(ctx, q, name(t.Bare), children)
}

var wholeKinds = []string{"smallint", "integer", "bigint"}

func (s *State) columns(is func(state.FoundColumn) bool) []state.FoundColumn {
	return slices.DeleteFunc(slices.Clone(s.found.Columns), func(c state.FoundColumn) bool { return !is(c) })
}

func (s *State) quoted(name string) string {
	return s.columns(func(c state.FoundColumn) bool { return c.Name == name })[0].Quoted
}

// take adds a column to those that the handler writes, or says why it is left to the team.
func (s *State) take(table string, c state.FoundColumn, to *[]string) error {
	switch {
	case c.Automatic:
		s.Notes = append(s.Notes, bilingual.Errorf("%s.%s is left to the database, which fills it",
			"%s.%s fica com o banco, que a preenche", table, c.Quoted))
	case c.Kind == "" && c.Needed:
		return bilingual.Errorf("a state cannot hold %s.%s, which is %s, and a row cannot be without it: give it a default",
			"um estado não guarda %s.%s, que é %s, e uma linha não fica sem ela: dê a ela um valor padrão",
			table, c.Quoted, c.Type)
	case c.Kind == "":
		s.Notes = append(s.Notes, bilingual.Errorf("%s.%s is neither written nor compared: a state cannot hold %s",
			"%s.%s não é gravada nem comparada: um estado não guarda %s", table, c.Quoted, c.Type))
	default:
		*to = append(*to, c.Name)
	}
	return nil
}

// way is one way from the keys of events to those of rows.
type way struct {
	column     state.FoundColumn
	prefix     string
	keys, rows int
	named      bool // the prefix sounds like the table
}

// findKey chooses the column and the prefix under which the most keys of events have a row.
func (s *State) findKey(ctx context.Context, q db.Querier, events []sampled) error {
	var ways []way
	byPrefix := rowKeys(events)
	columns := s.columns(func(c state.FoundColumn) bool { return c.Key })
	for _, c := range columns {
		for _, prefix := range slices.Sorted(maps.Keys(byPrefix)) {
			keys := fitting(c, byPrefix[prefix])
			if len(keys) == 0 {
				continue
			}
			w := way{column: c, prefix: prefix, keys: len(keys)}
			w.named = prefix != "" && strings.Contains(name(s.Table), strings.TrimRight(name(prefix), "sy"))
			count := fmt.Sprintf(`select count(*) from %s where %s = any($1::text[]::%s[])`, s.Table, c.Quoted, c.Kind)
			if err := q.QueryRow(ctx, count, keys).Scan(&w.rows); err != nil {
				return fmt.Errorf("%s: %w", s.Table, err)
			}
			ways = append(ways, w)
		}
	}
	if len(ways) == 0 {
		return bilingual.Errorf(
			"%s has no unique column that can hold a key such as %q, or its end; check the events' key, or create a unique index",
			"%s não tem coluna única que guarde uma chave como %q, ou o fim dela; confira a chave dos eventos, ou crie um índice único",
			s.Table, events[0].key)
	}
	// Numbers of another kind of thing find rows too, so the name counts before their count.
	score := func(w way) []int {
		points := map[bool]int{true: 1}
		return []int{min(w.rows, 1), points[w.named && w.rows > 0], w.rows, points[w.prefix == ""], points[w.named], w.keys}
	}
	best := slices.MaxFunc(ways, func(a, b way) int { return slices.Compare(score(a), score(b)) })
	s.Key, s.KeyPrefix, s.Keys, s.Rows = best.column.Name, best.prefix, best.keys, best.rows
	if best.rows == 0 {
		s.Notes = append(s.Notes, bilingual.Errorf(
			"no key of the sample has a row in %s, so key and key_prefix are guesses: check them in the configuration",
			"nenhuma chave da amostra tem linha em %s, e key e key_prefix são palpites: confira-os na configuração", s.Table))
	}
	return nil
}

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
		if m := prefixed.FindStringSubmatch(e.key); m != nil && !anyUUID.MatchString(e.key) {
			prefix := strings.TrimSuffix(m[0], m[1])
			add(prefix, e.key[len(prefix):])
		}
	}
	return all
}

var (
	anyUUID = regexp.MustCompile(`^[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}$`)
	numbers = map[string]*regexp.Regexp{
		"smallint": regexp.MustCompile(`^0*[0-9]{1,4}$`), "integer": regexp.MustCompile(`^0*1?[0-9]{1,9}$`),
		"bigint": regexp.MustCompile(`^0*[1-8]?[0-9]{1,18}$`), "uuid": anyUUID,
	}
)

// fitting returns the keys that a column can be asked for.
func fitting(c state.FoundColumn, keys []string) []string {
	form := numbers[c.Kind]
	return slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return form != nil && !form.MatchString(key) })
}

// keepTypes leaves the handler the types of the events whose keys have a prefix.
func (t *Table) keepTypes(prefix string) {
	t.Handled = slices.DeleteFunc(slices.Clone(t.Types), func(kind Type) bool {
		return !slices.ContainsFunc(t.rows, func(e sampled) bool {
			return e.kind == kind.Name && strings.HasPrefix(e.key, prefix)
		})
	})
}

// addVersion writes the statements for a table whose version is missing, or may be null.
func (s *State) addVersion(nullable []state.FoundColumn) {
	if len(nullable) > 0 {
		s.Alter = fmt.Sprintf("update %[1]s set %[2]s = 0 where %[2]s is null;\n"+
			"alter table %[1]s alter %[2]s set default 0, alter %[2]s set not null;", s.Table, nullable[0].Quoted)
	} else {
		s.Version, s.Unversioned = "version", true
		for len(s.columns(func(c state.FoundColumn) bool { return c.Name == s.Version })) > 0 {
			s.Version = "event_" + s.Version
		}
		s.found.Columns = append(s.found.Columns, state.FoundColumn{Name: s.Version, Quoted: s.Version})
		s.Alter = fmt.Sprintf("alter table %s add column %s bigint not null default 0;", s.Table, s.Version)
	}
	var names, values, sets []string
	for i, column := range slices.Concat([]string{s.Key}, s.Columns, []string{s.Version, s.Touched}) {
		if column == "" {
			continue
		}
		quoted, value := s.quoted(column), fmt.Sprintf("$%d", i+1)
		if column == s.Touched {
			value = "now()"
		}
		names, values, sets = append(names, quoted), append(values, value), append(sets, quoted+" = excluded."+quoted)
	}
	s.Upsert = fmt.Sprintf("insert into %s as t (%s)\nvalues (%s)\non conflict (%s) do update\nset %s\n"+
		"where t.%s < excluded.%[6]s;", s.Table, strings.Join(names, ", "), strings.Join(values, ", "), names[0],
		strings.Join(sets[1:], ", "), s.quoted(s.Version))
}

// Ahead counts the rows with a version that the sampled events of their keys have not reached. Then the column counts
// something else. It says nothing where only a part of a key's events was counted.
func (s *State) Ahead(ctx context.Context, q db.Querier, t *Table) (rows int, err error) {
	if s.Alter != "" || t.Counted() && t.Sampled >= sampleRows {
		return 0, nil
	}
	newest := map[string]int64{}
	for _, e := range t.rows[max(len(t.rows)-sampleRows, 0):] {
		if key, ok := strings.CutPrefix(e.key, s.KeyPrefix); ok {
			newest[key] = max(newest[key], cmp.Or(e.version, newest[key]+1))
		}
	}
	column := s.columns(func(c state.FoundColumn) bool { return c.Name == s.Key })[0]
	keys := fitting(column, slices.Collect(maps.Keys(newest)))
	versions := make([]int64, len(keys))
	for i, key := range keys {
		versions[i] = newest[key]
	}
	err = q.QueryRow(ctx, fmt.Sprintf(`
		select count(*) from unnest($1::text[], $2::bigint[]) e(key, version)
		join %s s on s.%s = e.key::%s and s.%s > e.version`, s.Table, column.Quoted, column.Kind, s.quoted(s.Version)),
		keys, versions).Scan(&rows)
	return rows, err
}
