package ledger

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"reprise.dev/reprise/schema"
)

// bounded adds the deadline of a database call.
func (l *Ledger) bounded(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeout(ctx, l.StatementTimeout)
}

// Check returns nil if this version of the package can work with the database. Its error names the remedy if the
// database is not migrated, no longer serves this version, does not answer, or belongs to another environment (a
// copy, for instance), or if the pool's connections have settings that change the meaning of statements. A consumer
// calls it once, when it starts. It accepts schema 70 and later ones, so a consumer is deployed apart from migrations.
func (l *Ledger) Check(ctx context.Context) error {
	ctx, cancel := l.bounded(ctx)
	defer cancel()
	if err := schema.CheckClient(ctx, l.pool); err != nil {
		return schema.Explain(err)
	}
	if err := schema.CheckSession(ctx, l.pool); err != nil {
		return err
	}
	return schema.CheckEnvironment(ctx, l.pool, l.Environment)
}

// explained adds the remedy to an error of a database that has another version or refuses reservations.
func (l *Ledger) explained(err error) error {
	var said *pgconn.PgError
	if !errors.As(err, &said) {
		return err
	}
	switch said.Code {
	case interruptedCode:
		return fmt.Errorf("%w: %w", ErrInterrupted, err)
	case stoppedCode:
		return fmt.Errorf("%w: %w", ErrStopped, err)
	case pgerrcode.UndefinedTable, pgerrcode.UndefinedColumn, pgerrcode.UndefinedFunction:
		ctx, cancel := l.bounded(context.Background())
		defer cancel()
		if why := schema.CheckTables(ctx, l.pool); errors.Is(why, schema.ErrNotMigrated) ||
			errors.Is(why, schema.ErrNewer) {
			return fmt.Errorf("%w: %w", why, err)
		}
	}
	return schema.Explain(err)
}

// upsertingSQL keeps a statement's plan on its connection until the transaction ends, and forces a synchronous commit
// even if the role has turned it off. Stronger settings, such as waiting for replicas, stay.
const upsertingSQL = `
select set_config('plan_cache_mode', 'force_generic_plan', true),
    set_config('synchronous_commit', case current_setting('synchronous_commit') when 'off' then 'on' else current_setting('synchronous_commit') end, true)`

// upsert runs a reservation or a write-back in one round trip and reads its rows with read. It keeps the plan: planning
// takes longer than execution, and the primary key is the right index for any table size.
func (l *Ledger) upsert(sql string, args []any, read func(pgx.Rows) error) error {
	return l.send(upserting(sql, args, read))
}

func upserting(sql string, args []any, read func(pgx.Rows) error) *pgx.Batch {
	batch := &pgx.Batch{}
	batch.Queue(upsertingSQL)
	batch.Queue(sql, args...).Query(read)
	return batch
}

// send runs statements in one round trip and one transaction.
func (l *Ledger) send(batch *pgx.Batch) error {
	ctx, cancel := l.bounded(context.Background())
	defer cancel()
	err := l.pool.SendBatch(ctx, batch).Close()
	if interrupted(err) {
		l.interrupt()
	}
	return err
}

// collect runs a query and reads all its rows with scan. It is planned each time: a plan from when the ledger was small
// would scan the whole table.
func collect[T any](ctx context.Context, l *Ledger, sql string, scan pgx.RowToFunc[T], args ...any) ([]T, error) {
	ctx, cancel := l.bounded(ctx)
	defer cancel()
	list, err := query(ctx, l.pool, sql, scan, args)
	return list, l.explained(err)
}

type querier interface {
	Query(ctx context.Context, sql string, args ...any) (pgx.Rows, error)
}

func query[T any](ctx context.Context, q querier, sql string, scan pgx.RowToFunc[T], args []any) ([]T, error) {
	rows, err := q.Query(ctx, sql, append([]any{pgx.QueryExecModeExec}, args...)...)
	if err != nil {
		return nil, err
	}
	return pgx.CollectRows(rows, scan)
}

// collectPage is collect for a page in index order. Without statistics the planner expects few uncertain rows, and
// would read and sort all of them.
func collectPage[T any](ctx context.Context, l *Ledger, sql string, scan pgx.RowToFunc[T], args ...any) (page []T,
	err error,
) {
	ctx, cancel := l.bounded(ctx)
	defer cancel()
	err = pgx.BeginTxFunc(ctx, l.pool, pgx.TxOptions{AccessMode: pgx.ReadOnly}, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, `set local enable_bitmapscan = off`); err != nil {
			return err
		}
		var err error
		page, err = query(ctx, tx, sql, scan, args)
		return err
	})
	return page, l.explained(err)
}

func value[T any](p *T) T {
	if p == nil {
		var zero T
		return zero
	}
	return *p
}
