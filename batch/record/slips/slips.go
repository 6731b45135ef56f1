// Package slips names the signs of a mistake in a repair file, and decides which of them stop a run.
//
// A fault shows that the file cannot do what its plan says. A doubt may be meant. Either stops the repair until
// somebody mends the file, or accepts it by its name.
//
// The plan finds most of them in the requests that it computes. A statement shows the others when it runs, and is then
// rolled back.
package slips

import (
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/schema/bilingual"
)

// Name is what a person writes after --accept.
type Name string

// These names are used in several places. Any other has no constant, so its detector spells it.
const (
	SharedRows    Name = "fault:shared-rows"
	MissingMember Name = "fault:missing-member"

	InexactAmount  Name = "doubt:inexact-amount"
	NullNumber     Name = "doubt:null-number"
	AbsentMember   Name = "doubt:absent-member"
	EqualRequests  Name = "doubt:equal-requests"
	NoChange       Name = "doubt:no-change"
	ManyRows       Name = "doubt:many-rows"
	Cascade        Name = "doubt:cascade"
	UnstableID     Name = "doubt:unstable-id"
	Placeholder    Name = "doubt:placeholder"
	PathValue      Name = "doubt:path-value"
	JSONText       Name = "doubt:json-text"
	ChangedValues  Name = "doubt:changed-values"
	ExportColumn   Name = "doubt:export-column"
	AddedStep      Name = "doubt:added-step"
	LateRow        Name = "doubt:late-row"
	UndoneGroup    Name = "doubt:undone-group"
	OtherRepair    Name = "doubt:other-repair"
	AnswerMember   Name = "doubt:answer-member"
	ChangedReading Name = "doubt:changed-reading"
	ChangedID      Name = "doubt:changed-id"
	ReplacedStep   Name = "doubt:replaced-step"
	EmptyGroups    Name = "doubt:empty-groups"
	ForgottenRun   Name = "doubt:forgotten-run"

	CheckedProvider Name = "doubt:checked-provider"
	SentByReplay    Name = "doubt:sent-by-replay"
)

// slip returns the name's line of the table. A name without one was stored by a later release.
func (n Name) slip() slip {
	if at := slices.IndexFunc(table, func(line slip) bool { return line.name == n }); at >= 0 {
		return table[at]
	}
	return slip{n, "this release has no explanation for it", "esta versão não tem explicação para isso"}
}

// Acceptable returns the names that a person can accept. A missing member is not one, because a default says it better.
func Acceptable() (names []Name) {
	for _, line := range table {
		if line.name != MissingMember {
			names = append(names, line.name)
		}
	}
	return slices.Sorted(slices.Values(names))
}

// IsName reports whether a word has the form of a [Name], whether or not this release knows it.
func IsName(word string) bool { return Name(word).IsFault() || strings.HasPrefix(word, "doubt:") }

// IsRaisedBySending reports whether no plan can show the name, because only a step that runs does.
func (n Name) IsRaisedBySending() bool {
	return slices.Contains([]Name{SharedRows, ManyRows, NoChange, Cascade, ChangedReading}, n)
}

// IsFault reports whether the name is that of a fault.
func (n Name) IsFault() bool { return strings.HasPrefix(string(n), "fault:") }

// Stops reports whether nothing may be sent, given the names that a person has accepted.
func (n Name) Stops(accepted []string) bool {
	return n == MissingMember || !slices.Contains(accepted, string(n))
}

// Finding is a fault or a doubt with its evidence.
type Finding struct {
	Name Name
	// Kind is that of the step. It is empty for a finding about the whole plan.
	Kind string `json:",omitempty"`
	// Count is the number of rows or groups that show it. Row is the first of them.
	Count   int64  `json:",omitempty"`
	Row     string `json:",omitempty"`
	Example string `json:",omitempty"`
}

// Explain returns the finding's name, cause, cure and example, in both languages.
func (f Finding) Explain() error {
	line := f.Name.slip()
	said := bilingual.New(line.english, line.portuguese)
	if _, step, hasStep := strings.Cut(f.Kind, "."); hasStep {
		said = bilingual.Errorf("in step %s, %w", "no passo %s, %w", step, said)
	}
	switch {
	case f.Row != "" && f.Count > 1:
		said = bilingual.Errorf("%w. For %s and %d more: %s", "%w. Para %s e mais %d: %s", said, f.Row, f.Count-1, f.Example)
	case f.Row != "":
		said = bilingual.Errorf("%w. For %s: %s", "%w. Para %s: %s", said, f.Row, f.Example)
	case f.Example != "":
		said = bilingual.Errorf("%w. Found: %s", "%w. Encontrado: %s", said, f.Example)
	}
	return bilingual.Errorf("%s: %w", "%s: %w", f.Name, said)
}

// RolledBackError ends a run whose statement has shown a finding that stops it.
type RolledBackError struct{ Finding Finding }

func (e RolledBackError) Error() string { return e.Unwrap().Error() }

// Unwrap returns the text in both languages.
func (e RolledBackError) Unwrap() error {
	return bilingual.Errorf("%w. The statement was rolled back. If it is meant, run the repair with --accept %s",
		"%w. O comando foi desfeito. Se é de propósito, execute o reparo com --accept %s",
		e.Finding.Explain(), e.Finding.Name)
}

// Step is what a provider has to know of the repair file in which it stands.
type Step struct {
	// Rows is the file's query, and Per the column of the step's groups, if it has one.
	Rows, Per string
	// Repair is the name of the repair.
	Repair string
	// HasOnlyGroups says that all steps of the file have "per".
	HasOnlyGroups bool
	// Peers returns what the step would get for some other planned rows than that of an effect.
	Peers func(ctx context.Context, tx pgx.Tx, key string) (contents []json.RawMessage, err error)
	// FindChanges is nil unless the step is a statement that may follow a request. It compares the content of an effect
	// with today's row of the query, which may be nil, and returns what others have changed in the columns that it or a
	// later statement uses.
	FindChanges func(ctx context.Context, key string, content, today json.RawMessage) ([]Change, error)
	// Undone is nil unless the step is an undo. It returns the step that each of some effects takes back.
	Undone func(ctx context.Context, keys []string) ([]UndoneStep, error)
	// TypedRows is nil unless the file has reads. It returns a query that also has their columns, for its types alone.
	TypedRows func(ctx context.Context) (string, error)
	// AwaitsReads says that those types may be unknown or outdated, because the plan is still to be made.
	AwaitsReads bool
	// Provider is the name of the main configuration's provider, if the step uses one.
	Provider string
	// CollectRows notes the rows that steps have written in handlers' tables. It is nil if this host knows no such
	// table.
	CollectRows func(ctx context.Context, pool *pgxpool.Pool) error
	// NoteRows does that for one transaction of the step, before it commits. It is nil likewise.
	NoteRows func(ctx context.Context, tx pgx.Tx, noted NotedStep) error
	// Report gets what the statement has shown, unless it is nil. It is called concurrently.
	Report func(Finding)
}

// TestModeMember marks the context of a step's request that has left with a test key, or to a host for tests.
const TestModeMember = "test mode"

// NotedStep is a transaction in which a step has run, and which has yet to commit.
type NotedStep struct {
	// Number is that of its row in the table reparo_transacao.
	Number int64
	// InProgress has the values that xmin may have in the rows that it has written.
	InProgress []int64
	// Values has the JSON objects that the statement has got and returned.
	Values [][]byte
}

// Sequence says how the rows of a repair file follow each other. A row that waits for a retry always holds the later
// rows of its sequence.
type Sequence struct {
	IsKept bool
	// Path leads to the value that names a row's sequence in the payload of its event. It is nil if there is only one.
	Path                         []string
	HoldsAtDoubt, HoldsAtRefusal bool
}
