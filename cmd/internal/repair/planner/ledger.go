package planner

import (
	"context"
	"maps"
	"slices"

	"reprise.dev/reprise/batch/account"
)

// toldGroups is what the stored groups say of their rows.
type toldGroups struct {
	// told has the rows of which a message may have left.
	told *PositionSet
	// undone has the rows of the groups that were wholly taken back.
	undone *PositionSet
	// toldBy has those rows by the column of the group.
	toldBy PositionSets[string]
	// hasErased says that some group's rows are no longer known.
	hasErased bool
	// ended has, by column, the rows whose group has got all its steps. void has those whose group was given up.
	ended, void PositionSets[string]
	// toTell has the rows that wait for a group of theirs.
	toTell *PositionSet
	// results has the rows by what has become of a step for their group.
	results PositionSets[stepResult]
	// departures and newValues are those of each row's groups.
	departures map[int64][]Departure
	newValues  map[int64]Answers
}

// stepResult is the outcome of a step, with the digests of the file and the query under which it came about.
type stepResult struct {
	step, file, query string
	outcome           Outcome
}

func (s *Survey) resultOf(e *Event, step, kind string, outcome Outcome) stepResult {
	result := stepResult{step: step, outcome: outcome}
	found := e.Entries[kind]
	if found.Execution == "" || found.Outcome == Seeded {
		return result
	}
	key := e.KeyOf(kind)
	if versions := s.history.VersionsOf(key, found); len(versions) > 0 && versions[0].Apply == found.Execution {
		result.file = versions[0].Digest
		result.query = versions[0].Query
	}
	return result
}

func (s *Survey) readGroups(ctx context.Context, events Reader) error {
	first := events.FirstOf(Rows)
	s.groups = toldGroups{
		told: NewPositionSet(first), toldBy: PositionSets[string]{}, ended: PositionSets[string]{},
		void: PositionSets[string]{}, toTell: NewPositionSet(first), results: PositionSets[stepResult]{},
		departures: map[int64][]Departure{}, newValues: map[int64]Answers{}, undone: NewPositionSet(first),
	}
	return events.Each(ctx, Groups, nil, func(groups []*Event) (err error) {
		for _, group := range groups {
			var departures []Departure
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

func (s *Survey) noteGroup(group *Event, departures []Departure) {
	states := group.States(s.repair.File)
	for _, row := range group.Members {
		if group.WasTold() {
			s.groups.told.Add(row.Position)
			s.groups.toldBy.Add(group.Per, row.Position)
		}
		if HasOutcome(states, IsDiscarded) || group.IsTakenBack() {
			s.groups.void.Add(group.Per, row.Position)
		} else if group.WasTold() && group.HasEnded(states) {
			s.groups.ended.Add(group.Per, row.Position)
		}
		for _, state := range states {
			if row.IsToldBy(state.Step) {
				s.groups.results.Add(s.resultOf(group, state.Step.Name, state.Step.Kind, state.Outcome), row.Position)
			}
		}
		if len(departures) > 0 {
			s.groups.departures[row.Position] = append(s.groups.departures[row.Position], departures...)
		}
		if group.Set != nil {
			given := Answers{}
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
func (s *Survey) isErasedUntold(row *Event) bool {
	isRepaired := row.IsErased && row.HasBegun() && !row.IsClosed()
	wasSettled := row.Marks.Standing.IsSettled() || (row.Marks.Standing == "" && s.groups.hasErased)
	hasGroups := len(s.repair.File.GroupColumns()) > 0
	return isRepaired && hasGroups && !wasSettled && !s.groups.told.Has(row.Position)
}

// isErasedWhileOpen reports whether an erasure has taken the values by which a row was named, or would be. That answers
// no question about it. A row that the query has named needs no second name.
func (s *Survey) isErasedWhileOpen(row *Event) bool {
	if !row.IsErased || s.isNamed(row, namedStandings...) {
		return false
	}
	isReplacedByRedo := row.Marks.IsRedone && s.hasGotNothing(row)
	wasHidden := row.Marks.Absence == MayBeHidden && !s.hasBegun(row)
	// The undo of its group has taken back its share too, and no later group can have it.
	hasLostShare := s.groups.undone.Has(row.Position) && !s.groups.told.Has(row.Position) && !row.IsWhollyUndone()
	isOpen := row.Marks.Standing.IsNamed() || wasHidden || hasLostShare
	return s.isErasedUntold(row) || (isOpen && !isReplacedByRedo)
}

// compareWithLedger names the rows that need a person whether or not the query finds them.
func (s *Survey) compareWithLedger(ctx context.Context, events Reader) error {
	var hasMarkedRows bool
	err := events.Tx.QueryRow(ctx, markedRowsSQL, events.First, events.First+MostRows).Scan(&hasMarkedRows)
	if err != nil {
		return err
	}
	if !s.history.IsEdited && !hasMarkedRows && events.Lists[UndoOfRows].Events == 0 {
		return nil
	}
	var erased []*Event
	departingFiles := map[string]bool{}
	err = events.Each(ctx, Rows, nil, func(rows []*Event) error {
		var released []int64
		for _, row := range rows {
			isPartlyUndone := row.IsTakenBack() && !row.IsWhollyUndone() && !row.IsErased
			switch {
			case isPartlyUndone && !s.isAnswered(row, VerdictOn(row, "undone", nil)):
				s.name(&s.PartlyUndone, account.PartlyUndone, row)
			case s.isErasedWhileOpen(row) && !s.isAnswered(row, VerdictOn(row, "erased", nil)):
				s.name(&s.Erased, account.Erased, row)
			case row.IsHidden() && s.accepts(row, VerdictOn(row, "hidden", nil)):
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
		return events.MarkAbsence(ctx, released, LostByOthers, "")
	})
	s.nameErasedOf(departingFiles, erased)
	return err
}

// earlierFilesOf returns the digests of the files, other than today's, under which a row's standing steps ran.
func (s *Survey) earlierFilesOf(row *Event) (files []string) {
	for kind := range row.Entries {
		if file := s.resultOf(row, "", kind, Done).file; row.Stands(kind) && file != s.history.Present.Digest {
			files = WithText(files, file)
		}
	}
	return files
}

// nameErasedOf judges erased rows by the others of their file, because they have no values left to compare.
func (s *Survey) nameErasedOf(departingFiles map[string]bool, erased []*Event) {
	for _, row := range erased {
		mayDepart := slices.ContainsFunc(s.earlierFilesOf(row), func(file string) bool { return departingFiles[file] })
		isOpen := mayDepart && !row.IsWhollyUndone() && !s.isNamed(row, namedStandings...)
		if isOpen && !s.isAnswered(row, VerdictOn(row, "erased", nil)) {
			s.name(&s.Erased, account.Erased, row)
		}
	}
}

func (s *Survey) nameHidden(ctx context.Context, row *Event) error {
	isStale, err := s.history.HasStaleValues(ctx, row)
	if isStale {
		s.beyondRedo.Add(row.Position)
		s.Stale.Add(row.Label())
	}
	s.name(&s.Hidden, account.Hidden, row)
	return err
}
