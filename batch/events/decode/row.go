package decode

import (
	"time"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/input"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
)

// Row is an event to be archived. Its slices point into the lines that it was read from.
type Row struct {
	Line     input.Line
	Position int64 // 0: to be derived
	Version  int64 // 0: to be derived
	ID       []byte
	Kind     []byte // the type of event
	Order    []byte
	Payload  []byte
	Original []byte // source of a converted payload; nil if unchanged
	Metadata []byte // an object: headers, tenant; nil if there is none
	Receipt  []byte // of an effect that was sent: the provider's id, as JSON; nil if there is none
	Delivery any    // whether a line of a provider's export was delivered; exportfile.DeliveryOf reads it
	At       value.Instant
	OtherAt  int64   // with [Decoder.Ordered]: the other instant that a local time may mean; else 0
	Former   *Former // set with [Decoder.Former]
	*Place           // set if numbers are derived
}

// Place determines the position of an event, and its version if it has none.
type Place struct {
	// Log is the log that Number counts in: a partition of a topic, a stream, the log of a database. Within it Number
	// decides the order, regardless of times. "" is none: times decide.
	Log    string
	Number int64
	Minor  int64 // breaks ties of Number, or of times if there is no log
	Own    bool  // Number may be the position, if all events have the same log
	// Listed reports that the file's order is meaningful, if there is no log.
	Listed      bool
	OpenTies    bool  // Listed does not hold among equal times: a table has no order
	NewestFirst bool  // the file is sorted by time, backwards
	Instant     int64 // time for merging logs; 0 is [Row.At]
	// Category is set if it is not part of the key. Two categories that share a key stop the import with a question.
	Category string
	// Passed is the latest time among the events that are known to precede it, if it is numbered as it comes.
	Passed int64
	// Unplaced: nothing is known of what precedes it, so an archived event with the same time may be a later one.
	Unplaced bool
	Held     *value.Fault // why it must not take a counted version yet
	Names    Names
}

// Event converts the row to an archived event.
func (r *Row) Event() replay.Event {
	return replay.Event{
		Position: r.Position, ID: string(r.ID), Type: string(r.Kind), OrderID: string(r.Order), Version: r.Version,
		Payload: append([]byte(nil), r.Payload...), OccurredAt: time.UnixMicro(r.At.Micros).UTC(),
		Metadata: append([]byte(nil), r.Metadata...),
	}
}

// Size estimates the row's memory.
func (r *Row) Size() int { return len(r.Line.Text) + len(r.Payload) + len(r.ID) + len(r.Order) }

// LongName returns a fault if a name exceeds the ledger's limit.
func (r *Row) LongName() *value.Fault {
	for _, name := range [...]struct {
		column string
		text   []byte
	}{{"id", r.ID}, {"tipo", r.Kind}, {"pedido_id", r.Order}} {
		if len(name.text) > ledger.MaxName {
			return value.Faultf(value.CodeTooLong,
				"%s has %d bytes, %d at most",
				"%s tem %d bytes, no máximo %d",
				name.column, len(name.text),
				ledger.MaxName,
			)
		}
	}
	return nil
}
