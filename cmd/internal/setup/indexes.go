package setup

import (
	"context"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/schema/bilingual"
)

// uniqueIndex is a unique index on columns, without expressions.
type uniqueIndex struct {
	Name         string
	Columns      []string // in its order
	Transactions []string // the table's columns that hold the id of the transaction which wrote a row
	Condition    string   // of a partial one
	Immediate    bool     // "on conflict" can use it
}

const uniqueIndexesSQL = `
	select i.indexrelid::regclass::text as name,
		coalesce(pg_get_expr(i.indpred, i.indrelid), '') as condition, i.indimmediate as immediate, array(
		select a.attname::text from unnest((i.indkey::int2[])[0:i.indnkeyatts - 1]) with ordinality k(number, place)
		join pg_attribute a on a.attrelid = i.indrelid and a.attnum = k.number order by k.place) as columns,
		array(select attname::text from pg_attribute
			where attrelid = i.indrelid and atttypid in ('xid'::regtype, 'xid8'::regtype)) as transactions
	from pg_index i where i.indrelid = to_regclass($1) and i.indisunique and i.indisvalid and i.indexprs is null
	order by i.indpred is not null, i.indnkeyatts, i.indkey[0]`

func uniqueIndexes(ctx context.Context, q db.Querier, table string) ([]uniqueIndex, error) {
	return db.Collect(ctx, q, pgx.RowToStructByName[uniqueIndex], uniqueIndexesSQL, table)
}

// unsupported is the error for a partial index whose condition is no test of a column that marks deleted rows.
func (u uniqueIndex) unsupported() *bilingual.Error {
	return bilingual.Errorf(
		"the unique index %s on %s holds only where %s. Reprise supports only a partial index that leaves out deleted "+
			"rows, by one column that is null, false or 0 in the others; create such an "+
			"index, or one without a condition",
		"o índice único %s em %s só vale onde %s. O Reprise só aceita um índice parcial que deixe de fora as linhas "+
			"apagadas, por uma coluna que é nula, falsa ou 0 nas outras; crie um índice assim, ou um sem condição",
		u.Name, strings.Join(u.Columns, ", "), u.Condition)
}
