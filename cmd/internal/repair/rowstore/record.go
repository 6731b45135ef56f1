package rowstore

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/facts"
	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/slips"
)

// List is one of a repair's lists of events. Its name ends their type.
type List string

// The lists, in the sequence of their positions.
const (
	Rows         List = "rows"
	Groups       List = "groups"
	UndoOfGroups List = "undo-groups"
	UndoOfRows   List = "undo"
)

// Lists has all lists.
var Lists = []List{Rows, Groups, UndoOfGroups, UndoOfRows}

// IsUndo reports whether the list's events take steps back.
func (l List) IsUndo() bool { return l == UndoOfGroups || l == UndoOfRows }

func (l List) IsOfGroups() bool { return l == Groups || l == UndoOfGroups }

const (
	// MostRows is the greatest number of events in a list.
	MostRows = 20_000_000
	// positionsOfList leaves room to raise that limit.
	positionsOfList = 100_000_000
)

// Record is a repair's row in the table reparo.
type Record struct {
	Name      string
	First     int64
	CreatedAt time.Time
	// Steps has every step that a plan has had, by its kind.
	Steps map[string]RecordedStep
	Lists map[List]recordedList
}

type RecordedStep struct {
	Per                 string `json:",omitempty"`
	IsStatement, IsUndo bool
	// Signatures has one for each form that the step has had.
	Signatures []string
	// Signature and Address are those of the newest form, and Addresses has each URL that the step has had.
	Signature string   `json:",omitempty"`
	Address   string   `json:",omitempty"`
	Addresses []string `json:",omitempty"`
	// Receipt is its place in the answer, so that the export finds it once the file has lost the step.
	Receipt provider.Sign `json:",omitempty"`
	// MatchedAt is nil until somebody gives an export for the step's log. Then it is the GrownAt of the step's list as
	// the export has met it, or zero while it has met none.
	MatchedAt *time.Time `json:",omitempty"`
	// KeyMark and RenewsKeys decide the keys that a step with "like" sends. A mark never changes once it may be in use.
	KeyMark    string `json:",omitempty"`
	RenewsKeys bool   `json:",omitempty"`
	// KeyWindow is how long the provider remembers a key, if that is known.
	KeyWindow time.Duration `json:",omitempty"`
	// These are for a reviewer without the file. Unsummed has the columns that are no amounts of the step, and
	// IsReceiptUnused says that no other step reads its receipt or its answer.
	Unsummed        []string `json:",omitempty"`
	IsReceiptUnused bool     `json:",omitempty"`
	// RequestsToDo and RequestsDone are the sums of the last count, where they are not those of a column.
	RequestsToDo, RequestsDone facts.Sums `json:",omitempty"`
	// Tables are those that a statement writes.
	Tables []string `json:",omitempty"`
	// Slips is written by package slips.
	Slips slips.Record `json:",omitzero"`
}

type recordedList struct {
	Events int64
	// GrownAt is like ChangedAt, but for the plans that have only lost events.
	ChangedAt, GrownAt time.Time
	// MendedAt is when a reviewer last gave one of its events new values.
	MendedAt time.Time
	// OrderBy is the clause by which the rows stand in the list. IsOutOfSequence says that the query wants another
	// sequence by now.
	OrderBy         *string
	IsOutOfSequence bool
	// ShownRedo is a digest of the redo that was shown last, until somebody agrees to one.
	ShownRedo string
	// Query is the digest of the query that has given the rows which have not begun their values.
	Query string
	// ColumnTypes has the columns of the newest plan whose types are PostgreSQL's own, for a reviewer without the file.
	ColumnTypes map[string]uint32
	// ReadColumns has every column that a read has given, and UnseenMembers what no answer for the newest plan has had.
	ReadColumns   map[string]string
	UnseenMembers []string
	// OtherUnseenMembers has those that release 0.7.0 did not doubt, for their spelling or as some answer had them.
	OtherUnseenMembers []string
	// LeavingSteps has each set of steps that has taken a row out of a query, after the digest of that query.
	LeavingSteps []string
	// JoinedAt is when a row last joined the plan after statements had run that may have changed its values.
	JoinedAt time.Time
}

const recordsSQL = `
	select nome as name, primeira as first, criado_em as created_at, passos as steps, listas as lists from reparo`

// ReadRecord returns an empty record for a repair that was never planned.
func ReadRecord(ctx context.Context, q db.Querier, name, lock string) (Record, error) {
	found, err := db.One[Record](ctx, q, recordsSQL+` where nome = $1 `+lock, name)
	if db.IsNoRows(err) {
		return Record{Name: name}, nil
	}
	if err != nil {
		return found, fmt.Errorf("read the record of repair %s: %w", name, err)
	}
	return found, nil
}

func (r Record) FirstOf(list List) int64 {
	return r.First + int64(slices.Index(Lists, list))*positionsOfList
}

func (r Record) listAt(position int64) List { return Lists[(position-r.First)/positionsOfList] }

func WithText(texts []string, added string) []string {
	if added == "" || slices.Contains(texts, added) {
		return texts
	}
	return append(slices.Clip(texts), added)
}

// WithTextForNulls gives a type to the columns of reads that no row has had a value for.
func WithTextForNulls(types map[string]string) map[string]string {
	known := map[string]string{}
	for name, sort := range types {
		known[name] = cmp.Or(sort, "text")
	}
	return known
}
