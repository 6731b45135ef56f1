package setup

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
)

// uniqueIndex is a unique index on columns, without expressions.
type uniqueIndex struct {
	Columns   []string // in its order
	Condition string   // of a partial one
	Immediate bool     // "on conflict" can use it
}

const uniqueIndexesSQL = `
	select coalesce(pg_get_expr(i.indpred, i.indrelid), '') as condition, i.indimmediate as immediate, array(
		select a.attname::text from unnest((i.indkey::int2[])[0:i.indnkeyatts - 1]) with ordinality k(number, place)
		join pg_attribute a on a.attrelid = i.indrelid and a.attnum = k.number order by k.place) as columns
	from pg_index i where i.indrelid = to_regclass($1) and i.indisunique and i.indisvalid and i.indexprs is null
	order by i.indpred is not null, i.indnkeyatts, i.indkey[0]`

func uniqueIndexes(ctx context.Context, q db.Querier, table string) ([]uniqueIndex, error) {
	return db.Collect(ctx, q, pgx.RowToStructByName[uniqueIndex], uniqueIndexesSQL, table)
}
