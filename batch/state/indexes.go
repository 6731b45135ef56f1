package state

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/message"
)

// index is a valid index of a table.
type index struct {
	Columns   []string // of its key; "" for an expression
	IsUnique  bool     // and checked at once, so that "on conflict" can use it
	Condition string   // of a partial index
}

const indexesSQL = `
	select i.indisunique and i.indimmediate as is_unique, coalesce(pg_get_expr(i.indpred, i.indrelid), '') as condition,
		array(
			select coalesce(a.attname::text, '')
			from unnest((i.indkey::int2[])[0:i.indnkeyatts - 1]) with ordinality k(number, place)
			left join pg_attribute a on a.attrelid = i.indrelid and a.attnum = k.number
			order by k.place) as columns
	from pg_index i where i.indrelid = to_regclass($1) and i.indisvalid
	order by i.indpred is not null, i.indexrelid`

func readIndexes(ctx context.Context, q db.Querier, table string) ([]index, error) {
	indexes, err := db.Collect(ctx, q, pgx.RowToStructByName[index], indexesSQL, table)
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
func (i index) isUniqueOn(names []string) bool {
	return i.IsUnique && slices.Equal(slices.Sorted(slices.Values(i.Columns)), slices.Sorted(slices.Values(names)))
}

// checkUnique returns why a key could have two states; nil if an index rules that out.
func (t *Table) checkUnique() []message.Message {
	names := t.keyColumnNames()
	var partial []message.Message
	for _, i := range t.indexes {
		if !i.isUniqueOn(names) {
			continue
		}
		coversStates := i.Condition == "" || (t.MarksDeletions() && t.mark.adopt(i.Condition))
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
	return slices.ContainsFunc(t.indexes, func(i index) bool {
		place := slices.Index(i.Columns, t.Key.Name)
		return i.Condition == "" && place >= 0 && !slices.ContainsFunc(i.Columns[:place], isForeign)
	})
}
