package repairplan

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/cmd/internal/repair"
)

// Repeat says that some rows of a plan have had an equal step, under a name that the ledger cannot connect with its
// own.
type Repeat struct {
	Step, Earlier string // These are kinds of effect.
	Rows          repair.Keys
}

// FindRepeats compares the unsent steps of a list with the equal steps of all repairs, this one among them.
func (r *Repair) FindRepeats(ctx context.Context, list List) (repeats []Repeat, err error) {
	all, err := db.Collect(ctx, r.Pool, pgx.RowToStructByName[record], recordsSQL+` order by nome`)
	if err != nil {
		return nil, fmt.Errorf("read the other repairs: %w", err)
	}
	for _, step := range r.File.Steps {
		if list.IsUndo() || (step.Per != "") != list.isOfGroups() {
			continue
		}
		for _, other := range all {
			for _, kind := range slices.Sorted(maps.Keys(other.Steps)) {
				twin := other.Steps[kind]
				if kind == step.Kind || twin.IsUndo || !slices.Contains(twin.Signatures, step.Signature()) {
					continue
				}
				repeat := Repeat{Step: step.Kind, Earlier: kind}
				if err := r.findRepeated(ctx, list, other, &repeat); err != nil {
					return nil, err
				}
				if repeat.Rows.Count > 0 {
					repeats = append(repeats, repeat)
				}
			}
		}
	}
	return repeats, nil
}

func (r *Repair) findRepeated(ctx context.Context, list List, other record, repeat *Repeat) error {
	isUnsent := func(state StepState) bool { return state.Step.Kind == repeat.Step && state.Outcome == Unsent }
	return withReader(ctx, r.Pool, r.record, func(events reader) error {
		return events.each(ctx, list, nil, func(page []*event) error {
			page = slices.DeleteFunc(page, func(e *event) bool {
				return !slices.ContainsFunc(e.states(r.File), isUnsent)
			})
			var keys []string
			for _, e := range page {
				keys = append(keys, other.Name+strings.TrimPrefix(e.Key, r.File.Name))
			}
			twins, err := reader{events.tx, other}.newest(ctx, list, keys)
			for i, key := range keys {
				if twin := twins[key]; twin != nil && twin.mayHave(repeat.Earlier) {
					note(&repeat.Rows, page[i].label())
				}
			}
			return err
		})
	})
}

// mayHave reports whether a step may have happened for the event, and was not undone.
func (e *event) mayHave(kind string) bool {
	found := e.entries[kind]
	isUnderWay := found.HasBegun && found.Outcome.isWork()
	mayHaveLeft := found.Outcome.hasHappened() || found.Outcome == Uncertain || isUnderWay
	return mayHaveLeft && e.entries[kind+".undo"].Outcome != Done
}

// FormerSteps returns the names of the steps that have run, and that the file no longer has.
func (r *Repair) FormerSteps() (names []string) {
	kinds := (&Handler{File: r.File}).Kinds()
	for _, kind := range r.begunKinds {
		if !slices.Contains(kinds, kind) && !r.record.Steps[kind].IsUndo {
			names = append(names, strings.TrimPrefix(kind, r.File.Name+"."))
		}
	}
	return slices.Sorted(slices.Values(names))
}
