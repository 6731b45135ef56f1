package schema

import (
	"errors"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// Refused reports whether the database rejected a statement for its content, so that a retry is useless, or returned
// data that this program cannot read. All other errors are temporary: no connection, a lost reply, a shutdown, a
// deadlock, a full disk, and a cached plan that a migration made obsolete.
func Refused(err error) bool {
	var unreadable pgx.ScanArgError
	if errors.As(err, &unreadable) {
		return true
	}
	var pg *pgconn.PgError
	if !errors.As(err, &pg) {
		return false
	}
	if pg.Code == pgerrcode.FeatureNotSupported {
		return !StalePlan(err)
	}
	return RefusedRow(err) || pgerrcode.IsCardinalityViolation(pg.Code) ||
		pgerrcode.IsSyntaxErrororAccessRuleViolation(pg.Code) ||
		pgerrcode.IsInvalidAuthorizationSpecification(pg.Code) || pgerrcode.IsInvalidCatalogName(pg.Code) ||
		pg.Code == pgerrcode.ConfigurationLimitExceeded ||
		pg.Code == "RP012" || pg.Code == "RP013" // a stop of one kind or one apply, which others in a group outlive
}

// RefusedRow reports whether the database rejected a statement because of a row: a value out of range, a violated
// constraint, a key that is too long for its index. Other rows of the statement may be valid.
func RefusedRow(err error) bool {
	var pg *pgconn.PgError
	return errors.As(err, &pg) && (pgerrcode.IsDataException(pg.Code) ||
		pgerrcode.IsIntegrityConstraintViolation(pg.Code) || pgerrcode.IsProgramLimitExceeded(pg.Code))
}
