package replay

import (
	"encoding/json"
	"time"
)

// Event is one row of the archive.
type Event struct {
	Position   int64  // global order of the source log
	ID         string // unique
	Type       string
	OrderID    string
	Version    int64 // of the order, from 1
	Payload    json.RawMessage
	OccurredAt time.Time
	// Before is the state of the event's key before the event, as an object with a member for each column of the table;
	// nil: there is none. Only for handlers whose table is a fold.
	Before json.RawMessage `db:"-"`
	// Metadata is an object with the headers of its message, its tenant and the like; nil: it has none.
	Metadata json.RawMessage `json:",omitempty"`
}
