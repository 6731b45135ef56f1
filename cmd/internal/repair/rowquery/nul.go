package rowquery

import (
	"context"
	"errors"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgtype"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/teamcode/teamsql"
	"reprise.dev/reprise/schema/bilingual"
)

// blameNUL names a row and a column whose JSON has a NUL character, if that is why the query has failed. The type json
// takes that character, and jsonb does not. The result is nil for any other error, and if no such row is found.
func (q Query) blameNUL(ctx context.Context, pool *pgxpool.Pool, columns []Column, failure error) error {
	said, isOfServer := errors.AsType[*pgconn.PgError](failure)
	if !isOfServer || said.Code != pgerrcode.UntranslatableCharacter {
		return nil
	}
	for _, column := range columns {
		if column.TypeOID != pgtype.JSONOID && !column.HasParts {
			continue
		}
		// An escaped backslash before "u0000" is no NUL, so those are taken out first.
		sql := "select reprise_row.id::text" + q.from() + " where strpos(replace(to_json(reprise_row." +
			pgx.Identifier{column.Name}.Sanitize() + `)::text, E'\\\\', ''), E'\\u0000') > 0 limit 1`
		var found [][][]byte
		limits := teamsql.SQL{Text: limitsSQL, Args: []any{"10min"}}
		err := teamsql.Read(ctx, pool, limits, func(_ *teamsql.Session, conn *pgx.Conn) error {
			reply := conn.PgConn().ExecParams(ctx, sql, nil, nil, nil, nil).Read()
			found = reply.Rows
			return reply.Err
		})
		if err == nil && len(found) > 0 {
			return bilingual.Errorf(
				`row %q has a NUL character (\u0000) in the JSON of column %s: select that column with ::text, and read it `+
					`in a request with fromjson; or leave the row out`,
				`a linha %q tem um caractere NUL (\u0000) no JSON da coluna %s: selecione essa coluna com ::text, e leia-a `+
					`em um request com fromjson; ou deixe a linha de fora`,
				found[0][0], column.Name).Because(record.ErrUsage)
		}
	}
	return nil
}
