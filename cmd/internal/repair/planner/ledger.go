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
	told *positionSet
	// undone has the rows of the groups that were wholly taken back.
	undone *positionSet
	// toldBy has those rows by the column of the group.
	toldBy positionSets[string]
	// hasErased says that some group's rows are no longer known.
	hasErased bool
	// ended has, by column, the rows whose group has got all its steps. void has those whose group was given up.
	ended, void positionSets[string]
	// toTell has the rows that wait for a group of theirs.
	toTell *positionSet
	// results has the rows by what has become of a step for their group.
	results positionSets[stepResult]
	// departures and newValues are those of each row's groups.
	departures map[int64][]departure
	newValues  map[int64]answers
}

// stepResult is the outcome of a step, with the digests of the file and the query under which it came about.
type stepResult struct {
	step, file, query string
	outcome           Outcome
}

func (s *Survey) resultOf(e *event, step, kind string, outcome Outcome) stepResult {
	result := stepResult{step: step, outcome: outcome}
	found := e.entries[kind]
	if found.Execution == "" || found.Outcome == Seeded {
		return result
	}
	key := e.keyOf(kind)
	if versions := s.history.versionsOf(key, found); len(versions) > 0 && versions[0].Apply == found.Execution {
		result.file = versions[0].digest
		result.query = versions[0].query
	}
	return result
}

func (s *Survey) readGroups(ctx context.Context, events reader) error {
	first := events.firstOf(Rows)
	s.groups = toldGroups{
		told: newPositionSet(first), toldBy: positionSets[string]{}, ended: positionSets[string]{},
		void: positionSets[string]{}, toTell: newPositionSet(first), results: positionSets[stepResult]{},
		departures: map[int64][]departure{}, newValues: map[int64]answers{}, undone: newPositionSet(first),
	}
	return events.each(ctx, Groups, nil, func(groups []*event) (err error) {
		for _, group := range groups {
			var departures []departure
			if s.history.IsEdited {
				departures, err = s.history.departuresOf(ctx, group)
			}
			if err != nil {
				return err
			}
			s.noteEarlierSteps(group, departures)
			s.groups.hasErased = s.groups.hasErased || group.IsErased
			if !group.isWhollyUndone() {
				s.noteGroup(group, departures)
				continue
			}
			for _, row := range group.Members {
				s.groups.undone.add(row.Position)
			}
		}
		return nil
	})
}

func (s *Survey) noteGroup(group *event, departures []departure) {
	states := group.states(s.repair.File)
	for _, row := range group.Members {
		if group.wasTold() {
			s.groups.told.add(row.Position)
			s.groups.toldBy.add(group.Per, row.Position)
		}
		if hasOutcome(states, isDiscarded) || group.isTakenBack() {
			s.groups.void.add(group.Per, row.Position)
		} else if group.wasTold() && group.hasEnded(states) {
			s.groups.ended.add(group.Per, row.Position)
		}
		for _, state := range states {
			if row.isToldBy(state.Step) {
				s.groups.results.add(s.resultOf(group, state.Step.Name, state.Step.Kind, state.Outcome), row.Position)
			}
		}
		if len(departures) > 0 {
			s.groups.departures[row.Position] = append(s.groups.departures[row.Position], departures...)
		}
		if group.Set != nil {
			given := answers{}
			maps.Copy(given, s.groups.newValues[row.Position])
			maps.Copy(given, group.newValuesOf(row))
			s.groups.newValues[row.Position] = given
		}
	}
}

const markedRowsSQL = `
	select exists (select from reparo_linha where posicao between $1 and $2 and ausencia = 'suspeita' and not refaz)
		or exists (select from evento_arquivado where posicao between $1 and $2 and metadados_origem ? 'apagado')`

// isErasedUntold reports whether a row was erased between its own steps and those of its group. That group's message
// lacks it, and nothing tells any more which group that is.
func (s *Survey) isErasedUntold(row *event) bool {
	isRepaired := row.IsErased && row.hasBegun() && !row.isClosed()
	wasSettled := row.marks.Standing.IsSettled() || (row.marks.Standing == "" && s.groups.hasErased)
	hasGroups := len(s.repair.File.GroupColumns()) > 0
	return isRepaired && hasGroups && !wasSettled && !s.groups.told.has(row.Position)
}

// isErasedWhileOpen reports whether an erasure has taken the values by which a row was named, or would be. That answers
// no question about it. A row that the query has named needs no second name.
func (s *Survey) isErasedWhileOpen(row *event) bool {
	if !row.IsErased || s.isNamed(row, namedStandings...) {
		return false
	}
	isReplacedByRedo := row.marks.IsRedone && s.hasGotNothing(row)
	wasHidden := row.marks.Absence == mayBeHidden && !s.hasBegun(row)
	// The undo of its group has taken back its share too, and no later group can have it.
	hasLostShare := s.groups.undone.has(row.Position) && !s.groups.told.has(row.Position) && !row.isWhollyUndone()
	isOpen := row.marks.Standing.IsNamed() || wasHidden || hasLostShare
	return s.isErasedUntold(row) || (isOpen && !isReplacedByRedo)
}

// compareWithLedger names the rows that need a person whether or not the query finds them.
func (s *Survey) compareWithLedger(ctx context.Context, events reader) error {
	var hasMarkedRows bool
	err := events.tx.QueryRow(ctx, markedRowsSQL, events.First, events.First+MostRows).Scan(&hasMarkedRows)
	if err != nil {
		return err
	}
	if !s.history.IsEdited && !hasMarkedRows && events.Lists[UndoOfRows].Events == 0 {
		return nil
	}
	var erased []*event
	departingFiles := map[string]bool{}
	err = events.each(ctx, Rows, nil, func(rows []*event) error {
		var released []int64
		for _, row := range rows {
			isPartlyUndone := row.isTakenBack() && !row.isWhollyUndone() && !row.IsErased
			switch {
			case isPartlyUndone && !s.isAnswered(row, verdictOn(row, "undone", nil)):
				s.name(&s.PartlyUndone, account.PartlyUndone, row)
			case s.isErasedWhileOpen(row) && !s.isAnswered(row, verdictOn(row, "erased", nil)):
				s.name(&s.Erased, account.Erased, row)
			case row.isHidden() && s.accepts(row, verdictOn(row, "hidden", nil)):
				released = append(released, row.Position)
			case row.isHidden():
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
		return events.markAbsence(ctx, released, lostByOthers, "")
	})
	s.nameErasedOf(departingFiles, erased)
	return err
}

// earlierFilesOf returns the digests of the files, other than today's, under which a row's standing steps ran.
func (s *Survey) earlierFilesOf(row *event) (files []string) {
	for kind := range row.entries {
		if file := s.resultOf(row, "", kind, Done).file; row.stands(kind) && file != s.history.present.digest {
			files = withText(files, file)
		}
	}
	return files
}

// nameErasedOf judges erased rows by the others of their file, because they have no values left to compare.
func (s *Survey) nameErasedOf(departingFiles map[string]bool, erased []*event) {
	for _, row := range erased {
		mayDepart := slices.ContainsFunc(s.earlierFilesOf(row), func(file string) bool { return departingFiles[file] })
		isOpen := mayDepart && !row.isWhollyUndone() && !s.isNamed(row, namedStandings...)
		if isOpen && !s.isAnswered(row, verdictOn(row, "erased", nil)) {
			s.name(&s.Erased, account.Erased, row)
		}
	}
}

func (s *Survey) nameHidden(ctx context.Context, row *event) error {
	isStale, err := s.history.hasStaleValues(ctx, row)
	if isStale {
		s.beyondRedo.add(row.Position)
		s.Stale.Add(row.label())
	}
	s.name(&s.Hidden, account.Hidden, row)
	return err
}
