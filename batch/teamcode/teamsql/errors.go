package teamsql

import (
	"errors"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5/pgconn"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/bilingual"
)

// Reply returns the server's error, or an empty one.
func Reply(err error) *pgconn.PgError {
	said := new(pgconn.PgError)
	errors.As(err, &said)
	return said
}

// IsConflict reports whether SQL has lost against another transaction, so that it only has to be tried again. That
// also holds if a function of the team raises such an error.
func IsConflict(err error) bool {
	code := Reply(err).Code
	return code == pgerrcode.SerializationFailure || code == pgerrcode.DeadlockDetected
}

// HidesRows reports whether SQL failed because row-level security applies to the role.
func HidesRows(err error) bool { return Reply(err).Routine == "check_enable_rls" }

// AboutValues reports whether SQL failed for the values that it met, so that it may work for others. A function of
// the team that raises an error does so for its values, whatever other code it gives.
func AboutValues(err error) bool {
	said := Reply(err)
	if IsConflict(err) {
		return false
	}
	return schema.RefusedRow(err) || pgerrcode.IsPLpgSQLError(said.Code) || said.Routine == "exec_stmt_raise" ||
		pgerrcode.IsCardinalityViolation(said.Code) || pgerrcode.IsWithCheckOptionViolation(said.Code)
}

// AboutSQL reports whether SQL failed in a way that no retry mends: it is invalid, writes where it may only read, or
// uses what the role may not. Ask [AboutValues] first.
func AboutSQL(err error) bool {
	code := Reply(err).Code
	return schema.Refused(err) || code == pgerrcode.ReadOnlySQLTransaction || code == pgerrcode.InvalidSchemaName
}

// LacksRight explains an error with the code for a missing right. No grant helps against row-level security.
func LacksRight(err error) message.Message {
	said := Reply(err).Message
	if !HidesRows(err) {
		return message.SQLLacksRight(said)
	}
	return message.Of(bilingual.Errorf("%s: %w", "%s: %w", said, ErrHiddenRows))
}

// ErrHiddenRows says what to do about a table on which row-level security applies to the role.
var ErrHiddenRows = bilingual.New(
	"rows that row-level security hides would count as missing: give this role bypassrls, or let a query or a "+
		`statement call a "security definer" function of the table's owner`,
	"linhas que a segurança por linha esconde contariam como ausentes: dê bypassrls a este usuário, ou faça a "+
		`consulta ou o comando chamar uma função "security definer" do dono da tabela`)
