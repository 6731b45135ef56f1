package state

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
)

// tableIndex is a valid index of a table.
type tableIndex struct {
	// Columns names the columns of the index's key, with "" for an expression.
	Columns []string
	// IsUnique is set only if uniqueness is checked at once, because "on conflict" cannot use a deferred index.
	IsUnique bool
	// Condition is empty unless the index is partial.
	Condition string
}

const indexesSQL = `
	select table_index.indisunique
		and table_index.indimmediate as is_unique,
		coalesce(pg_get_expr(table_index.indpred, table_index.indrelid), '') as condition,
		array(
			select coalesce(field.attname::text, '')
			from unnest((table_index.indkey::int2[])[0:table_index.indnkeyatts - 1])
				with ordinality indexed(number, place)
			left join pg_attribute field on field.attrelid = table_index.indrelid and field.attnum = indexed.number
			order by indexed.place) as columns
	from pg_index table_index where table_index.indrelid = to_regclass(@table) and table_index.indisvalid
	order by table_index.indpred is not null, table_index.indexrelid`

func readIndexes(ctx context.Context, q db.Querier, table string) ([]tableIndex, error) {
	indexes, err := db.Collect(ctx, q, pgx.RowToStructByName[tableIndex], indexesSQL,
		pgx.StrictNamedArgs{"table": table})
	if err != nil {
		return nil, fmt.Errorf("indexes of %s: %w", table, err)
	}
	return indexes, nil
}

// keyColumnNames returns the names of the key's columns as the catalogue has them.
func (t *Table) keyColumnNames() (names []string) {
	for _, c := range t.keyColumns() {
		names = append(names, c.Name)
	}
	return names
}

// isUniqueOn reports whether an index is unique on just these columns, in any order.
func (i tableIndex) isUniqueOn(names []string) bool {
	return i.IsUnique && slices.Equal(slices.Sorted(slices.Values(i.Columns)), slices.Sorted(slices.Values(names)))
}

// checkUnique returns why a key could have two states, or nil if an index rules that out.
func (t *Table) checkUnique() []message.Message {
	names := t.keyColumnNames()
	var partial []message.Message
	for _, i := range t.indexes {
		if !i.isUniqueOn(names) {
			continue
		}
		coversStates := i.Condition == "" || (t.MarksDeletions() && t.mark.adoptCondition(i.Condition))
		if coversStates {
			return nil
		}
		partial = []message.Message{message.KeyPartlyUnique(names, i.Condition)}
	}
	switch {
	case partial != nil:
		return partial
	case t.hasCompositeKey():
		return []message.Message{message.KeyColumnsNotUnique(names, t.Name, t.KeyNames())}
	}
	for _, i := range t.indexes {
		if i.IsUnique && slices.Contains(i.Columns, t.Key.Name) && !slices.Contains(i.Columns, "") {
			return []message.Message{message.KeyUniqueWithOthers(t.Key.Name, i.Columns)}
		}
	}
	return []message.Message{message.KeyNotUnique(t.Key.Name, t.Name, t.Key.Quoted)}
}

// IsKeyIndexed reports whether an index finds all rows of a key: it begins with the key's last column, which tells the
// most, or with other columns of the key and then that one.
func (t *Table) IsKeyIndexed() bool {
	names := t.keyColumnNames()
	isForeign := func(name string) bool { return !slices.Contains(names, name) }
	return slices.ContainsFunc(t.indexes, func(i tableIndex) bool {
		place := slices.Index(i.Columns, t.Key.Name)
		return i.Condition == "" && place >= 0 && !slices.ContainsFunc(i.Columns[:place], isForeign)
	})
}
