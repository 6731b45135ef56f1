package proof

import (
	"context"
	"slices"

	"reprise.dev/reprise/batch/query/account"
	"reprise.dev/reprise/cmd/internal/repair/planner"
	"reprise.dev/reprise/cmd/internal/repair/rowquery"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// nameRewritten names a row whose values the repair's own writes may have changed before its turn. If two addresses are
// swapped, the planned values are the right ones. If a balance is raised, today's are. Only a person knows which.
func (s *Survey) nameRewritten(ctx context.Context, row *rowstore.Event, found planner.FoundRow) error {
	const mostChanges = 10
	s.rewritten.Add(row.Position)
	if s.isAnswered(row, rowstore.Dismissal(row)) {
		s.dismissed.Add(row.Position)
		return nil
	}
	isStale, err := s.history.HasStaleValues(ctx, row)
	if isStale {
		s.beyondRedo.Add(row.Position)
	}
	s.name(&s.OwnWrites, account.OwnWrite, row)
	for _, column := range rowstore.DifferingColumns(row.Values, found.Values) {
		if len(s.OwnChanges) < mostChanges {
			s.OwnChanges = append(s.OwnChanges, rowstore.ValueChange{
				Row: row.Label(), Column: column, Planned: []byte(rowstore.Cell(row.Values, column).Raw),
				Found: []byte(rowstore.Cell(found.Values, column).Raw),
			})
		}
	}
	return err
}

// isChangedByOwnSteps reports whether the steps for a repaired row may have written all columns that differ. A redo
// would then apply a relative change, such as "stock - 7", once more.
func (s *Survey) isChangedByOwnSteps(row *rowstore.Event, differing []string) bool {
	file := s.repair.File
	return !slices.ContainsFunc(differing, func(column string) bool {
		isOfOwnRequest := slices.Contains(row.ReadColumns(), column) && file.ReadsStepsHost()
		return !isOfOwnRequest && !slices.Contains(file.OwnWrites().Written, column)
	})
}

// hasOnlyComputedValues reports whether a row differs only in columns that its own updates have computed, as after a
// shift of times or a swap of names. The query then shows just what the repair was meant to write. A row that has had a
// request does not count, because another value may mean that another amount is owed.
func (s *Survey) hasOnlyComputedValues(row *rowstore.Event, differing []string) bool {
	if s.computedBy == nil {
		s.computedBy = map[string][]string{}
		for _, step := range s.repair.File.Steps {
			s.computedBy[step.Kind] = rowquery.ComputedColumns(step.Provider)
		}
	}
	others := slices.Clone(differing)
	for kind, computed := range s.computedBy {
		if row.Stands(kind) {
			others = slices.DeleteFunc(others, func(column string) bool { return slices.Contains(computed, column) })
		}
	}
	return len(others) == 0 && !s.hasHadRequest(row)
}
