package handler

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/teamcode/teamsql"
)

// ErrFaultyQuery is the cause of each error that is the query's own. No retry mends it, and none of its results can be
// trusted, so a replay fails.
var ErrFaultyQuery = errors.New("the query is faulty")

func faulty(why message.Message) error { return message.Refuse(why, ErrFaultyQuery) }

// ConnectQueries returns the pool on which queries run. It must not be one whose connections wait for a handler.
type ConnectQueries func(context.Context) (*pgxpool.Pool, error)

// Query is a team's query as a [handler.Source].
type Query struct {
	text    string // as it is written
	sql     string // as it can stand inside other SQL
	types   []string
	timeout time.Duration
	connect ConnectQueries

	shape atomic.Pointer[shape] // nil until the database has described it
	batch atomic.Int64          // the most events of one run
}

// NewQuery refuses what is plainly no query; [Query.Check] asks the database. timeout limits one run.
func NewQuery(text string, types []string, timeout time.Duration, connect ConnectQueries) (*Query, error) {
	if !teamsql.IsSelect(text) || teamsql.HasNumbered(text) {
		return nil, faulty(message.QueryMustRead())
	}
	q := &Query{text: text, sql: teamsql.Trim(text), types: types, timeout: timeout, connect: connect}
	q.batch.Store(LargestQueryBatch)
	return q, nil
}

// QueryOf returns the query of a handler; nil if it is of another kind.
func QueryOf(h replay.Handler) *Query {
	if configured, ok := h.(*Handler); ok {
		q, _ := configured.Source.(*Query)
		return q
	}
	return nil
}

// Meaning returns the settings that determine the results.
func (q *Query) Meaning() map[string]string { return map[string]string{"query": q.text} }

// Check returns an [ErrFaultyQuery] if the query is invalid, writes, has other columns than those of an effect, or
// reads what the role may not. A database that cannot be reached is not the query's fault, and others report it.
func (q *Query) Check(ctx context.Context) error {
	pool, err := q.connect(ctx)
	if err == nil {
		_, err = q.describe(ctx, pool)
	}
	if errors.Is(err, ErrFaultyQuery) {
		return err
	}
	return nil
}

// Relations returns the tables and views that the query names.
func (q *Query) Relations(ctx context.Context, pool *pgxpool.Pool) ([]uint32, error) {
	named, err := teamsql.Relations(ctx, pool, q.over(noEvents, "select from "+rowsOfQuery))
	return named, blame(err)
}

// blame turns the database's refusal of the query into an [ErrFaultyQuery] with the remedy. Other errors are temporary.
func blame(err error) error {
	said := teamsql.Reply(err)
	switch {
	case err == nil, errors.Is(err, ErrFaultyQuery):
		return err
	case said.Code == pgerrcode.ReadOnlySQLTransaction, said.Routine == "analyzeCTE" && teamsql.AboutSQL(err):
		return faulty(message.About(message.QueryMustRead(), message.Text(said.Message)))
	case said.Code == pgerrcode.InsufficientPrivilege:
		return faulty(teamsql.LacksRight(err))
	case teamsql.AboutSQL(err), teamsql.AboutValues(err):
		return faulty(message.QueryFails(said.Message))
	}
	return fmt.Errorf("run the query: %w", err)
}
