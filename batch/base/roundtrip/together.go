package roundtrip

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/schema"
)

// Step is some work whose statements are small, and do no harm if they run twice.
type Step func(db.Querier) error

// Together does some steps that do not depend on each other, and returns the error of the first one that fails. Each
// step is sequential code. The steps take turns, and the statements for which they wait travel in one batch, in the
// sequence of the steps. A statement that fails spoils no other.
//
// Only a pool can do that. In a transaction the steps run one after the other, until one fails.
func Together(ctx context.Context, q db.Querier, steps ...Step) error {
	direct := q
	if wrapped, isWrapped := q.(unprepared); isWrapped {
		direct = wrapped.to
	}
	pool, isPool := direct.(*pgxpool.Pool)
	if !isPool {
		for _, step := range steps {
			if err := step(q); err != nil {
				return err
			}
		}
		return nil
	}
	return pool.AcquireFunc(ctx, func(conn *pgxpool.Conn) error { return takeTurns(ctx, conn.Conn(), steps) })
}

func takeTurns(ctx context.Context, conn *pgx.Conn, steps []Step) error {
	failures := make([]error, len(steps))
	resumers := make([]func() (*statement, bool), len(steps))
	for i, step := range steps {
		resume, stop := iter.Pull(func(wait func(*statement) bool) { failures[i] = step(turnTaker(wait)) })
		defer stop()
		resumers[i] = resume
	}
	for {
		var waiting []*statement
		for _, resume := range resumers {
			if next, isWaiting := resume(); isWaiting {
				waiting = append(waiting, next)
			}
		}
		if len(waiting) == 0 {
			return cmp.Or(failures...)
		}
		answer(ctx, conn, waiting)
	}
}

// turnTaker is the querier of a step. It hands a statement over, and returns once that has its result.
type turnTaker func(*statement) bool

func (wait turnTaker) resultOf(sql string, args []any) *storedRows {
	asked := &statement{sql: sql, args: args}
	if !wait(asked) {
		asked.result.err = context.Canceled
	}
	return &asked.result
}

// Query implements [db.Querier].
func (wait turnTaker) Query(_ context.Context, sql string, args ...any) (pgx.Rows, error) {
	rows := wait.resultOf(sql, args)
	return rows, rows.err
}

// QueryRow implements [db.Querier].
func (wait turnTaker) QueryRow(_ context.Context, sql string, args ...any) pgx.Row {
	return firstRow{wait.resultOf(sql, args)}
}

// answer gives each statement its rows or its error. A batch is one transaction, so after the server has refused one,
// its statements are sent singly.
func answer(ctx context.Context, conn *pgx.Conn, statements []*statement) {
	err := sendUnprepared(ctx, conn, statements)
	_, isRefusal := errors.AsType[*pgconn.PgError](err)
	for _, one := range statements {
		switch {
		case isRefusal && len(statements) > 1:
			answer(ctx, conn, []*statement{one})
		case err != nil:
			one.result = storedRows{err: err}
		}
	}
}

// sendUnprepared is a batch in [pgx.QueryExecModeExec], which pgx offers only as the mode of a whole connection.
func sendUnprepared(ctx context.Context, conn *pgx.Conn, statements []*statement) error {
	var batch pgconn.Batch
	for _, one := range statements {
		if err := one.addTo(ctx, &batch, conn); err != nil {
			return err
		}
	}
	if conn.Config().DefaultQueryExecMode != pgx.QueryExecModeCacheStatement { // A pooler sets no limit of time.
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, schema.DefaultStatementTimeout)
		defer cancel()
	}
	replies := conn.PgConn().ExecBatch(ctx, &batch)
	for _, one := range statements {
		one.result = storedRows{}
		if replies.NextResult() {
			_ = one.result.fill(pgx.RowsFromResultReader(conn.TypeMap(), replies.ResultReader())) // Close repeats it.
		}
	}
	return replies.Close()
}

func (s *statement) addTo(ctx context.Context, batch *pgconn.Batch, conn *pgx.Conn) (err error) {
	isMode := func(arg any) bool { _, is := arg.(pgx.QueryExecMode); return is }
	sql := s.sql
	args := slices.DeleteFunc(slices.Clone(s.args), isMode)
	if len(args) > 0 {
		if named, isNamed := args[0].(pgx.QueryRewriter); isNamed {
			sql, args, err = named.RewriteQuery(ctx, conn, sql, args[1:])
		}
	}
	var encoded pgx.ExtendedQueryBuilder
	if err == nil {
		err = encoded.Build(conn.TypeMap(), nil, args)
	}
	batch.ExecParams(sql, encoded.ParamValues, nil, encoded.ParamFormats, encoded.ResultFormats)
	return err
}
