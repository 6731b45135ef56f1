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

	"reprise.dev/reprise/batch/change"
	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/lag"
	"reprise.dev/reprise/batch/internal/teamrows"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
)

// readAtOnce is how many events of a part are in memory at a time.
const readAtOnce = 10_000

// rangeWork compares a range of positions.
type rangeWork struct {
	*Comparer
	Query
	found Result

	within         replay.Scope
	excuse         lag.Excuse
	ledgerHasParts bool // it has effects with a part, such as corrections
	after, last    int64
	read           *atomic.Int64 // events of all ranges

	events *projection.Reader
	rows   teamrows.Rows
}

// countsOf returns the counts of an event's day.
func (p *rangeWork) countsOf(e *projection.Event) *Counts {
	day := sort.Search(len(p.found.Days)-1, func(i int) bool { return p.Days[i].To.After(e.At) })
	return &p.found.Days[day]
}

func (p *rangeWork) note(d difference) { p.countsOf(d.event).note(d) }

func (p *rangeWork) lags(e *projection.Event) bool {
	return p.excuse.Covers(e.Position, e.At, e.History)
}

func (p *rangeWork) folds() bool { return p.Table != nil && p.Table.Folds() }

func (p *rangeWork) compare(ctx context.Context, tx pgx.Tx) error {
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
		if read := p.read.Add(int64(len(chunk))); p.Watch != nil {
			p.Watch(read)
		}
		if p.folds() {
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

// compareEvents digests and compares events whose results are known. The states of a fold are compared at their end.
func (p *rangeWork) compareEvents(ctx context.Context, tx pgx.Tx, chunk []projection.Event) error {
	for i := range chunk {
		if e := &chunk[i]; len(p.Probes) > 0 && !e.Purged() {
			p.found.digests.take(e)
		}
	}
	if p.DigestsOnly {
		return nil
	}
	_, last := query.Bounds(p.within)
	chunk = slices.DeleteFunc(chunk, func(e projection.Event) bool { return e.Position > last })
	if err := p.takeLostTypes(ctx, tx, chunk); err != nil {
		return err
	}
	if err := projection.FindMarked(ctx, tx, p.Table, chunk); err != nil {
		return err
	}
	for i := range chunk {
		p.countEvent(&chunk[i])
	}
	if p.Table != nil && !p.folds() {
		if err := p.compareStates(ctx, tx, chunk, nil); err != nil {
			return fmt.Errorf("compare state: %w", err)
		}
		if err := p.countStateless(ctx, tx, chunk); err != nil {
			return fmt.Errorf("compare state: %w", err)
		}
	}
	if err := p.compareEffects(ctx, tx, chunk); err != nil {
		return fmt.Errorf("compare effects: %w", err)
	}
	return nil
}

const lostSQL = `
	select posicao, true from evento_arquivado where posicao = any($1::bigint[]) and tipo = any($2::text[])`

// takeLostTypes treats the events of a type that the handler has lost like those for which it gives nothing.
func (p *rangeWork) takeLostTypes(ctx context.Context, tx pgx.Tx, chunk []projection.Event) error {
	var passed []int64
	for i := 0; len(p.LostTypes) > 0 && i < len(chunk); i++ {
		if chunk[i].Fate == projection.Passed && !chunk[i].Purged() {
			passed = append(passed, chunk[i].Position)
		}
	}
	if len(passed) == 0 {
		return nil
	}
	lost, err := db.Pairs[int64, bool](ctx, tx, lostSQL, passed, p.LostTypes)
	for i := range chunk {
		if lost[chunk[i].Position] {
			chunk[i].Fate = projection.Stateless
			p.countsOf(&chunk[i]).Omitted.Lost++
		}
	}
	if err == nil && p.folds() {
		return p.countStateless(ctx, tx, chunk)
	}
	return err
}

func (p *rangeWork) countEvent(e *projection.Event) {
	counts := p.countsOf(e)
	switch {
	case e.Purged():
		counts.Omitted.Purged++
	case e.Fate == projection.Passed:
	case e.RowMarked && e.Fate != projection.Poison:
		counts.Omitted.Marked++
	case e.Fate != projection.Poison:
		counts.Compared++
	case e.Unasked:
		p.found.Poison++
		counts.Omitted.Unreadable++
	default:
		p.found.Poison++
		example := change.Example{At: e.At, Key: e.ID, Failure: shorten(e.Reason.String(), longestFailure)}
		counts.note(difference{fault: replay.FaultFailure, event: e, examples: []change.Example{example}})
	}
}

// compareFolds folds the keys whose newest event in scope is in the chunk over all of their events, once, and compares
// their results.
func (p *rangeWork) compareFolds(ctx context.Context, tx pgx.Tx, chunk []projection.Event) error {
	threads, err := p.threads(ctx, tx, chunk)
	if err != nil {
		return err
	}
	passed := slices.DeleteFunc(chunk, func(e projection.Event) bool { return e.Fate != projection.Passed })
	if err := p.compareEvents(ctx, tx, passed); err != nil {
		return err
	}
	lastCompared := make(map[string]eventPlace, len(threads))
	folder := p.events.NewFolder(p.Scope, readAtOnce,
		func(ctx context.Context, scoped []projection.Event) error {
			p.notePlaces(lastCompared, scoped)
			return p.compareEvents(ctx, tx, scoped)
		})
	if err := folder.Fold(ctx, tx, threads); err != nil || p.DigestsOnly {
		return err
	}
	lagging := map[string]bool{}
	for _, t := range threads {
		if why, is := t.Incomplete(); is {
			p.found.Incomplete = firstOf(p.found.Incomplete, Incomplete{t.Order, why})
			p.found.IncompleteN++
		}
		if newest := t.Newest(); p.lags(&newest) {
			lagging[t.Order] = true
		}
	}
	// A key's row counts on the day of its last compared event, whatever came after that.
	var ended []projection.Event
	for _, e := range projection.Ended(threads) {
		if place, compared := lastCompared[e.Order]; compared {
			e.Position, e.At = place.position, place.at
			ended = append(ended, e)
		}
	}
	return p.compareStates(ctx, tx, ended, lagging)
}

// eventPlace is where an event is in the archive and in time.
type eventPlace struct {
	position int64
	at       time.Time
}

// notePlaces keeps the last compared event of each key. A fold passes the events of a key in order.
func (p *rangeWork) notePlaces(lastCompared map[string]eventPlace, scoped []projection.Event) {
	_, last := query.Bounds(p.within)
	for i := 0; !p.DigestsOnly && i < len(scoped); i++ {
		e := &scoped[i]
		isWithin := e.Position <= last && (p.within.To == nil || e.At.Before(*p.within.To))
		if isWithin {
			lastCompared[e.Order] = eventPlace{e.Position, e.At}
		}
	}
}

// threads returns a thread for each key whose newest event in scope is in the chunk.
func (p *rangeWork) threads(ctx context.Context, tx pgx.Tx, chunk []projection.Event) ([]*projection.Thread, error) {
	here := map[string]int64{}
	for i := range chunk {
		if e := &chunk[i]; e.Fate != projection.Passed {
			here[e.Order] = max(here[e.Order], e.Version)
		}
	}
	newest, err := p.newest(ctx, tx, p.Scope, slices.Collect(maps.Keys(here)))
	var threads []*projection.Thread
	for _, key := range slices.Sorted(maps.Keys(newest)) {
		if newest[key] == here[key] {
			threads = append(threads, projection.NewThread(key))
		}
	}
	return threads, err
}

// newest returns the newest version of some keys in a scope.
func (p *rangeWork) newest(ctx context.Context, tx pgx.Tx, s replay.Scope, keys []string) (map[string]int64, error) {
	first, last := query.Bounds(s)
	newest, err := db.Pairs[string, int64](ctx, tx, projection.NewestSQL,
		append(query.ScopeArgs(s, first, last), keys, p.events.Types)...)
	if err != nil {
		return nil, fmt.Errorf("newest versions: %w", err)
	}
	return newest, nil
}

// The reason of a failure may be longer than a value, because its remedy comes last.
const longestValue, longestFailure = 60, 240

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
