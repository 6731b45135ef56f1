package replay

import (
	"context"
	"encoding/json"
)

// Handler is the extension point. It interprets events: for the types that it takes it returns the new state and the
// wanted effects. A handler must be pure: the same event gives the same result, on any host, at any time.
type Handler interface {
	// Name is the handler's name in configuration, queue and reports.
	Name() string
	// Types are the event types that it takes; other events in scope are skipped and counted.
	Types() []string
	// Kinds are the kinds of effect that it may return.
	Kinds() []string
	// State is the table that holds the states; nil: the handler has effects only.
	State() *Table
	// Meaning lists everything else that determines the results, such as options or the text of a program. It must not
	// hold secrets. Give it a version that you raise whenever the code returns other results: hosts then do not mix the
	// two, and nobody approves a simulation of the old one by mistake.
	Meaning() map[string]string
	// Project returns one result for each event, in order. A result must not depend on the other events of the call.
	// The payloads belong to the caller and change after the call. An error concerns the call, not an event: the caller
	// repeats it.
	Project(ctx context.Context, events []Event) ([]Result, error)
}

// Result is the handler's result for one event.
type Result struct {
	// State is the new state of the event's key: an integer (int64) if the table has no other value, else an object
	// (map[string]any or json.RawMessage) with a member for each column. nil: the event changes no state.
	State   any
	Effects []Wanted
	// Skip is an optional reason why the event has neither state nor effects.
	Skip string
	// Err says why the event cannot be processed. It is recorded with the event's position, and the replay ends
	// partial.
	Err error
	// Differs reports that the handler's other arithmetic (exact against IEEE) gives another state.
	Differs bool
	// Delete removes the row of the event's key, and a fold starts anew. It excludes State and Skip.
	Delete bool
}

// Wanted is an effect that an event requires.
type Wanted struct {
	Kind    string
	Part    string // distinguishes several effects of one kind, such as the seller's id; "" for a single one
	Content json.RawMessage
}

// Each applies project to each event, for handlers that process events one by one.
func Each(events []Event, project func(Event) Result) ([]Result, error) {
	results := make([]Result, len(events))
	for i, e := range events {
		results[i] = project(e)
	}
	return results, nil
}

// Table describes the table of a handler's states, with one row for each key. Names are those of the database.
type Table struct {
	Name    string // as written in SQL, with its schema if necessary
	Key     string // column of the key
	Version string // column of the event version behind the row; an older event never overwrites a newer one
	Touched string // column for the time of the last write, or ""
	Columns []Column

	// KeyColumns takes the place of Key for a key of several columns. An event's key has their values in this sequence,
	// with KeySeparator between them: one character, or "/" if it is empty.
	KeyColumns   []string `json:",omitempty"`
	KeySeparator string   `json:",omitempty"`
	// Deleted is the column with which the application marks a row as deleted; "": it has none.
	Deleted string `json:",omitempty"`
	// KeyPrefix is the start of each event's key that the row's key lacks: with "order-", order-7 is row 7.
	KeyPrefix string `json:",omitempty"`
	// Children are the lists of a state whose items are rows of other tables.
	Children []Child `json:",omitempty"`

	// Fold: the state results from all archived events of a key, applied in the order of their versions. The handler
	// receives the previous state with each event.
	Fold bool
	// Snapshot is the starting point of a fold; nil: each key starts before its first event.
	Snapshot *Snapshot `json:",omitempty"`
	// Versions says how the source of a fold numbers a key's events: [Consecutive], [Sparse], or "" to tell from the
	// archive.
	Versions string `json:",omitempty"`

	Measure string // the column whose changes are summed up, or ""
	Unit    string // prefix of the measure's numbers, such as "R$"
	Places  int    // decimal places of the measure beyond those of its column: 2 for cents
	Word    string // name of a key, such as "account"; "": an order
}

// Values of [Table.Versions].
const (
	Consecutive = "consecutive" // 1, 2, 3: a skipped version is a missing event
	Sparse      = "sparse"      // any rising numbers
)

// Snapshot is a table with the state of each key at some version. A fold continues from there and does not need the
// events up to that version. Columns without an entry have the same names as in the state's own table, and all have the
// same types.
type Snapshot struct {
	Table   string // as written in SQL
	Key     string
	Version string            // of the last event in the state
	Columns map[string]string // names here, by the names in the state's table
}

// Child describes the table of a list in a state, such as the lines of an order. Its rows are written with their
// parent, under its version.
type Child struct {
	Name    string   // of the list in [Result.State]
	Table   string   // as written in SQL
	Parent  string   // column that holds the key of the parent's row
	Key     []string // those of Columns that tell the rows of one parent apart; none: a changed row is replaced
	Columns []Column // their sources are paths in an item

	// ParentColumns takes the place of Parent if the parent has [Table.KeyColumns], in the sequence of those.
	ParentColumns []string `json:",omitempty"`
}

// Column is one value of a state.
type Column struct {
	Name   string
	Source string // path of its member in [Result.State]; "": Name
	// Rounds lets the column take a number with more digits, which is rounded as the database would.
	Rounds bool `json:",omitempty"`
}
