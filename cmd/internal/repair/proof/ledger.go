package proof

import (
	"context"
	"maps"
	"slices"

	"reprise.dev/reprise/batch/query/account"
	"reprise.dev/reprise/cmd/internal/repair/edits"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// toldGroups is what the stored groups say of their rows.
type toldGroups struct {
	// told has the rows of which a message may have left.
	told rowstore.PositionSet
	// undone has the rows of the groups that were wholly taken back.
	undone rowstore.PositionSet
	// confirmed has the rows whose group has a statement that is done only by a person's word.
	confirmed rowstore.PositionSet
	// toldBy has the rows of told, by the column of their group.
	toldBy rowstore.PositionSets[string]
	// hasErased says that some group's rows are no longer known.
	hasErased bool
	// ended has, by column, the rows whose group has got all its steps. void has those whose group was given up.
	ended, void rowstore.PositionSets[string]
	// toTell has the rows that wait for a group of theirs.
	toTell rowstore.PositionSet
	// results has the rows by what has become of a step for their group.
	results rowstore.PositionSets[stepResult]
	// departures and newValues are those of each row's groups.
	departures map[int64][]edits.Departure
	newValues  map[int64]rowstore.Answers
}

// stepResult is the outcome of a step, with the digests of the file and the query under which it came about.
type stepResult struct {
	step, file, query string
	outcome           rowstore.Outcome
}

func (s *Survey) resultOf(e *rowstore.Event, step, kind string, outcome rowstore.Outcome) stepResult {
	result := stepResult{step: step, outcome: outcome}
	found := e.Entries[kind]
	if found.Execution == "" || found.Outcome == rowstore.Seeded {
		return result
	}
	key := e.KeyOf(kind)
	if versions := s.history.VersionsOf(key, found); len(versions) > 0 && versions[0].Apply == found.Execution {
		result.file = versions[0].Digest
		result.query = versions[0].Query
	}
	return result
}

func (s *Survey) readGroups(ctx context.Context, events rowstore.Reader) error {
	type byColumn = rowstore.PositionSets[string]
	s.groups = toldGroups{
		toldBy: byColumn{}, ended: byColumn{}, void: byColumn{}, results: rowstore.PositionSets[stepResult]{},
		departures: map[int64][]edits.Departure{}, newValues: map[int64]rowstore.Answers{},
	}
	return events.Each(ctx, rowstore.Groups, nil, func(groups []*rowstore.Event) (err error) {
		for _, group := range groups {
			var departures []edits.Departure
			if s.history.IsEdited {
				departures, err = s.history.DeparturesOf(ctx, group)
			}
			if err != nil {
				return err
			}
			s.noteEarlierSteps(group, departures)
			s.groups.hasErased = s.groups.hasErased || group.IsErased
			if !group.IsWhollyUndone() {
				s.noteGroup(group, departures)
				continue
			}
			for _, row := range group.Members {
				s.groups.undone.Add(row.Position)
			}
		}
		return nil
	})
}

func (s *Survey) noteGroup(group *rowstore.Event, departures []edits.Departure) {
	states := group.States(s.repair.File)
	for _, row := range group.Members {
		if group.WasTold() {
			s.groups.told.Add(row.Position)
			s.groups.toldBy.Add(group.Per, row.Position)
		}
		if rowstore.HasOutcome(states, rowstore.IsDiscarded) || group.IsTakenBack() {
			s.groups.void.Add(group.Per, row.Position)
		} else if group.WasTold() && group.HasEnded(states) {
			s.groups.ended.Add(group.Per, row.Position)
		}
		for _, state := range states {
			if row.IsToldBy(state.Step) && state.Step.IsStatement() && group.Entries[state.Step.Kind].IsConfirmed {
				s.groups.confirmed.Add(row.Position)
			}
			if row.IsToldBy(state.Step) {
				s.groups.results.Add(s.resultOf(group, state.Step.Name, state.Step.Kind, state.Outcome), row.Position)
			}
		}
		if len(departures) > 0 {
			s.groups.departures[row.Position] = append(s.groups.departures[row.Position], departures...)
		}
		if group.Set != nil {
			given := rowstore.Answers{}
			maps.Copy(given, s.groups.newValues[row.Position])
			maps.Copy(given, group.NewValuesOf(row))
			s.groups.newValues[row.Position] = given
		}
	}
}

const markedRowsSQL = `
	select exists (select from reparo_linha where posicao between $1 and $2 and ausencia = 'suspeita' and not refaz)
		or exists (select from evento_arquivado where posicao between $1 and $2 and metadados_origem ? 'apagado')`

// isErasedUntold reports whether a row was erased between its own steps and those of its group. That group's message
// lacks it, and nothing tells any more which group that is.
func (s *Survey) isErasedUntold(row *rowstore.Event) bool {
	isRepaired := row.IsErased && row.HasBegun() && !row.IsClosed()
	wasSettled := row.Marks.Standing.IsSettled() || (row.Marks.Standing == "" && s.groups.hasErased)
	hasGroups := len(s.repair.File.GroupColumns()) > 0
	return isRepaired && hasGroups && !wasSettled && !s.groups.told.Has(row.Position)
}

// isErasedWhileOpen reports whether an erasure has removed the values of a row that was named, or would be. The erasure
// does not answer the question about the row. It is false for a row that the survey has named already.
func (s *Survey) isErasedWhileOpen(row *rowstore.Event) bool {
	if !row.IsErased || s.isNamed(row, namedStandings...) {
		return false
	}
	isReplacedByRedo := row.Marks.IsRedone && s.hasGotNothing(row)
	wasHidden := row.Marks.Absence == rowstore.MayBeHidden && !s.hasBegun(row)
	// If a row's group was undone, the row's share was taken back with it, and no later group can include an erased
	// row.
	hasLostShare := s.groups.undone.Has(row.Position) && !s.groups.told.Has(row.Position) && !row.IsWhollyUndone()
	isOpen := row.Marks.Standing.IsNamed() || wasHidden || hasLostShare
	return s.isErasedUntold(row) || (isOpen && !isReplacedByRedo)
}

// compareWithLedger names the rows that need a person whether or not the query finds them.
func (s *Survey) compareWithLedger(ctx context.Context, events rowstore.Reader) error {
	var hasMarkedRows bool
	err := events.Tx.QueryRow(ctx, markedRowsSQL, events.First, events.First+rowstore.MostRows).Scan(&hasMarkedRows)
	if err != nil {
		return err
	}
	if !s.history.IsEdited && !hasMarkedRows && events.Lists[rowstore.UndoOfRows].Events == 0 {
		return nil
	}
	var erased []*rowstore.Event
	departingFiles := map[string]bool{}
	err = events.Each(ctx, rowstore.Rows, nil, func(rows []*rowstore.Event) error {
		var released []int64
		for _, row := range rows {
			isPartlyUndone := row.IsTakenBack() && !row.IsWhollyUndone() && !row.IsErased
			switch {
			case isPartlyUndone && !s.isAnswered(row, rowstore.VerdictOn(row, "undone", nil)):
				s.name(&s.PartlyUndone, account.PartlyUndone, row)
			case s.isErasedWhileOpen(row) && !s.isAnswered(row, rowstore.VerdictOn(row, "erased", nil)):
				s.name(&s.Erased, account.Erased, row)
			case row.IsHidden() && s.verdicts.known[rowstore.Dismissal(row)]:
				s.dismissed.Add(row.Position)
			case s.rewritten.Has(row.Position):
			case row.IsHidden() && s.accepts(row, rowstore.VerdictOn(row, "hidden", nil)):
				released = append(released, row.Position)
			case row.IsHidden():
				if err := s.nameHidden(ctx, row); err != nil {
					return err
				}
			}
			if err := s.compareWithFile(ctx, row); err != nil {
				return err
			}
			if row.IsErased && s.history.IsEdited {
				erased = append(erased, row)
			} else if s.isNamed(row, account.EarlierFile) {
				for _, file := range s.earlierFilesOf(row) {
					departingFiles[file] = true
				}
			}
		}
		return events.MarkAbsence(ctx, released, rowstore.LostByOthers, "")
	})
	s.nameErasedOf(departingFiles, erased)
	return err
}

// earlierFilesOf returns the digests of the files, other than today's, under which a row's standing steps ran.
func (s *Survey) earlierFilesOf(row *rowstore.Event) (files []string) {
	for kind := range row.Entries {
		if file := s.resultOf(row, "", kind, rowstore.Done).file; row.Stands(kind) && file != s.history.Present.Digest {
			files = rowstore.WithText(files, file)
		}
	}
	return files
}

// nameErasedOf names each erased row that ran under a version of the file for which another row was named. An erased
// row has no values left to compare, so the other rows of that version decide.
func (s *Survey) nameErasedOf(departingFiles map[string]bool, erased []*rowstore.Event) {
	for _, row := range erased {
		mayDepart := slices.ContainsFunc(s.earlierFilesOf(row), func(file string) bool { return departingFiles[file] })
		isOpen := mayDepart && !row.IsWhollyUndone() && !s.isNamed(row, namedStandings...)
		if isOpen && !s.isAnswered(row, rowstore.VerdictOn(row, "erased", nil)) {
			s.name(&s.Erased, account.Erased, row)
		}
	}
}

func (s *Survey) nameHidden(ctx context.Context, row *rowstore.Event) error {
	isStale, err := s.history.HasStaleValues(ctx, row)
	if isStale {
		s.beyondRedo.Add(row.Position)
		s.Stale.Add(row.Label())
	}
	s.name(&s.Hidden, account.Hidden, row)
	return err
}
