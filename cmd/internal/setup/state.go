package setup

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/schema/bilingual"
)

// State describes the table of a handler's states.
type State struct {
	Table, Key, Version string
	KeyColumns          []string `json:",omitempty"` // instead of Key
	KeySeparator        string   `json:",omitempty"` // "" is the usual one
	Deleted             string   `json:",omitempty"`
	KeyPrefix           string   `json:",omitempty"`
	Touched             string   `json:",omitempty"`
	Measure             string   `json:",omitempty"`
	Columns             []string
	Children            []Child `json:",omitempty"`
	Fold                bool
	Keys, Rows          int // keys of the sample that the handler gets, and those with a row

	// Alter gives the table its version, and Upsert is how a consumer writes a row. Both are "" if it has one.
	Alter  string `json:",omitempty"`
	Upsert string `json:",omitempty"`

	Unversioned bool    `json:"-"` // it has no column for the version
	Notes       []error `json:"-"`
	Findings    `json:"-"`
	found       state.Found
	way         way
	partial     []uniqueIndex // those that only their condition keeps from being the key
	held        holdings
}

// Usual names of a state's columns, without case.
var (
	versionName = lazy.Regexp(
		`(?i)^_?((last|event|stream|aggregate|ultima)_?){0,2}(version|vers[aã]o(_?(do_?)?evento)?)$|^(last_?)?stream_?position$`)
	touchedName = lazy.Regexp(`(?i)^((last_?)?(updated|modified)(_?(at|on))?|(atualizad|alterad|modificad)[oa]_?em)$`)
	measureName = lazy.Regexp(`(?i)total|amount|balance|valor|saldo`)
)

// StateChoice is what the user has decided of a state.
type StateChoice struct {
	Table    string
	Key      string   // its columns, with commas between them; "" finds them
	Prefix   string   // of the events' keys; "" finds it
	Children []string // tables
}

// DescribeState works out a state's table for the events of t.
func (t *Table) DescribeState(ctx context.Context, q db.Querier, c StateChoice) (*State, error) {
	found, err := state.Inspect(ctx, q, name(t.Bare), c.Table)
	if err != nil {
		return nil, err
	}
	s := &State{Table: found.Name, found: found}
	if err := s.findKey(ctx, q, t, c); err != nil {
		return nil, err
	}
	t.keepTypes(s.KeyPrefix)
	if err := s.countRows(ctx, q, t); err != nil {
		return nil, err
	}
	if err := s.findDeleted(ctx, q, t); err != nil {
		return nil, err
	}
	versions := s.versionColumns()
	if len(versions) > 0 {
		s.Version = versions[0].Name
	}
	s.held = holdingsOf(t, s.way)
	if err := s.findColumns(ctx, q); err != nil {
		return nil, err
	}
	if len(versions) == 0 || !versions[0].NotNull {
		s.addVersion(versions)
	}
	s.decideFold(t)
	return s, s.findChildren(ctx, q, name(t.Bare), c.Children)
}

// versionColumns returns the columns that may hold the version of a row's event.
func (s *State) versionColumns() []state.FoundColumn {
	return s.columns(func(c state.FoundColumn) bool {
		return !s.inKey(c) && versionName().MatchString(c.Name) && slices.Contains(wholeKinds, c.Kind)
	})
}

// findColumns chooses the columns that the handler writes. The others stay the application's.
func (s *State) findColumns(ctx context.Context, q db.Querier) error {
	var writable []state.FoundColumn
	for _, c := range s.found.Columns {
		switch {
		case s.inKey(c) || c.Name == s.Version || c.Name == s.Deleted:
		case s.Touched == "" && touchedName().MatchString(c.Name) && strings.HasPrefix(c.Kind, "timestamp"):
			s.Touched = c.Name
		case s.canWrite(s.Table, c):
			writable = append(writable, c)
		}
	}
	if writable == nil {
		return bilingual.Errorf("%s has no column that a handler could write",
			"%s não tem coluna que um manipulador possa gravar", s.Table)
	}
	left, err := s.held.ungiven(ctx, q, s.way, writable)
	s.Columns = s.without(s.Table, writable, left, false)
	for _, c := range writable {
		if s.Measure == "" && c.Measure && measureName().MatchString(c.Name) && slices.Contains(s.Columns, c.Name) {
			s.Measure = c.Name
		}
	}
	if required := s.othersRequired(); required != nil {
		s.Notes = append(s.Notes, bilingual.Errorf(
			"a new row of %s needs %s, so Reprise checks and repairs the rows that exist, and a key without one fails",
			"uma linha nova de %s precisa de %s, então o Reprise verifica e repara as que existem, e uma chave sem linha falha",
			s.Table, strings.Join(required, ", ")))
	}
	return err
}

// without returns the names of some columns without those that no event gives, and notes these. One that cannot be
// spared stays: a table needs some, and a child's new rows need the required ones.
func (s *State) without(table string, columns []state.FoundColumn, ungiven []string, ofChild bool) (names []string) {
	var left, kept []string
	for _, c := range columns {
		switch indispensable := len(ungiven) == len(columns) || (ofChild && c.Needed); {
		case !slices.Contains(ungiven, c.Name):
			names = append(names, c.Name)
		case indispensable:
			names, kept = append(names, c.Name), append(kept, c.Name)
		default:
			left = append(left, c.Name)
		}
	}
	if left != nil {
		s.Notes = append(s.Notes, bilingual.Errorf(
			"%s: no event holds the values of %s, which stay your application's; add to columns what your handler computes",
			"%s: nenhum evento tem os valores de %s, que ficam com a sua aplicação; ponha em columns o que o manipulador calcula",
			table, strings.Join(left, ", ")))
	}
	if kept != nil {
		s.Notes = append(s.Notes, bilingual.Errorf(
			"%s: no event holds the values of %s, but a row needs them; your handler must compute them, or the table give a default",
			"%s: nenhum evento tem os valores de %s, mas uma linha precisa deles; o manipulador deve calculá-los, ou a tabela dar um padrão",
			table, strings.Join(kept, ", ")))
	}
	return names
}

// othersRequired returns the columns that a new row needs, and that the handler does not write.
func (s *State) othersRequired() (names []string) {
	for _, c := range s.found.Columns {
		written := s.inKey(c) || c.Name == s.Version || c.Name == s.Touched || slices.Contains(s.Columns, c.Name)
		if c.Needed && !written {
			names = append(names, c.Name)
		}
	}
	return names
}

// decideFold chooses a fold if a key has several events, and says why.
func (s *State) decideFold(t *Table) {
	events, several := map[string]int{}, 0
	for _, e := range t.rows {
		if !strings.HasPrefix(e.key, s.KeyPrefix) {
			continue
		}
		if events[e.key]++; events[e.key] == 2 {
			several++
		}
	}
	if s.Fold = several > 0; !s.Fold {
		s.Evidence = append(s.Evidence, bilingual.Errorf(
			"no fold, because each of %d sampled keys has one event, which gives its whole row",
			"sem fold, porque cada uma das %d chaves da amostra tem um evento, que dá a linha inteira", len(events)))
		return
	}
	// The key "versions" is refused without a fold, so the advice takes both away.
	linesOfFold := bilingual.New("fold", "fold")
	if t.Versions() != "" {
		linesOfFold = bilingual.New("fold and versions", "fold e versions")
	}
	s.Evidence = append(s.Evidence, bilingual.Errorf(
		"a fold, because %d of %d sampled keys have several events; if each event has the whole row, remove %w",
		"um fold, porque %d de %d chaves da amostra têm vários eventos; se cada evento tem a linha inteira, tire %w",
		several, len(events), linesOfFold))
	if t.Versions() != replay.Consecutive {
		s.Notes = append(s.Notes, bilingual.Errorf(
			"a fold needs all events of a key; if %s has lost old rows, give the state a snapshot, or remove %w",
			"um fold precisa de todos os eventos de uma chave; se %s perdeu linhas antigas, dê um snapshot ao estado, ou tire %w",
			t.Name, linesOfFold))
	}
}

var wholeKinds = []string{"smallint", "integer", "bigint"}

func (s *State) columns(is func(state.FoundColumn) bool) []state.FoundColumn {
	return slices.DeleteFunc(slices.Clone(s.found.Columns), func(c state.FoundColumn) bool { return !is(c) })
}

func (s *State) column(name string) state.FoundColumn {
	return s.columns(func(c state.FoundColumn) bool { return c.Name == name })[0]
}

func (s *State) quoted(name string) string { return s.column(name).Quoted }

func (s *State) inKey(c state.FoundColumn) bool { return slices.Contains(s.way.names(), c.Name) }

// thing returns what a row is, as the name of its table says it.
func (s *State) thing() string { return strings.TrimSuffix(strings.Join(words(s.Table), ""), "s") }

// canWrite reports whether a handler can write a column, and notes why not.
func (s *State) canWrite(table string, c state.FoundColumn) bool {
	switch {
	case c.Automatic:
		s.Notes = append(s.Notes, bilingual.Errorf("%s.%s is left to the database, which fills it",
			"%s.%s fica com o banco, que a preenche", table, c.Quoted))
	case c.Kind == "":
		s.Notes = append(s.Notes, bilingual.Errorf("%s.%s is neither written nor compared: a state cannot hold %s",
			"%s.%s não é gravada nem comparada: um estado não guarda %s", table, c.Quoted, c.Type))
	default:
		return true
	}
	return false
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
	s.Upsert = s.guardedWrite()
}

// guardedWrite returns the statement with which a consumer writes a row, unless the row is newer. It only updates where
// a new row would need more than the events give.
func (s *State) guardedWrite() string {
	var names, values, upserts, updates []string
	for i, column := range slices.Concat(s.way.names(), s.Columns, []string{s.Version, s.Touched}) {
		if column == "" {
			continue
		}
		quoted, value := s.quoted(column), fmt.Sprintf("$%d", i+1)
		if column == s.Touched {
			value = "now()"
		}
		names, values = append(names, quoted), append(values, value)
		upserts, updates = append(upserts, quoted+" = excluded."+quoted), append(updates, quoted+" = "+value)
	}
	parts, version := len(s.way.columns), s.quoted(s.Version)
	if s.othersRequired() != nil {
		conditions := append(slices.Clone(updates[:parts]), version+" < "+values[parts+len(s.Columns)])
		if s.way.undeleted != "" {
			conditions = append(conditions, s.way.undeleted)
		}
		return fmt.Sprintf("update %s\nset %s\nwhere %s;", s.Table, strings.Join(updates[parts:], ", "),
			strings.Join(conditions, " and "))
	}
	target := "(" + strings.Join(names[:parts], ", ") + ")"
	if s.way.undeleted != "" {
		target += " where " + s.way.undeleted
	}
	return fmt.Sprintf("insert into %s as t (%s)\nvalues (%s)\non conflict %s do update\nset %s\n"+
		"where t.%s < excluded.%[6]s;", s.Table, strings.Join(names, ", "), strings.Join(values, ", "), target,
		strings.Join(upserts[parts:], ", "), version)
}

// Ahead counts the rows with a version that the sampled events of their keys have not reached. Then the column counts
// something else. It says nothing where only a part of a key's events was counted.
func (s *State) Ahead(ctx context.Context, q db.Querier, t *Table) (rows int, err error) {
	if s.Alter != "" || t.Counted() && t.Sampled >= sampleRows {
		return 0, nil
	}
	newest := t.newestVersions(s.KeyPrefix)
	stored, err := s.way.look(ctx, q, slices.Collect(maps.Keys(newest)), "s."+s.quoted(s.Version))
	for _, row := range stored {
		if version, _ := strconv.ParseInt(row.Value, 10, 64); version > newest[row.Key] { // the column is an integer
			rows++
		}
	}
	return rows, err
}
