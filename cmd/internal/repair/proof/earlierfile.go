package proof

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/query/account"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/edits"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// compareWithFile names a row if it, or a group that was told of it, has got something else than today's file gives.
func (s *Survey) compareWithFile(ctx context.Context, row *rowstore.Event) error {
	if !s.history.IsEdited {
		return nil
	}
	departures, err := s.history.DeparturesOf(ctx, row)
	if err != nil {
		return err
	}
	s.noteEarlierSteps(row, departures)
	// A round with a test key has paid nobody, so its redo leaves nothing to decide.
	if row.Marks.IsRedone {
		departures = slices.DeleteFunc(departures, edits.Departure.IsOfTestKey)
	}
	isInChangedGroup := len(s.groups.departures[row.Position]) > 0
	if isInChangedGroup && row.IsUntouched() &&
		rowstore.HasOutcome(row.States(s.repair.File), rowstore.Outcome.IsWork) {
		s.ToldBefore.Add(row.Key)
	}
	// A group's message cannot be taken back together with one row. So once the row is undone, an edit of the group's
	// step is no reason to name it.
	if !row.IsWhollyUndone() {
		departures = append(departures, s.groups.departures[row.Position]...)
	}
	if len(departures) == 0 {
		return nil
	}
	var restated, others []edits.Departure
	for _, found := range departures {
		switch {
		case found.RestatedIn == nil:
			others = append(others, found)
		case !found.RestatedIn.IsAcknowledged && !s.verdicts.known[verdictOnDepartures(row, "", found)]:
			restated = append(restated, found)
		}
	}
	areOthersSettled, err := s.wereCalledRight(ctx, row, others)
	if err != nil {
		return err
	}
	var reasons []rowstore.Verdict
	var keys *repair.Keys
	if !areOthersSettled {
		reasons = append(reasons, verdictOnDepartures(row, s.history.Present.Query, others...))
		keys = &s.EarlierFile
	}
	for _, found := range restated {
		reasons = append(reasons, verdictOnDepartures(row, "", found))
	}
	if s.isAnswered(row, reasons...) {
		return nil
	}
	for _, found := range restated {
		s.noteRestated(found)
	}
	if slices.ContainsFunc(others, edits.Departure.IsOfTestKey) {
		s.Rehearsed.Add(row.Label())
		s.rehearsed.Add(row.Position)
	}
	s.name(keys, account.EarlierFile, row)
	return nil
}

// verdictOnDepartures returns the verdict of a person who has compared a row with one version of the file, whose query
// has the given digest. It does not cover a later edit that would give the row something else again.
func verdictOnDepartures(row *rowstore.Event, query string, departures ...edits.Departure) rowstore.Verdict {
	var facts []string
	for _, found := range departures {
		facts = rowstore.WithText(facts, fmt.Sprintf("%q %q %q", found.Kind, found.Column, found.Today))
	}
	slices.Sort(facts)
	return rowstore.VerdictOn(row, "earlier "+query, []byte(strings.Join(facts, "\n")))
}

// wereCalledRight reports whether a person has called a row right in spite of these departures. A verdict under another
// query counts too, if that query computes the row's columns as today's does.
func (s *Survey) wereCalledRight(ctx context.Context, row *rowstore.Event, departures []edits.Departure) (
	bool, error,
) {
	if len(departures) == 0 || len(s.verdicts.known) == 0 {
		return len(departures) == 0, nil
	}
	for query := range s.history.Texts {
		if !s.verdicts.known[verdictOnDepartures(row, query, departures...)] {
			continue
		}
		changed, err := s.history.ChangedColumnsOf(ctx, query, row, row.States(s.repair.File))
		if err != nil || len(changed) == 0 {
			return err == nil, err
		}
	}
	return false, nil
}

// noteEarlierSteps notes the steps of an event that today's file would do differently, so that they are summed apart. A
// changed column concerns all steps of the event.
func (s *Survey) noteEarlierSteps(e *rowstore.Event, departures []edits.Departure) {
	for _, found := range departures {
		for kind := range e.Entries {
			if found.Kind == kind || found.Kind == "" {
				s.earlierSteps.Add(kind, e.Position)
			}
		}
	}
}

func (s *Survey) noteRestated(found edits.Departure) {
	const mostKeys = 20
	if s.isRestated[found.Key] {
		return
	}
	s.isRestated[found.Key] = true
	at := slices.IndexFunc(s.Restated, func(restated record.Restated) bool {
		return restated.Apply == found.RestatedIn.Apply && restated.Kind == found.Kind
	})
	if at < 0 {
		at = len(s.Restated)
		s.Restated = append(s.Restated, record.Restated{Apply: found.RestatedIn.Apply, Kind: found.Kind})
	}
	restated := &s.Restated[at]
	restated.Effects++
	if len(restated.Keys) < mostKeys {
		restated.Keys = append(restated.Keys, found.Key)
	}
}
