// Package table reads a table or view of PostgreSQL in the order of one column, in read-only transactions.
//
// A lower number may commit later than a higher one. So each round notes the highest visible number, then the open
// transactions that write the table or have used its sequence, and passes a gap below that number only when those have
// ended. Later rounds look into it again. A time proves nothing of the kind: each round reads an overlap again.
package table

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"hash/maphash"
	"math"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/events/feed"
	"reprise.dev/reprise/schema"
)

// Log is a table or view.
type Log struct {
	URL     func() (string, error) // nil: the database of Own
	Own     *pgxpool.Pool
	Table   string // as SQL writes it
	Column  string
	Overlap time.Duration // for a time column; 0 is five minutes
	Zone    string        // of a time column without one; "" is UTC
	// Ordinary: it is no log, so an updated or deleted row is no sign that events were lost.
	Ordinary bool
}

// start lies before all values of a column.
const start = math.MinInt64

// cursor is stored. Times are microseconds since 1970.
type cursor struct {
	Identity string `json:"identity"` // of server and table
	After    int64  `json:"after"`
	Row      anchor `json:"row,omitempty"`      // the one at After
	Anchor   string `json:"anchor,omitempty"`   // of that row, in a cursor that only [releasedAnchor] can check
	Backfill *int64 `json:"backfill,omitempty"` // where it ends; nil: it is over

	// For numbers.
	History int64   `json:"history,omitempty"` // where the backfill ended
	Latest  []int64 `json:"latest,omitempty"`  // the last ones that were read
	Cleared *int64  `json:"cleared,omitempty"` // up to here, those without a row are no loss, or an accepted one
	Turned  bool    `json:"turned,omitempty"`  // a row has turned up in a gap
	Gaps    gaps    `json:"gaps,omitempty"`

	Deletions *deletionWatch `json:"deletions,omitempty"` // for numbers
	Hours     *hourCounts    `json:"hours,omitempty"`     // for times
}

func (c cursor) stored() json.RawMessage {
	text, _ := json.Marshal(c) // of numbers and texts
	return text
}

// Follow implements [feed.Log].
func (l Log) Follow(ctx context.Context, stored json.RawMessage) (feed.Reader, error) {
	return l.open(ctx, stored, false, 0)
}

// Reread implements [feed.Log].
func (l Log) Reread(ctx context.Context, stored json.RawMessage) (feed.Reader, error) {
	return l.RereadNewest(ctx, stored, 0)
}

// RereadNewest is [Log.Reread] for about so many of the last rows up to the cursor. With 0 it reads all.
func (l Log) RereadNewest(ctx context.Context, stored json.RawMessage, rows int64) (feed.Reader, error) {
	return l.open(ctx, stored, true, rows)
}

func (l Log) open(ctx context.Context, stored json.RawMessage, again bool, newestRows int64) (feed.Reader, error) {
	r := &reader{Log: l, cursor: cursor{After: start}, again: again, newestRows: newestRows, seed: maphash.MakeSeed()}
	if stored != nil {
		if err := json.Unmarshal(stored, &r.cursor); err != nil {
			return nil, fmt.Errorf("the stored cursor: %w", err)
		}
	}
	if again {
		r.round = &round{at: start, goal: r.After}
	}
	if l.URL == nil { // a connection of its own, since a page stays open
		config := l.Own.Config()
		config.MinConns, config.MaxConns = 0, 1
		var err error
		r.pool, err = pgxpool.NewWithConfig(ctx, config)
		return r, err
	}
	url, err := l.URL()
	if err != nil {
		return nil, fmt.Errorf("url: %w", err)
	}
	// A large page stays open while its first rows are archived.
	r.pool, err = schema.Open(ctx, url, schema.Options{
		ApplicationName: "reprise source", MaxConns: 1, StatementTimeout: 10 * time.Minute, Current: l.URL,
	})
	return r, err
}

func (r *reader) overlap() int64 {
	overlap := cmp.Or(r.Overlap, 5*time.Minute)
	if r.table.dated() { // a row is written up to a day after the midnight that stands for it
		overlap += 24 * time.Hour
	}
	return overlap.Microseconds()
}
