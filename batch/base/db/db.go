// Package db has helpers for any table: transactions with safe retries, limits for large reads, and jsonb values.
package db

import (
	"context"
	"database/sql/driver"
	"encoding/json"
	"errors"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/schema"
)

// ErrMoved makes [InTx] retry a transaction: other writers changed its rows.
var ErrMoved = errors.New("state moved under the statement")

// IsNoRows reports whether a statement found no row.
func IsNoRows(err error) bool { return errors.Is(err, pgx.ErrNoRows) }

// JSON returns a value for a jsonb column, as text in every mode of pgx: without prepared statements pgx does not know
// the column's type, and would send a struct's String method or refuse it.
func JSON(v any) driver.Valuer { return jsonValue{v} }

type jsonValue struct{ of any }

// Value implements [driver.Valuer].
func (j jsonValue) Value() (driver.Value, error) {
	text, err := json.Marshal(j.of)
	return string(text), err
}

// Querier is a pool, a connection or a transaction, for reading.
type Querier interface {
	QueryRow(ctx context.Context, sql string, args ...any) pgx.Row
	Query(ctx context.Context, sql string, args ...any) (pgx.Rows, error)
}

// Beginner is a pool, or a transaction for nested ones.
type Beginner interface {
	Begin(ctx context.Context) (pgx.Tx, error)
}

// InTx runs a transaction and retries it after serialization failures, which leave nothing behind.
func InTx(ctx context.Context, db Beginner, fn func(pgx.Tx) error) error {
	var err error
	for range 5 {
		if err = pgx.BeginFunc(ctx, db, fn); !worthRepeating(err) {
			return err
		}
	}
	return err
}

func worthRepeating(err error) bool {
	if errors.Is(err, ErrMoved) {
		return true
	}
	var pg *pgconn.PgError
	if !errors.As(err, &pg) {
		return false
	}
	switch pg.Code {
	case pgerrcode.DeadlockDetected, pgerrcode.SerializationFailure:
		return true
	}
	return schema.StalePlan(err)
}

// Snapshot runs several reading statements in one snapshot.
func Snapshot(ctx context.Context, pool *pgxpool.Pool, fn func(pgx.Tx) error) error {
	return pgx.BeginTxFunc(ctx, pool, pgx.TxOptions{IsoLevel: pgx.RepeatableRead, AccessMode: pgx.ReadOnly}, fn)
}

// LongTx runs a transaction that reads a whole scope. Its statements have a longer time-out and more memory to sort;
// all others have the pool's.
func LongTx(ctx context.Context, pool *pgxpool.Pool, fn func(pgx.Tx) error) error {
	return pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
		if err := RaiseLimits(ctx, tx); err != nil {
			return err
		}
		return fn(tx)
	})
}

// RaiseLimits gives the statements of a transaction 30 minutes, and 128 MB to sort in.
func RaiseLimits(ctx context.Context, tx pgx.Tx) error {
	_, err := tx.Exec(ctx, `select set_config('statement_timeout', '30min', true), set_config('work_mem', '128MB', true)`)
	return err
}

// DisableSeqScan makes the planner use indexes for look-ups by key. A table that was empty when it was analyzed
// otherwise looks empty while other processes fill it.
func DisableSeqScan(ctx context.Context, tx pgx.Tx) error {
	_, err := tx.Exec(ctx, `set local enable_seqscan = off`)
	return err
}
