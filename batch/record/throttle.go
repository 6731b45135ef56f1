package record

import "time"

// Throttle bounds the load that an apply, and its revert, put on the database by writing state. Unlike [Limits] it
// changes no result, so no approval covers it. A zero field is no bound.
type Throttle struct {
	RowsPerSecond int64         `json:",omitempty"` // of all hosts together; a row and its child rows count as one
	MaxReplicaLag time.Duration `json:",omitempty"` // no row is written while a replica is further behind
	// CallsPerSecond bounds the requests to providers, beside the rate that each provider has of its own.
	CallsPerSecond int64 `json:",omitempty"`
}
