package write

import (
	"context"
	"errors"
	"slices"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/schema"
)

var (
	// errStepsNeeded ends a transaction that cannot write all keys with one statement. Repeat it with a [Writer].
	errStepsNeeded = errors.New("the states must be written stepwise")
	// ErrTooManySteps reports that the cause of the refusals is not in single keys. A retry is useless.
	ErrTooManySteps = errors.New("too many states are refused")

	errDropped = errors.New("the row was skipped")
)

// temporary are the classes of errors that ask for a retry, whoever raises them.
var temporary = []string{"08", "40", "53", "55", "57", "58"}

// Refused reports whether a team's table rejected a statement because of a row. Its triggers may raise any code.
func Refused(err error) bool {
	var pg *pgconn.PgError
	if !errors.As(err, &pg) {
		return errors.Is(err, errDropped)
	}
	class := pg.Code[:min(2, len(pg.Code))]
	return schema.RefusedRow(err) || pgerrcode.IsPLpgSQLError(pg.Code) ||
		pgerrcode.IsExternalRoutineException(pg.Code) || pgerrcode.IsTriggeredDataChangeViolation(pg.Code) ||
		pgerrcode.IsCardinalityViolation(pg.Code) ||
		pg.Routine == "ExecWithCheckOptions" || // row-level security
		pg.Routine == "exec_stmt_raise" && !slices.Contains(temporary, class)
}

func hasCode(err error, codes ...string) bool {
	var pg *pgconn.PgError
	return errors.As(err, &pg) && slices.Contains(codes, pg.Code)
}

// contested reports whether another row holds a value that the refused one wants.
func contested(err error) bool {
	return hasCode(err, pgerrcode.UniqueViolation, pgerrcode.ExclusionViolation)
}

// dependsOnOthers reports whether a change of other rows may lift a refusal.
func dependsOnOthers(err error) bool {
	return contested(err) || hasCode(err, pgerrcode.ForeignKeyViolation, pgerrcode.RestrictViolation)
}

// A deleted key has no row to lock, so a deletion excludes Reprise's other writers of the table until it commits.
// Otherwise one of them could miss the tombstone and insert an older state.
const (
	lockKey       = `(1919250546, $1::text::regclass::oid::int)`
	shareSQL      = `select pg_advisory_xact_lock_shared` + lockKey
	excludeSQL    = `select pg_advisory_xact_lock` + lockKey
	tombstonesSQL = `select min(chave) is not null from estado_apagado where tabela = $1::text::regclass`
)

// Bypass lets a transaction use the statements that ignore tombstones, or returns [errStepsNeeded].
func Bypass(ctx context.Context, tx pgx.Tx, t *state.Table) error {
	if _, err := tx.Exec(ctx, shareSQL, t.Name); err != nil {
		return err
	}
	var found bool
	if err := tx.QueryRow(ctx, tombstonesSQL, t.Name).Scan(&found); err != nil || !found {
		return err
	}
	return errStepsNeeded
}

// Begin prepares a transaction for a [Writer] or a revert. It waits for Reprise's other writers of the table, so it
// must come before any row is locked. From then on each statement checks the deferred constraints.
func Begin(ctx context.Context, tx pgx.Tx, t *state.Table) error {
	if err := db.RaiseLimits(ctx, tx); err != nil {
		return err
	}
	if _, err := tx.Exec(ctx, excludeSQL, t.Name); err != nil {
		return err
	}
	if err := db.DisableSeqScan(ctx, tx); err != nil {
		return err
	}
	_, err := tx.Exec(ctx, `set constraints all immediate`)
	return err
}

// attempt undoes fn if it fails. Unlike a nested transaction of pgx it releases the savepoint then too: each one that
// stays holds a lock.
func attempt(ctx context.Context, tx pgx.Tx, fn func() error) error {
	if _, err := tx.Exec(ctx, `savepoint tentativa`); err != nil {
		return err
	}
	failure, end := fn(), `release tentativa`
	if failure != nil {
		end = `rollback to tentativa; release tentativa`
	}
	if _, err := tx.Exec(ctx, end); err != nil {
		return err
	}
	return failure
}

// bisect applies do to as many items as the database accepts, in order, and passes each other one to refused.
func bisect[T any](ctx context.Context, tx pgx.Tx, items []T, do func([]T) error, refused func(T, error) error) error {
	err := attempt(ctx, tx, func() error { return do(items) })
	switch {
	case !Refused(err):
		return err
	case len(items) == 1:
		return refused(items[0], err)
	}
	half := len(items) / 2
	if err := bisect(ctx, tx, items[:half], do, refused); err != nil {
		return err
	}
	return bisect(ctx, tx, items[half:], do, refused)
}
