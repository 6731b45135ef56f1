package past

import (
	"context"
	"maps"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/scopesql"
)

// This file finds the state that each key's row should have. outcome.go compares the row with it.

// ExpectedRow is the last state that the events of a key give.
type ExpectedRow struct {
	State *projection.Event
	// Waits says that the live consumer has yet to reach the event of that state. For a fold, any event counts.
	Waits bool
	// newest is the key's newest handled event in scope, unless that has given the state.
	newest *projection.Event
	// isCarried says that the state is from before the scope.
	isCarried bool
}

// judgeEnds compares the row of each key, given its newest handled event in scope. A fold passes its events to visit.
func (p *rangeWork) judgeEnds(ctx context.Context, tx pgx.Tx, newest []projection.Event,
	visit func(context.Context, pgx.Tx, []projection.Event) error,
) ([]JudgedRow, error) {
	var ends rowEnds
	var err error
	if p.isFold() {
		ends, err = p.foldKeys(ctx, tx, newest, visit)
	} else {
		ends, err = p.findStates(ctx, tx, newest)
	}
	if err != nil || p.DigestsOnly {
		return nil, err
	}
	rows, err := p.judgeRows(ctx, tx, ends.expected, nil)
	if err != nil {
		return nil, err
	}
	stateless, err := p.judgeStateless(ctx, tx, ends.stateless)
	rows = append(append(rows, stateless...), ends.unknown...)
	return rows, err
}

// rowEnds sorts keys by what their events give.
type rowEnds struct {
	expected []ExpectedRow
	// stateless has the newest events of the keys for which no event gives a state.
	stateless []*projection.Event
	// unknown has the keys whose state cannot be computed.
	unknown []JudgedRow
}

// unknownRow is the outcome for a key whose state depends on an event without a result.
func unknownRow(event *projection.Event) JudgedRow {
	return JudgedRow{DiffRow: record.DiffRow{OrderID: event.Order}, Event: event, Outcome: outcomeOfFailure(event)}
}

// findStates looks back from each newest event that gives no state.
func (p *rangeWork) findStates(ctx context.Context, tx pgx.Tx, newest []projection.Event) (ends rowEnds, err error) {
	ends.expected = make([]ExpectedRow, 0, len(newest))
	skipping := map[string]int64{}
	failing := map[string]int64{}
	for i := range newest {
		switch event := &newest[i]; {
		case event.Leads():
			ends.expected = append(ends.expected, ExpectedRow{State: event, Waits: p.isLag(event)})
		case event.Fate == projection.Stateless:
			skipping[event.Order] = event.Version
		case p.Table.CheckKey(event.Order) == nil && event.Fate == projection.Poison:
			failing[event.Order] = event.Version
		}
	}
	earlier, err := p.rows.NewestBelow(ctx, tx, record.Scope{}, skipping, (*projection.Event).Decides)
	if err != nil {
		return ends, err
	}
	// A row that the failed event has not reached is still held to the state before it.
	beforeFailure, err := p.rows.NewestBelow(ctx, tx, p.within, failing, (*projection.Event).Leads)
	maps.Copy(earlier, beforeFailure)
	for i := range newest {
		event := &newest[i]
		state := earlier[event.Order]
		switch {
		case event.Leads():
		case state != nil && state.Leads():
			ends.expected = append(ends.expected, ExpectedRow{
				State: state, Waits: p.isLag(state), newest: event,
				isCarried: !scopesql.Has(p.within, state.Position, state.At, state.Type),
			})
		case state != nil:
			ends.unknown = append(ends.unknown, unknownRow(state))
		case event.Fate == projection.Stateless:
			ends.stateless = append(ends.stateless, event)
		default:
			ends.unknown = append(ends.unknown, unknownRow(event))
		}
	}
	return ends, err
}

// foldKeys folds the keys of some events over all of their events, and passes those in scope to visit.
func (p *rangeWork) foldKeys(ctx context.Context, tx pgx.Tx, newest []projection.Event,
	visit func(context.Context, pgx.Tx, []projection.Event) error,
) (ends rowEnds, err error) {
	threads := make([]*projection.Thread, len(newest))
	for i := range newest {
		threads[i] = projection.NewThread(newest[i].Order)
	}
	p.lastCompared = make(map[string]eventPlace, len(threads))
	folder := p.events.NewFolder(p.Scope, readAtOnce, func(ctx context.Context, scoped []projection.Event) error {
		p.notePlaces(scoped)
		return visit(ctx, tx, scoped)
	})
	if err := folder.Fold(ctx, tx, threads); err != nil || p.DigestsOnly {
		return ends, err
	}
	for i, thread := range threads {
		place, wasCompared := p.lastCompared[thread.Order]
		if !wasCompared {
			continue
		}
		// A difference is counted on the day of its event. A fold's last event may be later than all compared days.
		event := &projection.Event{Order: thread.Order, Version: place.version}
		final := projection.Ended(threads[i : i+1])
		if len(final) > 0 {
			event = &final[0]
		}
		event.Position = place.position
		event.At = place.at
		why, isIncomplete := thread.Incomplete()
		switch last := thread.Newest(); {
		case len(final) > 0:
			ends.expected = append(ends.expected, ExpectedRow{State: event, Waits: p.isLag(&last)})
		case why.IsZero():
			ends.stateless = append(ends.stateless, event)
		default:
			event.Fate = projection.Poison
			event.Reason = why
			ends.unknown = append(ends.unknown, unknownRow(event))
		}
		if isIncomplete {
			p.found.Incomplete = appendLimited(p.found.Incomplete, Incomplete{thread.Order, why})
			p.found.IncompleteN++
		}
	}
	return ends, nil
}

// eventPlace is where an event is in the archive, among the events of its key, and in time.
type eventPlace struct {
	position int64
	version  int64
	at       time.Time
	// isStateless says that the event gives no state.
	isStateless bool
}

// notePlaces remembers the position and time of each key's last compared event. The events of a key arrive sorted by
// version, so each overwrites the one before.
func (p *rangeWork) notePlaces(scoped []projection.Event) {
	if p.DigestsOnly {
		return
	}
	_, last := scopesql.Bounds(p.within)
	for i := range scoped {
		event := &scoped[i]
		isWithin := event.Position <= last && (p.within.To == nil || event.At.Before(*p.within.To))
		if isWithin {
			p.lastCompared[event.Order] = eventPlace{event.Position, event.Version, event.At, !event.Leads()}
		}
	}
}

// judgeStateless returns the rows of keys for which no event gives a state. A key without a row is no row in scope.
func (p *rangeWork) judgeStateless(ctx context.Context, tx pgx.Tx, newest []*projection.Event) ([]JudgedRow, error) {
	versions := make(map[string]int64, len(newest))
	for _, event := range newest {
		versions[event.Order] = event.Version
	}
	skipped, rowVersions, err := p.rows.Skipped(ctx, tx, versions)
	byKey := make(map[string]record.DiffRow, len(skipped))
	for _, row := range skipped {
		byKey[row.OrderID] = row
	}
	var rows []JudgedRow
	for _, event := range newest {
		row := JudgedRow{DiffRow: record.DiffRow{OrderID: event.Order}, Event: event, Outcome: Stateless}
		version, hasRow := rowVersions[event.Order]
		if wrong, isSkipped := byKey[event.Order]; isSkipped {
			row.DiffRow = wrong
			row.Outcome = Skipped
		} else if version == state.MarkedVersion {
			row.Outcome = Marked
		}
		if hasRow {
			rows = append(rows, row)
		}
	}
	return rows, err
}
