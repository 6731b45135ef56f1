package rowstore

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/record/facts"
	"reprise.dev/reprise/batch/record/slips"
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
	// positionsOfList is how many positions each list has for itself. It leaves room to raise [MostRows].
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
	// Receipt is the receipt's place in the step's answer. The record keeps it, so that the list for finance still
	// finds the receipts of a step that the file no longer has.
	Receipt provider.Sign `json:",omitempty"`
	// MatchedAt is nil until somebody gives an export for the step's log. It is then the GrownAt that the step's list
	// had when the export was matched with it, or zero if the export has not been matched with that list yet.
	MatchedAt *time.Time `json:",omitempty"`
	// UnreadUntil is the time of the last message in an export that has shown steps as sent, and that no run
	// has recorded.
	UnreadUntil time.Time `json:",omitzero"`
	// KeyMark and RenewsKeys decide the keys that a request sends. A mark never changes once it may be in use.
	KeyMark    string `json:",omitempty"`
	RenewsKeys bool   `json:",omitempty"`
	// KeyWindow is how long the provider remembers a key, if that is known.
	KeyWindow time.Duration `json:",omitempty"`
	// Unsummed and IsReceiptUnused are stored for a reviewer who does not have the file. Unsummed has the numeric
	// columns that are no amounts of the step, and IsReceiptUnused says that no other step reads its receipt or its
	// answer.
	Unsummed        []string `json:",omitempty"`
	IsReceiptUnused bool     `json:",omitempty"`
	// RequestsToDo and RequestsDone are the sums in the step's requests at the last count. They have only the sums that
	// differ from those of the columns.
	RequestsToDo, RequestsDone facts.Sums `json:",omitempty"`
	// Tables are those that a statement writes.
	Tables []string `json:",omitempty"`
	// Slips is written by package slips.
	Slips slips.Record `json:",omitzero"`
}

type recordedList struct {
	Events int64
	// ChangedAt is when a plan last changed the list. GrownAt is when one last added an event or gave one other values,
	// so a plan that only loses events does not move it.
	ChangedAt, GrownAt time.Time
	// MendedAt is when a reviewer last gave one of its events new values.
	MendedAt time.Time
	// OrderBy is the clause by which the rows stand in the list. IsOutOfSequence says that the query wants another
	// sequence by now.
	OrderBy         *string
	IsOutOfSequence bool
	// ShownRedo is a digest of the redo that was shown last, until somebody agrees to one.
	ShownRedo string
	// Query is the digest of the newest plan's query. The rows that have not begun have their values from it.
	Query string
	// ColumnTypes has the columns of the newest plan whose types are PostgreSQL's own, for a reviewer without the file.
	ColumnTypes map[string]uint32
	// ReadColumns has every column that a read has given, and UnseenMembers what no answer for the newest plan has had.
	ReadColumns   map[string]string
	UnseenMembers []string
	storedMembers
	// FindingsOfReads has the other doubts that the reads for the newest plan have shown.
	FindingsOfReads []slips.Finding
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

// WithTextForNulls returns the types of the reads' columns, with "text" for each column that has been null in every
// row.
func WithTextForNulls(types map[string]string) map[string]string {
	known := map[string]string{}
	for name, sort := range types {
		known[name] = cmp.Or(sort, "text")
	}
	return known
}
