package proof

import (
	"cmp"
	"context"
	"slices"

	"reprise.dev/reprise/batch/query/account"
	"reprise.dev/reprise/cmd/internal/repair/planner"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// compareWithQuery takes note of some found rows. planned has the newest event of each, or nil.
func (s *Survey) compareWithQuery(ctx context.Context, events rowstore.Reader, found []planner.FoundRow,
	planned []*rowstore.Event,
) error {
	if s.repair.HasReads() {
		found, planned = s.keepWanted(found, planned)
	}
	isBack, err := s.findReturned(ctx, planned)
	if err != nil {
		return err
	}
	var settled []int64
	for i, row := range planned {
		isNew := row == nil || (!row.IsErased && (row.Values == nil || row.IsWhollyUndone()))
		if row != nil && rowstore.IsAsPlanned(s.repair.File, row.Values, found[i].Values) {
			s.foundAsPlanned.Add(row.Position)
		} else if row != nil {
			s.foundChanged.Add(row.Position)
		}
		holdsGroups := true
		switch {
		case isNew:
			s.Unplanned.Add(*found[i].ID)
			if row != nil && row.Values == nil {
				s.unplannedEvents++
			}
		case row.IsErased && s.hasGotNothing(row):
			holdsGroups = !s.isAnswered(row, rowstore.VerdictOn(row, "erased", nil))
			if holdsGroups {
				s.name(&s.Erased, account.Erased, row)
			}
		case row.IsTakenBack():
			holdsGroups = false
		case s.isFixed(row):
			holdsGroups = false
			if s.compareRepaired(row, found[i], isBack[row.Position]) {
				settled = append(settled, row.Position)
			}
		case row.IsHidden() && s.repair.IsRewritten(row, found[i]):
			if err := s.nameRewritten(ctx, row, found[i]); err != nil {
				return err
			}
			holdsGroups = !s.dismissed.Has(row.Position)
		case s.verdicts.known[rowstore.Dismissal(row)]:
			holdsGroups = false
		default:
			holdsGroups = s.foundChanged.Has(row.Position)
		}
		if holdsGroups {
			s.holdGroupsOf(found[i])
		}
	}
	if len(settled) > 0 {
		// A person has accepted the return of these rows, so each is named again only after it has left the query once
		// more.
		_, err = events.Tx.Exec(ctx, `update reparo_linha set saiu_de = '{}' where posicao = any($1)`, settled)
	}
	return err
}

// holdGroupsOf makes a row's groups wait for it. If the row lacks its group's column because a read has failed, all
// groups wait.
func (s *Survey) holdGroupsOf(found planner.FoundRow) {
	for _, column := range s.repair.File.GroupColumns() {
		value := s.repair.GroupValue(found.Values, column)
		s.openGroups[rowstore.KeyOfGroup(s.repair.File.Name, column, value)] = true
		if !value.Exists() && found.Reading.HasFailed() {
			s.holdsAllGroups = true
		}
	}
}

// compareRepaired judges a row that has begun and is found. It reports whether a person has now accepted its return.
func (s *Survey) compareRepaired(row *rowstore.Event, found planner.FoundRow, isBack bool) (isReturnAccepted bool) {
	states := row.States(s.repair.File)
	if !row.HasEnded(states) {
		return false
	}
	if isBack {
		s.back.Add(row.Position)
	}
	// No group is told twice, so a row without steps of its own can get nothing more in the same groups.
	if s.repair.File.Steps[0].Per != "" && s.repair.IsInSameGroups(row.Values, found.Values) {
		s.beyondRedo.Add(row.Position)
	}
	differing := rowstore.DifferingColumns(row.Values, found.Values)
	if len(differing) > 0 && !isBack && s.isChangedByOwnSteps(row, differing) {
		s.changedByOwnSteps.Add(row.Position)
	}
	// A column does not count as differing if it now has the value that a reviewer gave it, because that value was
	// sent.
	hasOtherValues := slices.ContainsFunc(differing, func(column string) bool {
		given := s.groups.newValues[row.Position][column]
		if own := row.Set[""][column]; given == nil {
			given = own
		}
		return given == nil || !rowstore.IsSameText(given, []byte(rowstore.Cell(found.Values, column).Raw))
	})
	// A redo sends a hidden row with its planned values although the query has others. So that difference is expected,
	// unless the row has left the query and come back.
	hasOtherValues = hasOtherValues && (isBack || (!row.Marks.IsPinned() && !s.hasOnlyComputedValues(row, differing)))
	onValues := rowstore.VerdictOn(row, "values", found.Values)
	switch {
	case isBack && s.accepts(row, onValues, rowstore.VerdictOn(row, "still found", nil)):
		return true
	case hasOtherValues && (isBack || !s.isAnswered(row, onValues)):
		s.name(&s.OtherValues, account.OtherValues, row)
	case isBack && !s.mayBeRestored(row):
		s.name(&s.Returned, account.Returned, row)
	case hasOtherValues, s.hasGivenUpItsWrites(row) && !isBack:
	case s.nameLostWrite(row):
		s.StillFound++
	case isBack:
		s.name(&s.Returned, account.Returned, row)
	default:
		s.noteStillFound(row)
	}
	return false
}

// keepWanted takes note of the rows that a read has skipped or failed for, and returns the others with their events.
func (s *Survey) keepWanted(found []planner.FoundRow, planned []*rowstore.Event,
) (wanted []planner.FoundRow, ofWanted []*rowstore.Event) {
	for i, row := range planned {
		switch today := found[i].Reading; {
		case today.IsWanted() || (today.HasFailed() && row == nil):
			wanted = append(wanted, found[i])
			ofWanted = append(ofWanted, row)
		case today.HasFailed():
			s.nameUnread(row, found[i])
		case row != nil && s.hasBegun(row):
			s.noteConfirmed(row)
		case row == nil || !row.IsHidden():
			s.Reads.NoteSkipped(today.Reason)
		}
	}
	return wanted, ofWanted
}

// nameUnread names a row whose read has failed, so that it is not taken for a row that the query has lost.
func (s *Survey) nameUnread(row *rowstore.Event, found planner.FoundRow) {
	failure := found.Reading.Failure
	isAnswered := s.isAnswered(row, rowstore.VerdictOn(row, "unread", []byte(failure.Cause)))
	if s.isFixed(row) || (row.Values != nil && !isAnswered) {
		s.foundAsPlanned.Add(row.Position)
	}
	s.beyondRedo.Add(row.Position)
	if isAnswered {
		return
	}
	s.name(&s.Reads.Unread, account.Unread, row)
	s.Reads.FirstFailure = cmp.Or(s.Reads.FirstFailure, failure)
	if s.hasGotNothing(row) {
		s.holdGroupsOf(found)
	}
}

// countRepaired notes what the proof can claim of a repaired row.
func (s *Survey) countRepaired(row *rowstore.Event) {
	switch {
	case !s.repair.HasReads() || row.Marks.IsRedone:
	case s.confirmed.Has(row.Position):
		s.Reads.Confirmed++
	case !s.isFound(row):
		s.Reads.NotAsked++
	}
}
