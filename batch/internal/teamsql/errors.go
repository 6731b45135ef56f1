package teamsql

import (
	"errors"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5/pgconn"

	"reprise.dev/reprise/schema"
)

// Reply returns the server's error, or an empty one.
func Reply(err error) *pgconn.PgError {
	said := new(pgconn.PgError)
	errors.As(err, &said)
	return said
}

// AboutValues reports whether SQL failed for the values that it met, so that it may work for others. A function of
// the team that raises an error does so for its values, whatever code it gives.
func AboutValues(err error) bool {
	said := Reply(err)
	return schema.RefusedRow(err) || pgerrcode.IsPLpgSQLError(said.Code) || said.Routine == "exec_stmt_raise" ||
		pgerrcode.IsCardinalityViolation(said.Code) || pgerrcode.IsWithCheckOptionViolation(said.Code)
}

// AboutSQL reports whether SQL failed in a way that no retry mends: it is invalid, writes where it may only read, or
// uses what the role may not. Ask [AboutValues] first.
func AboutSQL(err error) bool {
	code := Reply(err).Code
	return schema.Refused(err) || code == pgerrcode.ReadOnlySQLTransaction || code == pgerrcode.InvalidSchemaName
}
