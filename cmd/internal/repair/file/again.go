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
