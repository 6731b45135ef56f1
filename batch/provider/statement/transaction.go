package statement

import (
	"cmp"
	"context"
	"sync"
	"sync/atomic"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/teamcode/teamsql"
	"reprise.dev/reprise/ledger"
)

// environment is what the database has said about running a statement. It is read again with each new session.
type environment struct {
	// renewing is held while the database is asked. A transaction never waits for it, because the asker may need that
	// transaction's connection.
	renewing sync.Mutex
	session  atomic.Pointer[teamsql.Session]
	options  ledger.TransactorOptions
	// mayLeaveTraces says that the statement reaches code whose settings or tables may outlast its transaction.
	mayLeaveTraces atomic.Bool
	deeds          atomic.Pointer[lastingDeeds]
	// typed and reach are set for the statement of a repair file.
	typed atomic.Pointer[string]
	reach atomic.Pointer[reach]
}

// runningSQL is the numbered SQL, with the casts that its parameters have got.
func (s *Statement) runningSQL() string { return *cmp.Or(s.environment.typed.Load(), &s.sql) }

func (s *Statement) describeStep(ctx context.Context, pool *pgxpool.Pool, code []string) error {
	typed, err := s.typedSQL(ctx, pool)
	if err != nil {
		return err
	}
	tables, err := s.readReach(ctx, pool)
	if err == nil {
		tables.foreignKeys, err = readForeignKeys(ctx, pool, tables, code)
	}
	if err == nil {
		tables.assignedNames = s.assignedNames(code[1:])
		s.environment.typed.Store(&typed)
		s.environment.reach.Store(tables)
	}
	return err
}

// Transactions says how the ledger must begin and fill the transactions of the statement. Call it before
// [Statement.Run], and outside any transaction.
func (s *Statement) Transactions(ctx context.Context, pool *pgxpool.Pool) (ledger.TransactorOptions, error) {
	session, err := teamsql.SessionOf(ctx, pool)
	if err != nil {
		return ledger.TransactorOptions{}, err
	}
	known := &s.environment
	known.renewing.Lock()
	defer known.renewing.Unlock()
	if known.session.Load() != session {
		code, err := s.reachedCode(ctx, pool)
		if err == nil && s.Step != nil {
			err = s.describeStep(ctx, pool, code)
		}
		if err != nil {
			return ledger.TransactorOptions{}, err
		}
		deeds, err := readLastingDeeds(ctx, pool, code)
		if err != nil {
			return ledger.TransactorOptions{}, err
		}
		known.deeds.Store(&deeds)
		// One effect that fails would have the others of its transaction run again.
		isAlone := needsOwnTransaction(code) || deeds.actsOutside
		known.options = ledger.TransactorOptions{
			Isolation: session.Isolation, OneAtATime: isAlone, LargeGroups: !isAlone && s.suitsLargeGroups(code),
		}
		known.mayLeaveTraces.Store(isAlone)
		known.session.Store(session)
	}
	return known.options, nil
}

type rowCountKey struct{}

// CountRows returns a context under which a provider adds the rows of its statement to a number.
func CountRows(ctx context.Context, rows *int64) context.Context {
	return context.WithValue(ctx, rowCountKey{}, rows)
}

// AddRows adds to the number of [CountRows], if the context has one.
func AddRows(ctx context.Context, rows int64) {
	if count, ok := ctx.Value(rowCountKey{}).(*int64); ok {
		*count += rows
	}
}
