package file

import (
	"context"
	"encoding/json"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
)

// slowQuery is the duration from which a query counts as slow: asking it again for a few hundred rows then costs more
// than their steps do.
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

// SlowAsking returns the least time that [File.AskAgain] has taken, which is what the query costs even for a few rows.
// It returns 0 if the query is not slow, or has not been asked again yet.
func (f *File) SlowAsking() time.Duration {
	if quickest := time.Duration(f.quickestAsking.Load()); quickest >= slowQuery {
		return quickest
	}
	return 0
}

// FreshReading is how old the reading of a row may be when its first step goes on to the ledger. It is less than a
// second, so that the ledger has the rest of that second for its own work.
const FreshReading = 600 * time.Millisecond

// FreshFor returns how long a reading of the query stays fresh, which is at least [FreshReading]. The reading of a slow
// query stays fresh for longer, so that asking again takes only a small part of the run.
func (f *File) FreshFor() time.Duration {
	const sendingPerAsking = 10
	const longestSending = 7 * time.Second
	slow := f.SlowAsking()
	return max(FreshReading, slow+min(sendingPerAsking*slow, longestSending))
}
