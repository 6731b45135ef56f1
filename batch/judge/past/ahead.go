package past

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
)

// eventVersionsSQL takes events of any type and day, because the comparison may have met only some of a key's.
const eventVersionsSQL = `
	select "Key" as key, "Version" as version, coalesce(
		(select max(versao) from evento_arquivado where pedido_id = "Key" and versao < "Version"), 0) as event_version
	from jsonb_to_recordset($1::jsonb) ahead("Key" text, "Version" bigint) order by 1`

// NameRowsAhead gives the first of so many rows the versions at which their events end. It returns nil if there are
// none.
func NameRowsAhead(ctx context.Context, q db.Querier, count int64, first []record.RowAhead) (*record.RowsAhead, error) {
	if count == 0 {
		return nil, nil
	}
	rows, err := db.Collect(ctx, q, pgx.RowToStructByName[record.RowAhead], eventVersionsSQL, db.JSON(first))
	if err != nil {
		return nil, fmt.Errorf("rows ahead of their events: %w", err)
	}
	return &record.RowsAhead{Count: count, Rows: rows}, nil
}
