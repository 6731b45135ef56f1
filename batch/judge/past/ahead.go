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

// nameRowsAhead returns nil if no row is ahead of its events.
func (v *Verifier) nameRowsAhead(ctx context.Context, found Result) (*record.RowsAhead, error) {
	if found.AheadN == 0 {
		return nil, nil
	}
	rows, err := db.Collect(ctx, v.Pool, pgx.RowToStructByName[record.RowAhead], eventVersionsSQL, db.JSON(found.Ahead))
	if err != nil {
		return nil, fmt.Errorf("rows ahead of their events: %w", err)
	}
	return &record.RowsAhead{Count: found.AheadN, Rows: rows}, nil
}
