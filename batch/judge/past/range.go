package past

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sort"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/record/lag"
	"reprise.dev/reprise/batch/record/scopesql"
	"reprise.dev/reprise/batch/rows/teamrows"
)

// readAtOnce is the number of events that one worker has in memory at a time.
const readAtOnce = 10_000

// rangeWork compares a range of positions.
type rangeWork struct {
	// These are the events since the last search for rows of skipped events: see skipped.go.
	stateless  []projection.Event
	withStates []int64

	*Comparer
	Query
	found Result

	within record.Scope
	excuse lag.Excuse
	// unrepaired may show that a row was wrong before its version was raised. A fold needs none.
	unrepaired teamrows.Unrepaired
	// ledgerHasParts says that at least one effect in the ledger has a part, as a correction does. If it is false, the
	// query for such effects is skipped.
	ledgerHasParts bool
	scannedRows    rowScan
	scannedLedger  sentEffects
	after, last    int64
	// eventsRead is shared by all ranges of a comparison.
	eventsRead *atomic.Int64

	events *projection.Reader
	rows   teamrows.Rows
	// lastCompared has the last compared event of each key that is being folded.
	lastCompared map[string]eventPlace
}

// countsOf returns the counts of an event's day.
func (p *rangeWork) countsOf(event *projection.Event) *Counts {
	day := sort.Search(len(p.found.Days)-1, func(i int) bool { return p.Days[i].To.After(event.At) })
	return &p.found.Days[day]
}

func (p *rangeWork) addDifference(d resultDifference) { p.countsOf(d.event).addDifference(d) }

func (p *rangeWork) isLag(event *projection.Event) bool {
	return p.excuse.Covers(event.Position, event.At, event.History)
}

func (p *rangeWork) isFold() bool { return p.Table != nil && p.Table.Folds() }

func (p *rangeWork) compareRange(ctx context.Context, tx pgx.Tx) error {
	p.events = projection.NewReader(p.Handler, p.Table)
	p.rows = teamrows.Rows{Events: p.events}
	for after := p.after; after < p.last; {
		chunk, _, _, err := p.events.Read(ctx, tx, p.Scope, after, p.last, readAtOnce, func(int) bool { return false })
		if err != nil || len(chunk) == 0 {
			return err
		}
		after = chunk[len(chunk)-1].Position
		for i := range chunk {
			counts := p.countsOf(&chunk[i])
			counts.Events++
			counts.LastPosition = chunk[i].Position
		}
		if read := p.eventsRead.Add(int64(len(chunk))); p.Watch != nil {
			p.Watch(read)
		}
		if p.isFold() {
			err = p.compareFolds(ctx, tx, chunk)
		} else {
			err = p.compareEvents(ctx, tx, chunk)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// compareEvents adds the handler's results for a chunk to the digests, and compares them with ledger and state. For a
// fold, it leaves the states to compareFolds, which compares them after each key's last event.
func (p *rangeWork) compareEvents(ctx context.Context, tx pgx.Tx, chunk []projection.Event) error {
	for i := range chunk {
		if event := &chunk[i]; len(p.Probes) > 0 && !event.Purged() {
			p.found.digests.addToWindows(event)
		}
	}
	if p.DigestsOnly {
		return nil
	}
	_, last := scopesql.Bounds(p.within)
	chunk = slices.DeleteFunc(chunk, func(event projection.Event) bool { return event.Position > last })
	if err := p.markLostTypes(ctx, tx, chunk); err != nil {
		return err
	}
	if err := projection.FindMarked(ctx, tx, p.Table, chunk); err != nil {
		return err
	}
	for i := range chunk {
		p.countEvent(&chunk[i])
	}
	p.noteStateless(chunk)
	if p.Table != nil && !p.isFold() {
		if err := p.compareStates(ctx, tx, chunk, nil); err != nil {
			return fmt.Errorf("compare state: %w", err)
		}
		if err := p.countStateless(ctx, tx, chunk); err != nil {
			return fmt.Errorf("compare state: %w", err)
		}
		if err := p.findSkipped(ctx, tx, nil); err != nil {
			return fmt.Errorf("compare state: %w", err)
		}
	}
	if err := p.compareEffects(ctx, tx, chunk); err != nil {
		return fmt.Errorf("compare effects: %w", err)
	}
	return nil
}

const eventsOfTypesSQL = `
	select posicao, true from evento_arquivado where posicao = any($1::bigint[]) and tipo = any($2::text[])`

// markLostTypes deals with event types that the handler no longer processes. It marks each event of such a type as
// having no results. Any effects that were sent for the event then show as unwanted.
func (p *rangeWork) markLostTypes(ctx context.Context, tx pgx.Tx, chunk []projection.Event) error {
	if len(p.LostTypes) == 0 {
		return nil
	}
	var passed []int64
	for i := range chunk {
		if chunk[i].Fate == projection.Passed && !chunk[i].Purged() {
			passed = append(passed, chunk[i].Position)
		}
	}
	if len(passed) == 0 {
		return nil
	}
	lost, err := db.Pairs[int64, bool](ctx, tx, eventsOfTypesSQL, passed, p.LostTypes)
	for i := range chunk {
		if lost[chunk[i].Position] {
			chunk[i].Fate = projection.Stateless
			p.countsOf(&chunk[i]).Omitted.Lost++
		}
	}
	if err == nil && p.isFold() {
		return p.countStateless(ctx, tx, chunk)
	}
	return err
}

func (p *rangeWork) countEvent(event *projection.Event) {
	counts := p.countsOf(event)
	switch {
	case event.Purged():
		counts.Omitted.Purged++
	case event.Fate == projection.Passed:
	case event.RowMarked && event.Fate != projection.Poison:
		counts.Omitted.Marked++
	case event.Fate != projection.Poison:
		counts.Compared++
	case event.Unasked:
		p.found.Poison++
		counts.Omitted.Unreadable++
	default:
		p.found.Poison++
		example := change.Example{At: event.At, Key: event.ID, Failure: shorten(event.Reason.String(), longestFailure)}
		counts.addDifference(resultDifference{
			fault: record.FaultFailure, event: event, examples: []change.Example{example},
		})
	}
}

// compareFolds computes the folds of a chunk's keys, and compares the results with ledger and state. A key may have
// events in several chunks. To fold it only once, it is handled in the chunk that has its newest event in the scope.
func (p *rangeWork) compareFolds(ctx context.Context, tx pgx.Tx, chunk []projection.Event) error {
	threads, err := KeysToFold(ctx, tx, p.events, p.Scope, chunk)
	if err != nil {
		return err
	}
	passed := slices.DeleteFunc(chunk, func(event projection.Event) bool { return event.Fate != projection.Passed })
	if err := p.compareEvents(ctx, tx, passed); err != nil {
		return err
	}
	_, err = p.compareThreads(ctx, tx, threads, p.compareEvents)
	return err
}

// compareThreads folds some keys, passes their events to visit, and compares their final states, which it returns.
func (p *rangeWork) compareThreads(ctx context.Context, tx pgx.Tx, threads []*projection.Thread,
	visit func(context.Context, pgx.Tx, []projection.Event) error,
) (ended []projection.Event, err error) {
	p.lastCompared = make(map[string]eventPlace, len(threads))
	folder := p.events.NewFolder(p.Scope, readAtOnce,
		func(ctx context.Context, scoped []projection.Event) error {
			p.notePlaces(scoped)
			return visit(ctx, tx, scoped)
		})
	if err := folder.Fold(ctx, tx, threads); err != nil || p.DigestsOnly {
		return nil, err
	}
	lagging := map[string]bool{}
	hasOwnComparison := map[string]bool{}
	for _, t := range threads {
		if why, isIncomplete := t.Incomplete(); isIncomplete {
			hasOwnComparison[t.Order] = true
			p.found.Incomplete = appendLimited(p.found.Incomplete, Incomplete{t.Order, why})
			p.found.IncompleteN++
		}
		if newest := t.Newest(); p.isLag(&newest) {
			lagging[t.Order] = true
		}
	}
	// A difference is counted on the day of its event, so each final state needs an event on a compared day. A fold's
	// last event may be later than all of those days. Use the position and time of the key's last compared event
	// instead.
	for _, event := range projection.Ended(threads) {
		hasOwnComparison[event.Order] = true
		if place, compared := p.lastCompared[event.Order]; compared {
			event.Position = place.position
			event.At = place.at
			ended = append(ended, event)
		}
	}
	if err := p.findSkipped(ctx, tx, hasOwnComparison); err != nil {
		return nil, err
	}
	return ended, p.compareStates(ctx, tx, ended, lagging)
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

// KeysToFold selects the keys to fold with this chunk, and returns a starting point for each fold. A key is selected if
// the chunk contains the key's newest event. Events outside the scope are ignored.
func KeysToFold(ctx context.Context, tx pgx.Tx, events *projection.Reader, scope record.Scope, chunk []projection.Event,
) ([]*projection.Thread, error) {
	here := map[string]int64{}
	for i := range chunk {
		if event := &chunk[i]; event.Fate != projection.Passed {
			here[event.Order] = max(here[event.Order], event.Version)
		}
	}
	newest, err := db.Pairs[string, int64](ctx, tx, projection.NewestSQL,
		scopesql.Args(scope, pgx.StrictNamedArgs{"keys": slices.Collect(maps.Keys(here)), "types": events.Types}))
	var threads []*projection.Thread
	for _, key := range slices.Sorted(maps.Keys(newest)) {
		if newest[key] == here[key] {
			threads = append(threads, projection.NewThread(key))
		}
	}
	return threads, err
}

// These constants limit the length of the texts in an example of a difference. Failure messages have a higher limit
// than values, so that the advice at the end of a message is not cut off.
const (
	longestValue   = 60
	longestFailure = 240
)

// excerpt shortens a value for an example.
func excerpt(text string) string { return shorten(text, longestValue) }

func shorten(text string, most int) string {
	if len(text) <= most {
		return text
	}
	if runes := []rune(text); len(runes) > most {
		return string(runes[:most]) + "…"
	}
	return text
}
