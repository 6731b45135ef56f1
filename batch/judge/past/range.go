package past

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sort"
	"sync/atomic"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/record/lag"
	"reprise.dev/reprise/batch/record/scopesql"
	"reprise.dev/reprise/batch/rows/teamrows"
)

const (
	// readAtOnce is the number of events that one worker has in memory at a time.
	readAtOnce = 10_000
	// keysAtOnce is the number of rows that it compares at a time.
	keysAtOnce = 5_000
)

// rangeWork is the work of one goroutine: a range of positions, and then a range of keys.
type rangeWork struct {
	*Comparer
	Query
	found Result

	within record.Scope
	excuse lag.Excuse
	// ledgerHasParts says that at least one effect in the ledger has a part, as a correction does. If it is false, the
	// query for such effects is skipped.
	ledgerHasParts bool
	scannedLedger  sentEffects
	after, last    int64
	// eventsRead and ends are shared by all ranges of a comparison.
	eventsRead *atomic.Int64
	ends       *keyEnds

	events *projection.Reader
	rows   teamrows.Rows
	// lastCompared has the last compared event of each key that is being folded.
	lastCompared map[string]eventPlace
	// effectFaults collects the faults of effects in place of the result, unless it is nil.
	effectFaults *[]EffectFault
}

// begin gives the work a reader and a result of its own.
func (p *rangeWork) begin() {
	p.events = projection.NewReader(p.Handler, p.Table)
	p.rows = teamrows.Rows{Events: p.events}
	p.found = p.newResult(p.Query)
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

// compareRange reads the range's events, and notes the newest of each key. Without a fold it compares their effects too.
func (p *rangeWork) compareRange(ctx context.Context, tx pgx.Tx) error {
	_, lastCompared := scopesql.Bounds(p.within)
	for after := p.after; after < p.last; {
		chunk, _, _, err := p.events.Read(ctx, tx, p.Scope, after, p.last, readAtOnce, func(int) bool { return false })
		if err != nil || len(chunk) == 0 {
			return err
		}
		after = chunk[len(chunk)-1].Position
		if len(chunk) < readAtOnce {
			after = p.last
		}
		p.countRead(chunk)
		var overflow map[string]keyEnd
		if p.isFold() {
			overflow = p.ends.note(chunk)
			chunk = slices.DeleteFunc(chunk, func(e projection.Event) bool { return e.Fate != projection.Passed })
		} else if p.Table != nil && !p.DigestsOnly {
			within := sort.Search(len(chunk), func(i int) bool { return chunk[i].Position > lastCompared })
			overflow = p.ends.note(chunk[:within])
		}
		if err := p.compareEvents(ctx, tx, chunk); err != nil {
			return err
		}
		if err := p.compareEnds(ctx, tx, overflow, slices.Sorted(maps.Keys(overflow)), true); err != nil {
			return err
		}
	}
	return nil
}

func (p *rangeWork) countRead(chunk []projection.Event) {
	counted := &p.found.Counters
	for i := range chunk {
		event := &chunk[i]
		counts := p.countsOf(event)
		counts.Events++
		counts.LastPosition = event.Position
		p.found.Types[event.Type]++
		counted.Read++
		switch event.Fate {
		case projection.Passed:
			counted.Passed++
		case projection.Poison:
			counted.Poison++
		case projection.Stateless:
			counted.Unchanged++
		default:
			counted.Written++
		}
		if event.Differs {
			counted.OtherMode++
		}
	}
	if read := p.eventsRead.Add(int64(len(chunk))); p.Watch != nil {
		p.Watch(read)
	}
}

// compareEvents adds the handler's results for a chunk to the digests, and compares its effects with the ledger.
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
	p.markLostTypes(chunk)
	if err := projection.FindMarked(ctx, tx, p.Table, chunk); err != nil {
		return err
	}
	for i := range chunk {
		p.countEvent(&chunk[i])
	}
	err := p.events.ExpectEffects(ctx, tx, p.Ledger, p.Rules, chunk)
	if err == nil {
		err = p.compareEffects(ctx, tx, chunk, p.ownedKinds())
	}
	if err != nil {
		return fmt.Errorf("compare effects: %w", err)
	}
	return p.limitKeys()
}

// markLostTypes deals with event types that the handler no longer processes. It marks each event of such a type as
// having no results. Any effects that were sent for the event then show as unwanted.
func (p *rangeWork) markLostTypes(chunk []projection.Event) {
	for i := range chunk {
		event := &chunk[i]
		if event.Fate == projection.Passed && slices.Contains(p.LostTypes, event.Type) && !event.Purged() {
			event.Fate = projection.Stateless
			p.countsOf(event).Omitted.Lost++
		}
	}
}

func (p *rangeWork) countEvent(event *projection.Event) {
	counts := p.countsOf(event)
	if event.Fate == projection.Poison || (event.RowMarked && len(event.Effects) > 0) {
		p.noteKey(event.Order)
	}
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
