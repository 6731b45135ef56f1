package handler

import (
	"context"
	"encoding/json"
	"sync"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/cmd/internal/repair/file"
)

// queryAnswers has the query's latest answer about the rows of one chunk. A query for each request would cost more than
// the request, so one answer serves all rows whose turn comes while it is fresh.
type queryAnswers struct {
	file *file.File
	pool *pgxpool.Pool
	// rows are in the sequence in which their steps begin, by and large.
	rows []*watchedRow

	lock       sync.Mutex
	found      map[string]json.RawMessage
	isCovered  map[*watchedRow]bool
	freshUntil time.Time
	// served counts the rows that have used this answer, and took is how long the query took to give it.
	served int
	took   time.Duration
}

// ask replaces the answer with one about some rows.
func (a *queryAnswers) ask(ctx context.Context, rows []*watchedRow) error {
	var ids []string
	isCovered := make(map[*watchedRow]bool, len(rows))
	for _, row := range rows {
		isCovered[row] = true
		ids = append(ids, row.ids...)
	}
	began := time.Now()
	found, err := a.file.AskAgain(ctx, a.pool, ids)
	if err != nil {
		return err
	}
	a.found = found
	a.isCovered = isCovered
	a.freshUntil = began.Add(a.file.FreshFor())
	a.served = 0
	a.took = time.Since(began)
	return nil
}

// freshAnswer returns a fresh answer of the query that covers a row. If the query is so slow that its answer is old on
// arrival, it asks once more, and uses the second answer however long that has taken.
func (a *queryAnswers) freshAnswer(ctx context.Context, row *watchedRow) (map[string]json.RawMessage, error) {
	a.lock.Lock()
	defer a.lock.Unlock()
	const mostQuestions = 2
	mayServe := a.isCovered[row] && !row.mayFollowOwnWrite()
	for range mostQuestions {
		if mayServe && time.Now().Before(a.freshUntil) {
			break
		}
		if err := a.ask(ctx, a.rowsAround(row)); err != nil {
			return nil, err
		}
		mayServe = true
	}
	a.served++
	return a.found, nil
}

// rowsAround returns the rows whose turn is likely to come while an answer for one row is fresh.
func (a *queryAnswers) rowsAround(row *watchedRow) []*watchedRow {
	const fewestAhead = 16
	if row.mayFollowOwnWrite() {
		return []*watchedRow{row}
	}
	ahead := max(2*a.served, fewestAhead)
	switch {
	case a.file.SlowAsking() > 0:
		ahead = len(a.rows)
	case a.took > a.file.FreshFor()/2: // The query costs much for each row.
		ahead = max(min(a.served, len(a.isCovered)/2), 1)
	}
	// Calls overtake each other, so some rows before this one may still be waiting.
	return a.rows[max(row.place-ahead/4, 0):min(row.place+ahead, len(a.rows))]
}
