package planner

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/db"
)

// A group's key comes from the bytes of its value, but a column may take other bytes for the same value, as a citext
// does. Such rows join the group of the first spelling. One that has a group already keeps it, so no key changes.

// spellingsSQL lists the values of a column, first those of groups.
const spellingsSQL = `
	select value::text, bool_or(is_group)
	from evento_arquivado, lateral (select payload -> 'values' -> @column::text, payload ? 'per') own(value, is_group)
	where posicao between @first and @last and value <> 'null'
	group by 1 order by 2 desc, min(posicao)`

func (r *Repair) readSpellings(ctx context.Context, events reader) error {
	type spelling struct {
		Value    string
		HasGroup bool
	}
	r.groupSpellings = map[string]answers{}
	for _, column := range r.queryColumns {
		if !slices.Contains(r.File.GroupColumns(), column.Name) {
			continue
		}
		hasGroup := map[string]bool{}
		sets, err := r.File.Rows.EqualSpellings(ctx, r.Tables, column, func() (values []json.RawMessage, err error) {
			all, err := db.Collect(ctx, events.tx, pgx.RowToStructByPos[spelling], spellingsSQL, pgx.StrictNamedArgs{
				"column": column.Name, "first": events.firstOf(Rows), "last": events.firstOf(Groups) + MostRows,
			})
			for _, one := range all {
				values = append(values, json.RawMessage(one.Value))
				hasGroup[one.Value] = one.HasGroup
			}
			return values, err
		})
		if err != nil {
			return err
		}
		r.groupSpellings[column.Name] = answers{}
		for _, equal := range sets {
			for _, other := range equal[1:] {
				if !hasGroup[string(other)] {
					r.groupSpellings[column.Name][string(other)] = equal[0]
				}
			}
		}
	}
	return nil
}

// groupValue returns a row's value of a column as its group spells it.
func (r *Repair) groupValue(values json.RawMessage, column string) gjson.Result {
	value := cell(values, column)
	if first := r.groupSpellings[column][value.Raw]; first != nil {
		return gjson.ParseBytes(first)
	}
	return value
}
