// Package file reads a repair file: a query for rows, and the steps that happen for each of them.
//
//	rows = "select id, email, cents from orders where not refunded"
//
//	[[step]]
//	name = "refund"
//	url = "https://payments.example.com/refunds"
//
// A step is a kind of effect together with its provider, so package config checks its keys. This package turns the file
// into a configuration, and gives each error its line. Package planner finds the rows.
package file

import (
	"cmp"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/base/heading"

	"github.com/BurntSushi/toml"

	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/batch/config"
	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/repair/rowquery"
	"reprise.dev/reprise/schema/bilingual"
)

// Suffix ends the name of a repair file.
const Suffix = ".toml"

// File is a repair file whose keys are valid. [File.CheckColumns] compares it with its query.
type File struct {
	Path string
	// Name is part of every key of the repair in the ledger.
	Name  string
	Rows  rowquery.Query
	Reads []*Read
	Steps []*Step
	// Warnings are settings that are valid but risky.
	Warnings []error

	main  *config.Config
	tree  map[string]any
	lines map[string]int
	// writtenAt has the times of the file and of its programs, by their paths.
	writtenAt map[string]time.Time
	// quickestAsking is the least time that [File.AskAgain] has taken, as a [time.Duration].
	quickestAsking atomic.Int64
	ownWrites      atomic.Pointer[OwnWrites]
}

// Names become parts of kinds of effect, and of the ids of replays.
var (
	repairName = lazy.Regexp(`^[a-z0-9][a-z0-9_-]{0,49}$`)
	stepName   = lazy.Regexp(`^[a-z][a-z0-9_-]{0,49}$`)
)

// IsAt reports whether a path leads to a repair file, and not to a configuration. It does not look into a pipe, because
// the text would then be gone for the next reader.
func IsAt(path string) bool {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return false
	}
	text, _ := os.ReadFile(path) // The reader of configurations names that error.
	if _, err := entriesOf(string(text)); err != nil || len(text) > mostBytes {
		return true // Only [Load] refuses such a file quickly.
	}
	var tree map[string]any
	_, err := toml.Decode(string(text), &tree)
	return err == nil && (tree["rows"] != nil || tree["step"] != nil)
}

// Load reads a file. main is the main configuration, whose providers a step may name. Like that one, the file is
// refused if other users may change it, because it decides where secrets are sent.
func Load(path string, main *config.Config) (*File, error) {
	if info, err := os.Stat(path); err == nil && info.Size() > mostBytes {
		return nil, bilingual.Errorf("%s is larger than %d MB: load a long list into a table, and select from that",
			"%s tem mais de %d MB: carregue uma lista longa em uma tabela, e selecione dela", path, mostBytes>>20)
	}
	text, err := secret.ReadTrusted(path)
	if err != nil {
		return nil, err
	}
	entries, err := entriesOf(strings.TrimPrefix(text, "\ufeff"))
	if err := cmp.Or(err, refuseSingleBrackets(entries)); err != nil {
		return nil, bilingual.Errorf("%s, %w", "%s, %w", path, err)
	}
	f := &File{Path: path, main: main}
	if _, err := toml.Decode(text, &f.tree); err != nil {
		// Package config words a syntax error without the line's value, which may be a secret.
		_, err = config.Parse(text)
		return nil, bilingual.Errorf("%s, %w", "%s, %w", path, err)
	}
	f.lines = linesOfKeys(entries)
	f.noteVersions()
	if err := errors.Join(f.readHead(), f.readReads(), f.readSteps()); err != nil {
		return nil, err
	}
	f.connectProviders()
	return f, nil
}

func (f *File) readHead() error {
	var problems []error
	for _, key := range slices.Sorted(maps.Keys(f.tree)) {
		// The key "strict" means nothing, because every doubt stops every file.
		if !slices.Contains([]string{"name", "strict", "rows", "read", "step"}, key) {
			problems = append(problems, f.errorAt(key, bilingual.Errorf(
				"unknown key %s; a repair file has name, rows, [[read]] and [[step]]",
				"chave desconhecida %s; um arquivo de reparo tem name, rows, [[read]] e [[step]]", key)))
		}
	}
	f.Name = strings.TrimSuffix(filepath.Base(f.Path), Suffix)
	if !repairName().MatchString(f.Name) { // INC-4711.toml is the repair inc-4711.
		words := strings.Split(f.Name, "-")
		for i, word := range words {
			words[i] = heading.Snake(word)
		}
		f.Name = strings.Join(words, "-")
	}
	if given, isGiven := f.tree["name"]; isGiven {
		f.Name, _ = given.(string)
	}
	if err := checkName(f.Name); err != nil {
		problems = append(problems, f.errorAt("name", err))
	}
	rows, _ := f.tree["rows"].(string)
	f.Rows = rowquery.Query(rows)
	if strings.TrimSpace(rows) == "" {
		problems = append(problems, f.errorAt("rows", bilingual.New(
			`before the first [[step]], say which rows to repair: rows = "select id, … from …"`,
			`antes do primeiro [[step]], diga quais linhas reparar: rows = "select id, … from …"`)))
	}
	return errors.Join(problems...)
}

func checkName(name string) error {
	if repairName().MatchString(name) {
		return nil
	}
	return bilingual.Errorf(
		`%q cannot name a repair: use at most 50 small letters, digits, "_" and "-", as the file's name or in name = "…"`,
		`%q não serve como nome de reparo: use até 50 letras minúsculas, dígitos, "_" e "-", no nome do arquivo ou em name = "…"`,
		name)
}

// ErrorInRows gives a fault of the query, or of a row that it has found, the query's line.
func (f *File) ErrorInRows(err error) error {
	return f.errorAt("rows", bilingual.Errorf("rows: %w", "rows: %w", withOddSpace(err, string(f.Rows))))
}

// BlameRows gives an error the query's line, if the query is at fault.
func (f *File) BlameRows(err error) error {
	if errors.Is(err, record.ErrUsage) {
		return f.ErrorInRows(err)
	}
	return err
}

// AllSteps returns the steps, each followed by its undo if it has one.
func (f *File) AllSteps() (all []*Step) {
	for _, step := range f.Steps {
		all = append(all, step)
		if step.Undo != nil {
			all = append(all, step.Undo)
		}
	}
	return all
}

// Statements returns the SQL of the steps and undos that have some, by their kinds.
func (f *File) Statements() map[string]string {
	statements := map[string]string{}
	for _, step := range f.AllSteps() {
		if step.IsStatement() {
			statements[step.Kind] = step.Provider.Statement
		}
	}
	return statements
}

// GroupColumns returns the columns that steps name in "per".
func (f *File) GroupColumns() (columns []string) {
	for _, step := range f.Steps {
		if step.Per != "" && !slices.Contains(columns, step.Per) {
			columns = append(columns, step.Per)
		}
	}
	return columns
}

// UndoesGroups reports whether a step with "per" has an undo. Such a file is undone only as a whole.
func (f *File) UndoesGroups() bool {
	return slices.ContainsFunc(f.Steps, func(step *Step) bool { return step.Per != "" && step.Undo != nil })
}

// Config returns the configuration under which the repair runs. It lacks the main one's handlers, sources and
// schedules, so that a repair needs none of their secrets, and does none of their work.
func (f *File) Config() *config.Config {
	c := config.Default()
	main := f.main
	c.Path = f.Path
	c.Database = main.Database
	c.Schema = main.Schema
	c.Environment = main.Environment
	c.Zone = main.Zone
	c.Language = main.Language
	c.Theme = main.Theme
	c.Mouse = main.Mouse
	c.Keys = main.Keys
	c.Commands = main.Commands
	c.Run = main.Run
	c.Ledger = main.Ledger
	c.Review = main.Review
	c.Audit = main.Audit
	c.Telemetry = main.Telemetry
	c.Report = main.Report
	c.Mail = main.Mail
	c.Webhook = main.Webhook
	c.Warnings = slices.Concat(main.Warnings, f.Warnings)
	c.Effects = map[string]config.Effect{}
	c.Providers = map[string]provider.Config{}
	for _, step := range f.AllSteps() {
		c.Effects[step.Kind] = step.Effect
		c.Providers[step.Kind] = step.Provider
	}
	return &c
}
