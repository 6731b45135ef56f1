package cmd

import (
	"errors"
	"strings"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5/pgconn"

	"reprise.dev/reprise/schema/bilingual"
)

// adviseRole names the roles for a command that the database has refused. The general advice names the runner, which
// is wrong for a person's statement.
func adviseRole(err error, roles ...string) error {
	var said *pgconn.PgError
	if !errors.As(err, &said) || said.Code != pgerrcode.InsufficientPrivilege {
		return err
	}
	return bilingual.Errorf(
		"%w: this takes the role %w (grant reprise_%s to NAME); after an upgrade, run \"reprise roles --apply\" first",
		"%w: isto exige o papel %w (grant reprise_%s to NOME); após uma atualização, execute antes \"reprise roles --apply\"",
		err, bilingual.New(strings.Join(roles, " or "), strings.Join(roles, " ou ")), roles[0])
}
