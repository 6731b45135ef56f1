package slips

import (
	"context"
	"encoding/json"
)

// WatchedRow is a planned row, or a group, that has to be read again just before its first step or a retry of that.
// One call of that step uses it at a time.
type WatchedRow interface {
	// Confirm says whether the step may begin. It calls hasTurn, at least once, as soon as no rate keeps its reads
	// waiting any more. Unless asksQuery is set, the query may be left to [WatchedRow.Judge].
	Confirm(ctx context.Context, asksQuery bool, hasTurn func()) (RowVerdict, error)
	// Release tells the rows that share a read with this one that its step has ended.
	Release()
	// IDs returns those for which a statement has to ask the query, inside its own transaction.
	IDs() []string
	// Judge reports whether the query's rows for those ids are as planned.
	Judge(found map[string]json.RawMessage) bool
	// IsReadAlone says that the statement for one row may change another, so that each is read after the one before it
	// has been written.
	IsReadAlone() bool
}

// RowVerdict is what the last reading of a [WatchedRow] means for its step.
type RowVerdict struct {
	// IsLeft says that the step must not begin.
	IsLeft bool
	// Readings is set if the row has changed before a retry. It has the planned reading and today's, for a reviewer.
	Readings json.RawMessage
}

// Change is a value that somebody else has written, and that a statement would overwrite. A refusal stores it.
type Change struct {
	// Row is the key of a table's row. It is empty for the planned row.
	Row      json.RawMessage `json:"row,omitempty"`
	Column   string          `json:"column"`
	Expected json.RawMessage `json:"expected"`
	Found    json.RawMessage `json:"found"`
}

// UndoneStep is a step as it has run for one row or group.
type UndoneStep struct {
	Step *Step
	// Statement is the text that ran, or "" for a request. Quoted has the names of the values of earlier steps.
	Statement string
	Quoted    []string
	// Key, Content and Context are those of its effect.
	Key              string
	Content, Context json.RawMessage
}
