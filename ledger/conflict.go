package ledger

import (
	"errors"
	"math/rand/v2"
	"time"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5/pgconn"
)

// Under a strict isolation, PostgreSQL ends a transaction that conflicts with another, and expects it to be repeated.
// That says nothing about the effect. After mostConflicts in a row it waits like any effect that was not sent, so that
// one busy row does not hold up the others.
const (
	mostConflicts = 8
	conflictPause = 4 * time.Millisecond
)

func isConflict(err error) bool {
	said, ok := errors.AsType[*pgconn.PgError](err)
	return ok && (said.Code == pgerrcode.SerializationFailure || said.Code == pgerrcode.DeadlockDetected)
}

// mayRepeat reports whether a transaction has met a conflict, and is to be tried again at once.
func mayRepeat(part []*transacting, err error) bool {
	if !isConflict(err) {
		return false
	}
	return len(part) > 1 || part[0].conflicts < mostConflicts
}

// noteConflict prepares the next try. The pause is random, so that two transactions do not meet again.
func noteConflict(part []*transacting) {
	if len(part) == 1 {
		part[0].conflicts++
		time.Sleep(rand.N(time.Duration(part[0].conflicts) * conflictPause))
	}
}
