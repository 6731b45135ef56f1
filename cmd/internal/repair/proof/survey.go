// Package proof compares the planned rows of a repair file with what its query finds now, and what has happened with
// today's file. It names the rows that need a person, and gives each row one line of the account. The groups, a redo
// and the list for finance follow from that. It sends and cancels nothing.
//
// Start reading at [NewSurvey], and end at account.go.
package proof

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/query/account"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/counts"
	"reprise.dev/reprise/cmd/internal/repair/edits"
	"reprise.dev/reprise/cmd/internal/repair/planner"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// Survey compares the plan with what the query finds now, and what has happened with today's file. It is the proof's
// second source beside the ledger, and names the rows that need a person's answer.
type Survey struct {
	// StillFound counts the repaired rows that the query finds as they were planned.
	StillFound int64
	// Unplanned are rows that no plan has.
	Unplanned repair.Keys
	// These rows are named, each for the standing of the same name in package account.
	OtherValues, PartlyUndone, Late       repair.Keys
	EarlierFile, Returned, Hidden, Erased repair.Keys
	// OwnWrites, LostWrites and Suspects are named too. Suspects has the rows that are still found although others have
	// left.
	OwnWrites, LostWrites, Suspects repair.Keys `json:",omitzero"`
	// Rehearsed has those rows of EarlierFile whose request had a test key.
	Rehearsed repair.Keys `json:",omitzero"`
	// OwnChanges has the first values of OwnWrites, each beside the planned one.
	OwnChanges []rowstore.ValueChange `json:",omitempty"`
	// Stale has those of the hidden rows whose planned values an edit has put in doubt, so that no redo takes them.
	Stale repair.Keys `json:"-"`
	// ToldBefore has the keys of the rows that would get their first step, although their group was told of them
	// already, by a step that has been edited since.
	ToldBefore repair.Keys `json:"-"`
	// Restated has the effects that ran under another statement. Their rows are not among those of EarlierFile.
	Restated []record.Restated `json:"-"`
	// Undoable has those named rows that an undo would take back whole, and Redoable those that a redo would take.
	Undoable, Redoable map[account.Standing]*repair.Keys `json:"-"`
	// Accepted are the rows of which this run has recorded that they are right.
	Accepted repair.Keys
	// HeldGroups wait for a row, and UntoldGroups only for a run.
	HeldGroups, UntoldGroups repair.Keys
	// LackingReceipts are the keys of effects whose receipt or answer a group needs.
	LackingReceipts repair.Keys

	Reads counts.ReadCount `json:",omitzero"`

	// confirmed has the rows that have begun, and that a read now skips.
	confirmed rowstore.PositionSet
	// back has the repaired rows that had left the query, and are found again.
	back rowstore.PositionSet
	// beyondRedo has the rows for which a redo would send stale values, or nothing at all.
	beyondRedo rowstore.PositionSet
	// changedByOwnSteps has the repaired rows that differ from their plan only in columns which their own steps may
	// have written.
	changedByOwnSteps rowstore.PositionSet
	// rehearsed has the positions of Rehearsed.
	rehearsed rowstore.PositionSet
	// computedBy has the columns that each step computes, once a row has needed them.
	computedBy map[string][]string
	// rewritten has the rows that were marked for the repair's own writes and are found, and dismissed those marked ones
	// that a person has called right.
	rewritten, dismissed rowstore.PositionSet
	stillFound           stillFoundRows
	leavingSteps         []string
	repair               *planner.Repair
	history              *edits.History
	// foundAsPlanned and foundChanged together are the planned rows that the query finds.
	foundAsPlanned, foundChanged rowstore.PositionSet
	named                        rowstore.PositionSets[account.Standing]
	calledRight, accepted        rowstore.PositionSet
	// undoable and redoable have all rows of the exported fields of those names.
	undoable, redoable rowstore.PositionSet
	// unplannedEvents counts those of Unplanned that an earlier plan has had and lost.
	unplannedEvents int64
	// earlierSteps has, by kind, the events for which [Survey.RanEarlier] is true.
	earlierSteps rowstore.PositionSets[string]
	// isRestated has the keys of the effects in Restated. A group's effect is met once for each of its rows, and must
	// be counted only once.
	isRestated map[string]bool
	groups     toldGroups
	// openGroups has the keys of groups for which the query has a row that the plan lacks.
	openGroups          map[string]bool
	holdsAllGroups      bool
	hasGroupsHeldByRows bool
	verdicts            verdicts
	// standings counts the stored lines.
	standings map[account.Standing]int64
}

// HasGroupsHeldByRows reports whether any group waits for a row. It is false if the held groups wait only for other
// groups.
func (s *Survey) HasGroupsHeldByRows() bool { return s.hasGroupsHeldByRows }

func (s *Survey) isFound(row *rowstore.Event) bool {
	return s.foundAsPlanned.Has(row.Position) || s.foundChanged.Has(row.Position)
}

// Finds reports whether the query has a row with its planned values, or with others.
func (s *Survey) Finds(row *rowstore.Event) (isAsPlanned, isChanged bool) {
	return s.foundAsPlanned.Has(row.Position), s.foundChanged.Has(row.Position)
}

// RanEarlier reports whether a step ran for an event under an earlier file, with another result than today's file would
// give.
func (s *Survey) RanEarlier(e *rowstore.Event, kind string) bool {
	return s.earlierSteps[kind].Has(e.Position)
}

// hasBegun reports whether a step of the row, or of a group that has it, may have left.
func (s *Survey) hasBegun(row *rowstore.Event) bool {
	return row.HasBegun() || s.groups.told.Has(row.Position)
}

// hasGotNothing reports whether the repair has done nothing for a row, or has taken all of it back.
func (s *Survey) hasGotNothing(row *rowstore.Event) bool {
	return row.IsWhollyUndone() || !s.hasBegun(row)
}

// isNamed reports whether the survey has named a row for any of some standings.
func (s *Survey) isNamed(row *rowstore.Event, standings ...account.Standing) bool {
	return slices.ContainsFunc(standings, func(standing account.Standing) bool {
		return s.named[standing].Has(row.Position)
	})
}

// isFixed reports whether a row keeps its planned values.
func (s *Survey) isFixed(row *rowstore.Event) bool { return s.hasBegun(row) || row.Marks.IsPinned() }

// IsLeft reports whether a row that has not begun is no longer what was planned.
func (s *Survey) IsLeft(row *rowstore.Event) bool {
	return !s.isFixed(row) && (!s.foundAsPlanned.Has(row.Position) || s.dismissed.Has(row.Position))
}

// holdsGroup reports whether a named row may not be told of yet, because nobody knows what it has got or will get.
func (s *Survey) holdsGroup(row *rowstore.Event) bool {
	return s.isNamed(row, account.EarlierFile, account.Hidden, account.OwnWrite)
}

// NewSurvey reads the query once more, and compares it with the plan. isRight, which may be nil, says which ids a
// person calls right in this run, so that they are not named.
func NewSurvey(ctx context.Context, r *planner.Repair, isRight func(id string) bool) (*Survey, error) {
	if err := r.NoteVanishedRows(ctx); err != nil {
		return nil, err
	}
	if err := db.InTx(ctx, r.Pool, func(tx pgx.Tx) error { return edits.StoreTexts(ctx, tx, r.File) }); err != nil {
		return nil, err
	}
	history, err := r.ReadHistory(ctx)
	if err != nil {
		return nil, err
	}
	s := &Survey{
		Undoable: map[account.Standing]*repair.Keys{}, Redoable: map[account.Standing]*repair.Keys{},
		repair: r, history: history, standings: map[account.Standing]int64{},
		named: rowstore.PositionSets[account.Standing]{}, earlierSteps: rowstore.PositionSets[string]{},
		stillFound:   stillFoundRows{bySteps: map[string][]int64{}},
		leavingSteps: r.Record.Lists[rowstore.Rows].LeavingSteps,
		isRestated:   map[string]bool{}, openGroups: map[string]bool{},
	}
	return s, r.WithReader(ctx, func(events rowstore.Reader) (err error) {
		s.verdicts, err = readVerdicts(ctx, events, isRight)
		if err == nil {
			err = r.ReadSpellings(ctx, events)
		}
		if err == nil {
			err = events.Tx.QueryRow(ctx, isRestoreUnconfirmedSQL).Scan(&s.stillFound.isRestoreUnconfirmed)
		}
		if err != nil {
			return err
		}
		withContents := events
		withContents.ReadsContents = history.IsEdited
		if err := s.readGroups(ctx, withContents); err != nil {
			return err
		}
		err = r.EachFoundWithEvent(ctx, events, func(found []planner.FoundRow, planned []*rowstore.Event) error {
			return s.compareWithQuery(ctx, events, found, planned)
		})
		if err != nil {
			return err
		}
		if err := s.compareWithLedger(ctx, withContents); err != nil {
			return err
		}
		if err := s.judgeStillFound(ctx, events); err != nil {
			return err
		}
		if err := s.eachEndedGroup(ctx, events, func([]rowstore.WantedEvent) error { return nil }); err != nil {
			return err
		}
		return s.verdicts.store(ctx, events.Tx)
	})
}

// name gives a row a standing that needs a person, and notes which answers could work for it. keys may be nil.
func (s *Survey) name(keys *repair.Keys, standing account.Standing, row *rowstore.Event) {
	s.named.Add(standing, row.Position)
	if keys == nil {
		return
	}
	keys.Add(row.Label())
	noteIn := func(byStanding map[account.Standing]*repair.Keys) {
		if byStanding[standing] == nil {
			byStanding[standing] = new(repair.Keys)
		}
		byStanding[standing].Add(row.Label())
	}
	// No undo is offered for a row that is back in the query. Somebody has reverted what the steps wrote there, so an
	// undo that checks for those writes would be refused.
	if s.repair.CanUndoAlone(row) && !s.back.Has(row.Position) {
		noteIn(s.Undoable)
		s.undoable.Add(row.Position)
	}
	// No redo is offered for a row that is still found after a request was sent for it. Whatever has become of its
	// writes, a redo would send that request again.
	lacksWrite := standing == account.LostWrite || standing == account.StillFound ||
		(standing == account.OtherValues && s.hasGivenUpItsWrites(row))
	wouldPayAgain := lacksWrite && s.hasHadRequest(row)
	if s.MayRedo(row, true) && !s.changedByOwnSteps.Has(row.Position) && !wouldPayAgain {
		noteIn(s.Redoable)
		s.redoable.Add(row.Position)
	}
}
