package engine

import (
	"context"
	"time"
)

// ShowSQL stores the counts of the chunk that is in flight.
const ShowSQL = publishProgressSQL

// NextChunk is how many events the chunk after one of n events, bytes long, has.
func (e *Engine) NextChunk(n, bytes int, took time.Duration) int {
	return e.nextChunkSize(n, bytes, took)
}

// A slice calls AccountAgain at its end.
func (e *Engine) AccountAgain(ctx context.Context, id string) { e.refreshSummary(ctx, id) }
