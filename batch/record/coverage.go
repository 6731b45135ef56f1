package record

import "time"

// Period is a time. An end is nil if there is none.
type Period struct{ From, To *time.Time }

// Coverage says for which events the ledger has all that was sent of a kind.
type Coverage struct {
	Kind string
	// Periods are in sequence, and do not touch each other.
	Periods []Period
}
