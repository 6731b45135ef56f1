package config

import (
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"reprise.dev/reprise/batch/replay"
)

// State configures the table of a handler's states.
type State struct {
	Table     string            `toml:"table"`
	Key       string            `toml:"key"`
	KeyPrefix string            `toml:"key_prefix"`
	Version   string            `toml:"version"`
	Touched   string            `toml:"touched"`
	Columns   map[string]string `toml:"columns"`
	Children  map[string]Child  `toml:"children"` // by the name of the list
	Fold      bool              `toml:"fold"`
	Snapshot  *Snapshot         `toml:"snapshot"`
	Versions  string            `toml:"versions"`
	Measure   string            `toml:"measure"`
	Unit      string            `toml:"unit"`
	Places    int               `toml:"places"`
	Word      string            `toml:"word"`

	KeyColumns   []string `toml:"key_columns"` // in place of Key
	KeySeparator string   `toml:"key_separator"`
	Deleted      string   `toml:"deleted"`
	Round        []string `toml:"round"` // those of Columns that round as the database does
}

// Child configures the table of a list in the state.
type Child struct {
	Table   string            `toml:"table"`
	Parent  string            `toml:"parent"`
	Key     []string          `toml:"key"`
	Columns map[string]string `toml:"columns"`

	ParentColumns []string `toml:"parent_columns"` // in place of Parent
	Round         []string `toml:"round"`
}

// Snapshot configures the table from which a fold starts. Names default to those of the state's table.
type Snapshot struct {
	Table   string            `toml:"table"`
	Key     string            `toml:"key"`
	Version string            `toml:"version"`
	Columns map[string]string `toml:"columns"`
}

func (s *State) table() *replay.Table {
	if s == nil {
		return nil
	}
	t := &replay.Table{
		Name: s.Table, Key: s.Key, Version: s.Version, Touched: s.Touched, Fold: s.Fold,
		Snapshot: (*replay.Snapshot)(s.Snapshot), Versions: s.Versions,
		Measure: s.Measure, Unit: s.Unit, Places: s.Places, Word: s.Word,
		KeyPrefix: s.KeyPrefix, Columns: columnsOf(s.Columns, s.Round), Deleted: s.Deleted,
		KeyColumns: append([]string(nil), s.KeyColumns...), KeySeparator: s.KeySeparator,
	}
	for _, name := range slices.Sorted(maps.Keys(s.Children)) {
		c := s.Children[name]
		t.Children = append(t.Children, replay.Child{
			Name: name, Table: c.Table, Parent: c.Parent, Key: append([]string(nil), c.Key...),
			Columns: columnsOf(c.Columns, c.Round), ParentColumns: append([]string(nil), c.ParentColumns...),
		})
	}
	return t
}

func columnsOf(sources map[string]string, rounding []string) (columns []replay.Column) {
	for _, name := range slices.Sorted(maps.Keys(sources)) {
		columns = append(columns, replay.Column{
			Name: name, Source: sources[name], Rounds: slices.Contains(rounding, name),
		})
	}
	return columns
}

// validate checks the state of the handler at where.
func (s *State) validate(p *problems, where string) {
	p.value(!slices.Contains([]string{"", replay.Consecutive, replay.Sparse}, s.Versions), where+".state.versions",
		s.Versions, `"consecutive" or "sparse"`, `"consecutive" ou "sparse"`)
	p.say(s.Versions != "" && !s.Fold, "%s goes with fold = true alone: remove it",
		"%s só vale com fold = true: remova essa chave", where+".state.versions")
	if s.Snapshot != nil {
		s.validateSnapshot(p, where+".state.snapshot")
	}
	for _, name := range slices.Sorted(maps.Keys(s.Children)) {
		c := s.Children[name]
		hasParent := c.Parent != "" || len(c.ParentColumns) > 0
		p.say(c.Parent != "" && len(c.ParentColumns) > 0, "%s.state.children.%s: write either parent or parent_columns",
			"%s.state.children.%s: escreva parent ou parent_columns, não os dois", where, name)
		validateRound(p, where+".state.children."+name, c.Round, c.Columns)
		p.say(c.Table == "" || !hasParent || len(c.Columns) == 0,
			"%s.state.children.%s needs table, parent (the column with the parent's key) and columns",
			"%s.state.children.%s precisa de table, parent (a coluna com a chave da linha-mãe) e columns", where, name)
	}
	for _, key := range [...]struct{ name, value string }{
		{"table", s.Table},
		{"key", s.Key + strings.Join(s.KeyColumns, "")},
		{"version", s.Version},
	} {
		p.say(key.value == "", "%s.state.%s is missing", "falta %s.state.%s", where, key.name)
	}
	s.validateKey(p, where+".state")
	validateRound(p, where+".state", s.Round, s.Columns)
	p.say(len(s.Columns) == 0,
		`%s.state.columns: name the columns that the state is written to, as in { total = "" }`,
		`%s.state.columns: diga em que colunas o estado é gravado, como em { total = "" }`,
		where,
	)
}

func (s *State) validateKey(p *problems, where string) {
	p.say(s.Key != "" && len(s.KeyColumns) > 0, "%s: write either key or key_columns",
		"%s: escreva key ou key_columns, não os dois", where)
	p.say(s.KeySeparator != "" && len(s.KeyColumns) < 2, "%s.key_separator goes with several key_columns alone",
		"%s.key_separator só vale com várias key_columns", where)
	p.value(utf8.RuneCountInString(s.KeySeparator) > 1, where+".key_separator", s.KeySeparator,
		"one character", "um só caractere")
}

func validateRound(p *problems, where string, rounding []string, columns map[string]string) {
	for _, name := range rounding {
		_, known := columns[name]
		p.say(!known, "%s.round: %s is not among its columns", "%s.round: %s não está entre as colunas", where, name)
	}
}

func (s *State) validateSnapshot(p *problems, where string) {
	p.say(!s.Fold, "%s goes with fold = true alone", "%s só vale com fold = true", where)
	p.say(s.Snapshot.Table == "", "%s.table is missing", "falta %s.table", where)
	for _, name := range slices.Sorted(maps.Keys(s.Snapshot.Columns)) {
		_, known := s.Columns[name]
		_, list := s.Children[name]
		p.say(!known && !list,
			"%s.columns: %s is no column of the state",
			"%s.columns: %s não é uma coluna do estado",
			where, name,
		)
	}
}
