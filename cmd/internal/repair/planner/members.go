package planner

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// A group's key comes from the bytes of its value, but a column may treat different bytes as the same value, as a
// citext does. Rows with such values join the group of the first spelling. A spelling that has a group already keeps
// it, so that no key changes.

// spellingsSQL lists the stored values of a column. Those that have a group come first.
const spellingsSQL = `
	select value::text, bool_or(is_group)
	from evento_arquivado, lateral (select payload -> 'values' -> @column::text, payload ? 'per') own(value, is_group)
	where posicao between @first and @last and value <> 'null'
	group by 1 order by 2 desc, min(posicao)`

func (r *Repair) ReadSpellings(ctx context.Context, events rowstore.Reader) error {
	type spelling struct {
		Value    string
		HasGroup bool
	}
	r.GroupSpellings = map[string]rowstore.Answers{}
	for _, column := range r.queryColumns {
		if !slices.Contains(r.File.GroupColumns(), column.Name) {
			continue
		}
		hasGroup := map[string]bool{}
		sets, err := r.File.Rows.EqualSpellings(ctx, r.Tables, column, func() (values []json.RawMessage, err error) {
			all, err := db.Collect(ctx, events.Tx, pgx.RowToStructByPos[spelling], spellingsSQL, pgx.StrictNamedArgs{
				"column": column.Name, "first": events.FirstOf(rowstore.Rows), "last": events.FirstOf(rowstore.Groups) + rowstore.MostRows,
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
		r.GroupSpellings[column.Name] = rowstore.Answers{}
		for _, equal := range sets {
			for _, other := range equal[1:] {
				if !hasGroup[string(other)] {
					r.GroupSpellings[column.Name][string(other)] = equal[0]
				}
			}
		}
	}
	return nil
}

// GroupValue returns a row's value of a column as its group spells it.
func (r *Repair) GroupValue(values json.RawMessage, column string) gjson.Result {
	value := rowstore.Cell(values, column)
	if first := r.GroupSpellings[column][value.Raw]; first != nil {
		return gjson.ParseBytes(first)
	}
	return value
}

func (r *Repair) StepsPer(column string) []*file.Step {
	return slices.DeleteFunc(slices.Clone(r.File.Steps), func(step *file.Step) bool { return step.Per != column })
}

// AsMember returns a row as its group would have it, and whether any of the group's steps would tell of it.
func (r *Repair) AsMember(row *rowstore.Event, states []rowstore.StepState, steps []*file.Step,
) (rowstore.Member, bool) {
	joined := rowstore.Member{Position: row.Position, Values: row.WithNewValues().Values}
	// Nothing happens for a row whose steps are all skipped by "when", so no message of a group may speak of it.
	hasSkippedAll := r.File.Steps[0].Per == "" && len(states) == 0
	isVoid := row.Values == nil || hasSkippedAll || row.IsClosed() || rowstore.HasOutcome(states, rowstore.IsDiscarded)
	return joined, !isVoid && slices.ContainsFunc(steps, joined.IsToldBy)
}

// IsInSameGroups reports whether a found row has its planned value in each "per" column. It is false for a row that is
// not found, and for one that has slid into another batch, as happens under row_number().
func (r *Repair) IsInSameGroups(planned, found json.RawMessage) bool {
	for _, column := range r.File.GroupColumns() {
		then := rowstore.Cell(planned, column)
		if found == nil || (then.Exists() && then.Raw != rowstore.Cell(found, column).Raw) {
			return false
		}
	}
	return found != nil
}
