package recheck

import "time"

// A query with a window function reads its whole table, however few rows it is asked for. The apply then takes as many
// rows at a time as it can send while the answer is fresh.

const (
	// FreshFor is how long calls may begin after a slow query has answered for a chunk. It bounds the age of the only
	// reading in a file that cannot be read row by row, because it would take its own writes for those of others.
	FreshFor = 7 * time.Second
	// plannedSending leaves room for a provider that slows down.
	plannedSending = 5 * time.Second
)

type timedHandler interface{ HasSlowQuery() bool }

// IsSlow reports whether a handler has such a query. A provider's answers get old sooner, so a handler that asks one
// has not.
func IsSlow(handler any) bool {
	timed, isTimed := handler.(timedHandler)
	return isTimed && timed.HasSlowQuery() && !AsksProvider(handler)
}

// WideChunk returns the number of events for the next reading, after so many were sent in some time.
func WideChunk(sent int64, took time.Duration) int {
	return int(sent * int64(plannedSending) / int64(max(took, time.Millisecond)))
}
