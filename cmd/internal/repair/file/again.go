package file

import (
	"context"
	"encoding/json"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
)

// slowQuery is the time from which asking again for a few hundred rows costs more than their steps.
const slowQuery = 100 * time.Millisecond

// AskAgain returns the values that the query has now for some ids, and times that.
func (f *File) AskAgain(ctx context.Context, pool *pgxpool.Pool, ids []string) (map[string]json.RawMessage, error) {
	began := time.Now()
	found, err := f.Rows.Again(ctx, pool, ids)
	took := int64(time.Since(began))
	if quickest := f.quickestAsking.Load(); err == nil && (quickest == 0 || took < quickest) {
		f.quickestAsking.Store(took)
	}
	return found, err
}

// SlowAsking returns the least time that [File.AskAgain] has taken, which is what the query costs for however few rows.
// It is 0 if that is little, or unknown.
func (f *File) SlowAsking() time.Duration {
	if quickest := time.Duration(f.quickestAsking.Load()); quickest >= slowQuery {
		return quickest
	}
	return 0
}

// FreshReading is how long after its reading a row's first step may go on to the ledger. The rest of a second is left
// for that.
const FreshReading = 600 * time.Millisecond

// FreshFor is [FreshReading] for the query. A slow one gets more time, so that it takes only a part of the run.
func (f *File) FreshFor() time.Duration {
	const sendingPerAsking = 10
	const longestSending = 7 * time.Second
	slow := f.SlowAsking()
	return max(FreshReading, slow+min(sendingPerAsking*slow, longestSending))
}
