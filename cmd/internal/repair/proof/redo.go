package proof

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/query/account"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/counts"
	"reprise.dev/reprise/cmd/internal/repair/planner"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// Redo is the plan to take named rows through their steps. A hidden row gets them for the first time, with its planned
// values. Any other row gets a new event with the values that the query has now, and so new keys in the ledger.
//
// Nothing of it is stored until somebody agrees, so no other run can send it by mistake. From then on its rows are
// ordinary ones, which are not named any more.
type Redo struct {
	// Tally counts the rows that the redo would add, and those that an earlier redo has left unsent.
	Tally *counts.Tally
	// Repeated counts those of them that have been through their steps before.
	Repeated int64
	// RedoneBefore has those of them that an earlier redo has taken through their steps.
	RedoneBefore repair.Keys
	// LeftOut has the rows that the redo does not take, because an approval has left them out.
	LeftOut repair.Keys
	// Rows has the keys of the rows that it takes, and those of the chosen rows of earlier redos.
	Rows planner.Selection
	// DepartsFromShown says that the redo which was shown last had other rows, other values or another file. It is also
	// true if a row was redone before and no redo was shown since. Otherwise each repetition of the same command would
	// pay again.
	DepartsFromShown bool

	repair string
	// added has the rows that are new to the plan, and unsent those of earlier redos that this one would send too.
	added, unsent []*rowstore.Event
	digest        string
}

// Added counts the rows that the redo would add to the plan.
func (redo *Redo) Added() int64 { return int64(len(redo.added)) }

// Unsent names the rows that an earlier redo has added, and that this one would send too.
func (redo *Redo) Unsent() (rows repair.Keys) {
	for _, row := range redo.unsent {
		rows.Add(row.Label())
	}
	return rows
}

// Has reports whether the row with an id belongs to the redo.
func (redo *Redo) Has(id string) bool { return redo.Rows[rowstore.KeyOfRow(redo.repair, id)] }

// MayRedo reports whether a redo takes a row. A row whose values are in doubt is taken only if a person has chosen it,
// because a redo would pay it again.
func (s *Survey) MayRedo(row *rowstore.Event, isChosen bool) bool {
	switch {
	case s.beyondRedo.Has(row.Position), row.Marks.IsRedone:
		return false
	case s.isNamed(row, account.Hidden):
		return true
	case s.rehearsed.Has(row.Position) && row.IsTakenBack():
		// An undo is one way to put such a row back into the query, and its request has paid nobody.
		isOpen := row.HasEntry(func(found rowstore.Entry) bool { return found.Outcome.IsOpen() })
		return isChosen && !isOpen && s.isFound(row)
	case s.isNamed(row, account.OwnWrite):
		return isChosen
	case s.isNamed(row, account.Erased):
		// A redo gives the row a new event with new keys. So it would repeat a step that an export has shown as sent,
		// or one that the export could not match with the erased row.
		mayBeSent := row.HasEntryWith(rowstore.Seeded) || s.repair.HasHadExport()
		return s.isFound(row) && s.hasGotNothing(row) && !mayBeSent
	}
	isRepaired := !row.IsTakenBack() && row.HasEnded(row.States(s.repair.File))
	isChosenInDoubt := isChosen &&
		s.isNamed(row, account.OtherValues, account.EarlierFile, account.LostWrite, account.StillFound)
	isOffered := s.isNamed(row, account.Returned) || isChosenInDoubt
	return isRepaired && isOffered && s.isFound(row)
}

// PlanRedo finds the rows of a redo. It takes none with a key in leftOut.
func PlanRedo(ctx context.Context, r *planner.Repair, choice planner.Choice, leftOut []string, canary int) (
	redo *Redo, err error,
) {
	err = r.WhileAsking(ctx, nil, func() (err error) {
		redo, err = findRedo(ctx, r, choice, leftOut, canary)
		return err
	})
	return redo, err
}

func findRedo(ctx context.Context, r *planner.Repair, choice planner.Choice, leftOut []string, canary int) (
	*Redo, error,
) {
	survey, err := NewSurvey(ctx, r, nil)
	if err != nil {
		return nil, err
	}
	redo := &Redo{Rows: planner.Selection{}, repair: r.File.Name}
	err = r.WithReader(ctx, func(events rowstore.Reader) (err error) {
		if err := survey.findRowsToRedo(ctx, events, choice, leftOut, redo); err != nil {
			return err
		}
		counting := counts.Counting{Canary: canary, Only: redo.Rows}
		redo.Tally, err = counts.CountUnstored(ctx, r, events, slices.Concat(redo.unsent, redo.added), counting)
		return err
	})
	sum := sha256.New()
	fmt.Fprintln(sum, survey.history.Present.Digest)
	for _, row := range slices.SortedFunc(slices.Values(slices.Concat(redo.unsent, redo.added)), comparePositions) {
		fmt.Fprintln(sum, row.Key, row.Version, string(row.Values))
	}
	redo.digest = fmt.Sprintf("%x", sum.Sum(nil)[:12])
	shown := r.Record.Lists[rowstore.Rows].ShownRedo
	needsShownPlan := shown != "" || redo.RedoneBefore.Count > 0
	redo.DepartsFromShown = needsShownPlan && shown != redo.digest
	return redo, err
}

func comparePositions(a, b *rowstore.Event) int { return int(a.Position - b.Position) }

func (s *Survey) findRowsToRedo(ctx context.Context, events rowstore.Reader, choice planner.Choice, leftOut []string,
	redo *Redo,
) error {
	r := s.repair
	take := func(rows []*rowstore.Event, isNew bool) error {
		chosen, err := r.Choose(ctx, choice, rows)
		for _, row := range rows {
			if !chosen[row] {
				continue
			}
			if slices.Contains(leftOut, row.Key) {
				if isNew {
					redo.LeftOut.Add(row.Label())
				}
				continue
			}
			redo.Rows[row.Key] = true
			if isNew {
				redo.added = append(redo.added, row)
			} else if !row.IsHidden() && rowstore.HasOutcome(row.States(r.File), rowstore.Outcome.IsWork) {
				redo.unsent = append(redo.unsent, row)
			}
		}
		return err
	}
	// The new event of a redo loses its own mark if the query lacks its row for a while. The round before it stays
	// marked as redone, so the new event is recognised by following that one.
	followsRedone := map[string]bool{}
	var isOfRedo rowstore.PositionSet
	err := events.Each(ctx, rowstore.Rows, nil, func(rows []*rowstore.Event) error {
		var hidden, earlier []*rowstore.Event
		for _, row := range rows {
			if row.Marks.IsOfRedo || followsRedone[row.Key] {
				isOfRedo.Add(row.Position)
			}
			delete(followsRedone, row.Key)
			if row.Marks.IsRedone {
				followsRedone[row.Key] = true
			}
			if row.IsHidden() && s.MayRedo(row, choice.IsGiven()) {
				row.Marks.IsOfRedo = true
				hidden = append(hidden, row)
			} else if isOfRedo.Has(row.Position) && row.Values != nil {
				earlier = append(earlier, row)
			}
		}
		if err := take(hidden, true); err != nil {
			return err
		}
		return take(earlier, false)
	})
	if err != nil {
		return err
	}
	isRepeated := map[string]bool{}
	wasRedone := map[string]bool{}
	err = r.EachFoundWithEvent(ctx, events, func(found []planner.FoundRow, planned []*rowstore.Event) error {
		var renewed []*rowstore.Event
		for i, row := range planned {
			if row == nil || row.IsHidden() || !s.MayRedo(row, choice.IsGiven()) {
				continue
			}
			// The new event has the position of the one that it follows until it is stored.
			next := r.EventOfRow(found[i], row.Version+2)
			renewed = append(renewed, &rowstore.Event{
				List: rowstore.Rows, Position: row.Position, Version: next.Version, Key: next.Key, At: next.At,
				Payload: next.Payload,
			})
			isRepeated[row.Key] = s.hasBegun(row)
			wasRedone[row.Key] = isOfRedo.Has(row.Position) && s.hasBegun(row)
		}
		return take(renewed, true)
	})
	for _, row := range redo.added {
		if isRepeated[row.Key] {
			redo.Repeated++
		}
		if wasRedone[row.Key] {
			redo.RedoneBefore.Add(row.Label())
		}
	}
	return err
}

// NoteShown stores the digest of the redo, so that a later run with --yes can tell whether it agrees to the redo that
// was shown.
func (redo *Redo) NoteShown(ctx context.Context, r *planner.Repair) error {
	return r.WithReader(ctx, func(events rowstore.Reader) error {
		return events.NoteOfRows(ctx, map[string]any{"ShownRedo": redo.digest})
	})
}

// markRedoSQL marks the events of a redo, or those that it replaces. It skips a row that another run has taken into a
// redo meanwhile, which the caller notices by the number of rows.
const markRedoSQL = `
	insert into reparo_linha as line (posicao, refaz, refeita)
	select unnest(@positions::bigint[]), not @is_redone, @is_redone
	on conflict (posicao) do update set refaz = line.refaz or excluded.refaz, refeita = excluded.refeita
	where not line.refeita and (excluded.refeita or not line.refaz)`

// Store makes the rows of a redo that somebody has agreed to part of the plan.
func (redo *Redo) Store(ctx context.Context, r *planner.Repair) error {
	_, err := r.Store(ctx, rowstore.Rows, func(w *rowstore.Writer) error {
		w.KeepsOthers = true
		var owed, redone []int64
		var renewed []rowstore.WantedEvent
		next := w.FirstOf(rowstore.Rows) + w.Lists[rowstore.Rows].Events
		for _, row := range redo.added {
			if row.Marks.IsPinned() {
				owed = append(owed, row.Position)
				w.Changes.Changed++
				continue
			}
			owed = append(owed, next+int64(len(renewed)))
			redone = append(redone, row.Position)
			renewed = append(renewed,
				rowstore.WantedEvent{Key: row.Key, Version: row.Version, At: row.At, Payload: row.Payload})
		}
		for isRedone, positions := range map[bool][]int64{false: owed, true: redone} {
			marked, err := w.Tx.Exec(ctx, markRedoSQL, pgx.StrictNamedArgs{"positions": positions, "is_redone": isRedone})
			if err != nil {
				return err
			}
			if marked.RowsAffected() != int64(len(positions)) {
				return r.ErrNewerPlan()
			}
		}
		if err := w.Append(ctx, renewed); err != nil {
			return err
		}
		return w.NoteOfRows(ctx, map[string]any{"ShownRedo": ""})
	})
	if err != nil {
		return err
	}
	return r.SetAtRest(ctx, false)
}
