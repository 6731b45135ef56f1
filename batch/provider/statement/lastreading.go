package statement

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/batch/teamcode/teamsql"
	"reprise.dev/reprise/ledger"
)

// The first statement for a row of a repair file asks the file's query for that row, inside its own transaction. So it
// does not matter how long the effect has waited for its turn.

// ErrRowLeft says that a row is no longer what was planned, and that its statement has done nothing.
var ErrRowLeft = errors.New("the row has changed since the plan")

// errTooManyEffects makes the ledger try the effects of a transaction in smaller groups.
var errTooManyEffects = errors.New("each effect needs a transaction of its own")

type watchedRowKey struct{}

// WithRow returns a context under which [Statement.WatchRow] finds the row of an effect.
func WithRow(ctx context.Context, row slips.WatchedRow) context.Context {
	return context.WithValue(ctx, watchedRowKey{}, row)
}

// WatchRow makes the statement for an effect read the row of [WithRow] first, if the context has one.
func (s *Statement) WatchRow(ctx context.Context, key string) (forget func()) {
	row, isWatched := ctx.Value(watchedRowKey{}).(slips.WatchedRow)
	if !isWatched {
		return func() {}
	}
	s.watchedRows.Store(key, row)
	return func() { s.watchedRows.Delete(key) }
}

// watchedRows has the row of each effect of a transaction, or nil for an effect that is not its row's first step.
type watchedRows []slips.WatchedRow

// watchedRowsOf returns nil if no effect has a row.
func (s *Statement) watchedRowsOf(attempts []ledger.Attempt) (rows watchedRows) {
	for i, attempt := range attempts {
		stored, _ := s.watchedRows.Load(attempt.Key)
		if row, isWatched := stored.(slips.WatchedRow); isWatched {
			if rows == nil {
				rows = make(watchedRows, len(attempts))
			}
			rows[i] = row
		}
	}
	return rows
}

func (rows watchedRows) ids() (ids []string) {
	for _, row := range rows {
		if row != nil {
			ids = append(ids, row.IDs()...)
		}
	}
	return ids
}

func (rows watchedRows) judge(reply *pgconn.Result) error {
	if reply.Err != nil {
		return reply.Err
	}
	found := teamsql.RowsByID(reply)
	if slices.ContainsFunc(rows, func(row slips.WatchedRow) bool { return row != nil && !row.Judge(found) }) {
		return ErrRowLeft
	}
	return nil
}

// areReadOneByOne reports whether the readings have to stand between the statements of a transaction.
func (rows watchedRows) areReadOneByOne() bool {
	return len(rows) > 1 && slices.ContainsFunc(rows, func(row slips.WatchedRow) bool {
		return row != nil && row.IsReadAlone()
	})
}

// readingLimitsSQL holds until the rollback to the step's savepoint.
const readingLimitsSQL = `
	select set_config('transaction_read_only', 'on', true), set_config('jit', 'off', true),
		set_config('statement_timeout', '10min', true), ` + teamsql.PreferIDsSQL

// snapshotSQL has another result as soon as any other transaction has ended. Under a stricter isolation it would not,
// so it then has none.
const snapshotSQL = `
	select case current_setting('transaction_isolation') when 'read committed' then pg_current_snapshot()::text else '' end`

// confirmRows returns [ErrRowLeft] unless all rows are as planned. The transaction stands at the step's savepoint.
// snapshot is a result of [snapshotSQL] from before the reading, or "".
func (s *Statement) confirmRows(ctx context.Context, work transactionWork) (snapshot string, err error) {
	rows := work.rows
	for _, row := range rows {
		if row == nil {
			continue
		}
		// A provider's reading may have got old while the effect waited for this transaction.
		if verdict, err := row.Confirm(ctx, false, func() {}); err != nil {
			return "", err
		} else if verdict.IsLeft {
			return "", ErrRowLeft
		}
	}
	if rows.areReadOneByOne() {
		work.rows = nil
	}
	ids := s.idsToRead(work)
	if len(ids) == 0 {
		return "", nil
	}
	var batch pgconn.Batch
	batch.ExecParams(snapshotSQL, nil, nil, nil, nil)
	batch.ExecParams(readingLimitsSQL, nil, nil, nil, nil)
	batch.ExecParams(s.environment.session.Load().EnterSQL(), nil, nil, nil, nil)
	batch.ExecParams(teamsql.RowsWithIDsSQL(s.Step.Rows), teamsql.ListOfIDs(ids), nil, nil, nil)
	batch.ExecParams(undoStepSQL, nil, nil, nil, nil)
	replies, err := work.tx.Conn().PgConn().ExecBatch(ctx, &batch).ReadAll()
	if err != nil {
		return "", err
	}
	return string(replies[0].Rows[0][0]), s.judgeReading(ctx, work, replies[3])
}

// idsToRead returns the ids of the rows that have not begun, and of those whose statement follows a request.
func (s *Statement) idsToRead(work transactionWork) []string {
	ids := work.rows.ids()
	if s.Step != nil && s.Step.FindChanges != nil {
		for _, attempt := range work.attempts {
			ids = append(ids, idOf(attempt.Key))
		}
	}
	return ids
}

// judgeReading takes the reply for [Statement.idsToRead]. A row that has begun cannot be left any more. So its
// statement runs if the query has lost it, and is refused if it would write a value that is outdated.
func (s *Statement) judgeReading(ctx context.Context, work transactionWork, reply *pgconn.Result) error {
	if err := work.rows.judge(reply); err != nil || s.Step.FindChanges == nil {
		return err
	}
	found := teamsql.RowsByID(reply)
	for _, attempt := range work.attempts {
		changes, err := s.Step.FindChanges(ctx, attempt.Key, attempt.Content, found[idOf(attempt.Key)])
		if err == nil {
			err = refuseOverwriting(ctx, work.pool, attempt, message.ValueChanged, changes)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// readingName names the prepared query, which lives only as long as its transaction may need it.
const readingName = "reprise_reading"

// executeBetweenReadings sends each reading and each statement without waiting for the one before it. So a statement
// runs for a changed row too, and the error makes the ledger take all of them back. The statement is the unnamed one.
func (s *Statement) executeBetweenReadings(ctx context.Context, conn *pgconn.PgConn, texts [][][]byte, rows watchedRows,
) (results []Result, err error) {
	// A transaction that has failed leaves the name behind.
	if err := conn.Deallocate(ctx, readingName); err != nil {
		return nil, err
	}
	if _, err := conn.Prepare(ctx, readingName, teamsql.RowsWithIDsSQL(s.Step.Rows), nil); err != nil {
		return nil, err
	}
	var batch pgconn.Batch
	for i, one := range texts {
		batch.ExecPrepared(readingName, teamsql.ListOfIDs(rows[i:i+1].ids()), nil, nil)
		batch.ExecPrepared("", one, nil, nil)
	}
	replies := conn.ExecBatch(ctx, &batch)
	var verdict error
	for i := 0; verdict == nil && replies.NextResult(); i++ {
		verdict = rows[i : i+1].judge(replies.ResultReader().Read())
		if verdict == nil && replies.NextResult() {
			results = append(results, s.resultOf(replies.ResultReader()))
		}
	}
	if err := replies.Close(); verdict == nil {
		verdict = err
	}
	return results, verdict
}

// longestOutsideReading ends a query that waits for a lock of the statement itself.
const longestOutsideReading = 2 * time.Second

// confirmFromOutside is for a statement that has waited for the lock of somebody who mended its row. Another connection
// sees what others have committed since the snapshot of the first reading, and not what the statement has written. The
// rows were confirmed before, so a query without an answer changes nothing.
func (s *Statement) confirmFromOutside(ctx context.Context, work transactionWork, snapshot string) error {
	ids := s.idsToRead(work)
	if len(ids) == 0 {
		return nil
	}
	now := work.tx.Conn().PgConn().ExecParams(ctx, snapshotSQL, nil, nil, nil, nil).Read()
	if now.Err != nil {
		return now.Err
	}
	if nobodyHasCommitted := snapshot != "" && snapshot == string(now.Rows[0][0]); nobodyHasCommitted {
		return nil
	}
	var reply *pgconn.Result
	s.readOutside(ctx, work.pool, func(ctx context.Context, conn *pgconn.PgConn) error {
		reply = conn.ExecParams(ctx, teamsql.RowsWithIDsSQL(s.Step.Rows), teamsql.ListOfIDs(ids), nil, nil, nil).Read()
		return reply.Err
	})
	if hasAnswer := reply != nil && reply.Err == nil; !hasAnswer {
		return nil
	}
	return s.judgeReading(ctx, work, reply)
}

// readOutside lends a connection that does not see the open transaction. It gives up soon, and without a word.
func (s *Statement) readOutside(ctx context.Context, pool *pgxpool.Pool,
	read func(context.Context, *pgconn.PgConn) error,
) {
	ctx, cancel := context.WithTimeout(ctx, longestOutsideReading)
	defer cancel()
	_ = teamsql.Read(ctx, pool, teamsql.SQL{Text: readingLimitsSQL}, func(_ *teamsql.Session, conn *pgx.Conn) error {
		return read(ctx, conn.PgConn())
	})
}
