package roundtrip

import (
	"context"
	"errors"
	"reflect"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"reprise.dev/reprise/batch/base/db"
)

// Prefetch runs many small reads of one [db.Snapshot] as a batch, while their code stays sequential.
//
// It calls rehearse with a querier that notes each statement and finds no rows, and then sends those statements
// together. The querier that it returns answers them from memory, and passes any other statement or arguments on to the
// snapshot. So a wrong guess costs time, but cannot change a result.
func Prefetch(ctx context.Context, snapshot pgx.Tx, rehearse func(db.Querier)) (db.Querier, error) {
	p := new(prefetcher)
	rehearse(p)
	var batch pgx.Batch
	for _, s := range p.statements {
		batch.Queue(s.sql, s.args...).Query(s.result.fill)
	}
	err := snapshot.SendBatch(ctx, &batch).Close()
	var refusal *pgconn.PgError
	if errors.As(err, &refusal) {
		return nil, refusal // The steps of a batch, which pgx names around it, mean nothing to a user.
	}
	p.snapshot = Unprepared(snapshot)
	return p, err
}

type prefetcher struct {
	statements []*statement
	snapshot   db.Querier // nil during the rehearsal
}

type statement struct {
	sql    string
	args   []any
	result storedRows
}

// find returns nil for a statement that only the database can answer.
func (p *prefetcher) find(sql string, args []any) *storedRows {
	for _, s := range p.statements {
		if s.sql == sql && reflect.DeepEqual(s.args, args) {
			return new(s.result)
		}
	}
	if p.snapshot != nil {
		return nil
	}
	p.statements = append(p.statements, &statement{sql: sql, args: args})
	return new(storedRows)
}

// Query implements [db.Querier].
func (p *prefetcher) Query(ctx context.Context, sql string, args ...any) (pgx.Rows, error) {
	if stored := p.find(sql, args); stored != nil {
		return stored, nil
	}
	return p.snapshot.Query(ctx, sql, args...)
}

// QueryRow implements [db.Querier].
func (p *prefetcher) QueryRow(ctx context.Context, sql string, args ...any) pgx.Row {
	if stored := p.find(sql, args); stored != nil {
		return firstRow{stored}
	}
	return p.snapshot.QueryRow(ctx, sql, args...)
}
