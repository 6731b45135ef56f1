// Package feed is the contract between package source and the readers of tables and topics. A reader knows its log
// and its cursor. Leases, decoding, positions and the archive are not its concern.
package feed

import (
	"context"
	"encoding/json"
)

// A batch ends with the message that reaches one of these limits.
const (
	MaxMessages = 10_000
	MaxBytes    = 4 << 20
)

// Log is a table or a topic. Its errors never contain a secret.
type Log interface {
	// Follow reads what comes after a cursor; after nil, everything.
	Follow(ctx context.Context, cursor json.RawMessage) (Reader, error)
	// Reread reads from the oldest message that is left up to a cursor, and is then caught up.
	Reread(ctx context.Context, cursor json.RawMessage) (Reader, error)
	// Try connects, and returns why the log cannot be read. It reads no message.
	Try(ctx context.Context) error
}

// Reader reads committed messages. All its calls get the context that opened it. After an error it is closed, and
// another one starts from the stored cursor.
type Reader interface {
	// Read returns the next batch, which may be empty, within a few seconds. Unless that is caught up or waits, the
	// next call follows at once. The error may be a [*LossError].
	Read(ctx context.Context) (Batch, error)
	Close()
}

// Batch is archived in one transaction with its cursor, while the next one is read: the two share no memory.
type Batch struct {
	Messages []Message
	Cursor   json.RawMessage // after these messages; never nil
	Behind   int64           // estimate of the messages that are left
	// CaughtUp: the reader has reached an end that the log had since it was opened, or last caught up. A single pull
	// stops there, so it must become true however fast others write.
	CaughtUp bool
	Waiting  error // what keeps the reader from going on, such as an open transaction; a single pull stops too
	Warning  error // what a person should know, though the reader goes on
	Missed   error // why rows may have escaped the reader, which goes on; a person has to close that
	// Unordered: writers take their numbers in advance, so the times of rows tell their order, and numbers only ties.
	Unordered bool
	// Generation goes before ids that are made of offsets. It is empty unless an earlier release pinned one.
	Generation string
}

// Message is one row or record.
type Message struct {
	Document []byte // as an export has it: row_to_json, kcat -J
	Offset   string // where a person finds it
	Backfill bool   // it was in the log when the cursor was nil
	Again    bool   // it may have been delivered before
	// Number is its number in a table, and Unused counts the numbers just before it that have no row.
	Number, Unused int64
	// Rank is its place in a table's order, which it may share with others unless it is Sole. It is 0 in a topic.
	Rank int64
	Sole bool
	Late bool // it has turned up in a gap, so only its time tells its place
}

// LossError stops a source until a person accepts that messages may be lost.
type LossError struct {
	Reason error           // in both languages
	Resume json.RawMessage // the cursor from then on; nil starts another backfill
}

func (l *LossError) Error() string { return l.Reason.Error() }

func (l *LossError) Unwrap() error { return l.Reason }
