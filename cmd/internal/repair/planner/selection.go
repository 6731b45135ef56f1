package planner

import (
	"context"
	"encoding/json"
	"errors"
	"slices"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/schema/bilingual"
)

// Choice is what a command line says about the rows of an undo or a redo. If it has both ids and a condition, a row has
// to meet both.
type Choice struct {
	IDs []string
	// Condition is SQL over the planned columns.
	Condition string
}

// IsGiven reports whether the choice may leave out any row.
func (c Choice) IsGiven() bool { return len(c.IDs) > 0 || c.Condition != "" }

// Selection has the keys of some rows or groups. A nil one has all.
type Selection map[string]bool

func (s Selection) Has(key string) bool { return s == nil || s[key] }

// Select returns the planned rows of a choice.
func (r *Repair) Select(ctx context.Context, choice Choice) (Selection, error) {
	if !choice.IsGiven() {
		return nil, nil
	}
	selected := Selection{}
	return selected, r.WithReader(ctx, func(events rowstore.Reader) error {
		return events.Each(ctx, rowstore.Rows, nil, func(rows []*rowstore.Event) error {
			// A row that was undone and repaired again is chosen by its newest values, which come later in the list.
			rows = slices.DeleteFunc(rows, func(row *rowstore.Event) bool { return row.Values == nil && !row.IsErased })
			chosen, err := r.Choose(ctx, choice, rows)
			for _, row := range rows {
				if chosen[row] {
					selected[row.Key] = true
				} else {
					delete(selected, row.Key)
				}
			}
			return err
		})
	})
}

func (r *Repair) Choose(ctx context.Context, choice Choice, rows []*rowstore.Event) (map[*rowstore.Event]bool, error) {
	isNamed := map[string]bool{}
	for _, id := range choice.IDs {
		isNamed[id] = true
	}
	var named []*rowstore.Event
	var values []json.RawMessage
	chosen := map[*rowstore.Event]bool{}
	for _, row := range rows {
		switch {
		case len(choice.IDs) > 0 && !isNamed[row.Label()]:
		case row.IsErased: // No condition can rule it out, so the undo has to say that it lacks this row.
			chosen[row] = true
		default:
			named = append(named, row)
			values = append(values, row.WithNewValues().Values)
			chosen[row] = choice.Condition == ""
		}
	}
	if choice.Condition == "" {
		return chosen, nil
	}
	indexes, err := r.File.Rows.WithNulls(r.TypesBeyondQuery()).Matching(ctx, r.Tables, choice.Condition, values)
	if errors.Is(err, record.ErrUsage) {
		return nil, bilingual.Errorf("--where: %w", "--where: %w", err)
	}
	for _, index := range indexes {
		chosen[named[index]] = true
	}
	return chosen, err
}

// GroupsOf returns the planned groups that have one of some rows.
func (r *Repair) GroupsOf(ctx context.Context, rows Selection) (Selection, error) {
	if rows == nil {
		return nil, nil
	}
	selected := Selection{}
	return selected, r.WithReader(ctx, func(events rowstore.Reader) error {
		return events.Each(ctx, rowstore.Groups, nil, func(groups []*rowstore.Event) error {
			var positions []int64
			keyOfGroupAt := map[int64][]string{}
			for _, group := range groups {
				for _, row := range group.Members {
					positions = append(positions, row.Position)
					keyOfGroupAt[row.Position] = append(keyOfGroupAt[row.Position], group.Key)
				}
			}
			members, err := events.At(ctx, positions)
			for _, row := range members {
				for _, key := range keyOfGroupAt[row.Position] {
					selected[key] = selected[key] || rows[row.Key]
				}
			}
			return err
		})
	})
}

// HasWorkBeyond reports whether an apply would still send something for a row or group outside a selection.
func (r *Repair) HasWorkBeyond(ctx context.Context, list rowstore.List, apply record.Replay, only Selection,
) (bool, error) {
	if only == nil {
		return false, nil
	}
	isInScope := map[string]bool{}
	for _, key := range apply.Scope.Orders {
		isInScope[key] = true
	}
	hasWork := false
	err := r.WithReader(ctx, func(events rowstore.Reader) error {
		return events.Each(ctx, list, nil, func(page []*rowstore.Event) error {
			for _, e := range page {
				isOfApply := e.Position <= *apply.Scope.LastPos && (len(isInScope) == 0 || isInScope[e.Key])
				hasWork = hasWork ||
					(isOfApply && !only.Has(e.Key) && rowstore.HasOutcome(e.States(r.File), rowstore.Outcome.IsWork))
			}
			return nil
		})
	})
	return hasWork, err
}
