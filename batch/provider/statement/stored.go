package statement

import (
	"context"
	"slices"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/teamcode/teamsql"
)

// keepsUntypedSQL reports whether release 0.6.0 has first planned the repair. It had no casts, and the rows of one
// repair must not get different results. A database that is still to be migrated runs no statement.
func (s *Statement) keepsUntypedSQL(ctx context.Context, pool *pgxpool.Pool) (isUntyped bool, err error) {
	err = pool.QueryRow(ctx, `select exists (select from reparo where nome = $1 and sem_tipos)`, s.Step.Repair).
		Scan(&isUntyped)
	if slices.Contains([]string{pgerrcode.UndefinedTable, pgerrcode.UndefinedColumn}, teamsql.Reply(err).Code) {
		return false, nil
	}
	return isUntyped, err
}
