package past

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/scopesql"
)

// A row is compared once, with the end of its key's events in scope. So a comparison first reads all events, and keeps
// the newest handled one of each key.

// mostHeldBytes limits the memory of those events. Beyond it their rows are compared at once, and the archive is asked
// which of them are the newest.
var mostHeldBytes = 128 << 20

// keyEnd is the newest handled event of a key. There may be a million, so it is smaller than a [projection.Event].
type keyEnd struct {
	position, version, value int64
	values                   string
	at                       time.Time
	isHistory                bool
	// unusual is the event itself, unless it gives just a state.
	unusual *projection.Event
}

func endOf(event *projection.Event) keyEnd {
	end := keyEnd{event.Position, event.Version, event.Value, event.Values, event.At, event.History, nil}
	if isDecided, _ := event.StateDecided(); isDecided || event.Delete || !event.Leads() {
		end.unusual = new(*event)
		end.unusual.Effects = nil
	}
	return end
}

func (e keyEnd) event(key string) projection.Event {
	if e.unusual != nil {
		return *e.unusual
	}
	return projection.Event{
		Order: key, Position: e.position, Version: e.version, Value: e.value, Values: e.values, At: e.at,
		History: e.isHistory,
	}
}

// keyEnds collects the ends of keys for all workers of a comparison.
type keyEnds struct {
	mu    sync.Mutex
	byKey map[string]keyEnd
	bytes int
	// wasSplit says that some were taken early, so that an end may be only that of a part of the scope.
	wasSplit bool
}

// note keeps the newest events of a chunk. If that exhausts the memory, it hands over all that it has.
func (k *keyEnds) note(chunk []projection.Event) (overflow map[string]keyEnd) {
	const usualBytes = 120
	const unusualBytes = 300
	k.mu.Lock()
	defer k.mu.Unlock()
	for i := range chunk {
		event := &chunk[i]
		if event.Fate == projection.Passed && !event.Purged() {
			continue
		}
		known, isKnown := k.byKey[event.Order]
		if isKnown && known.version > event.Version {
			continue
		}
		end := endOf(event)
		k.byKey[event.Order] = end
		k.bytes += len(end.values) - len(known.values)
		if !isKnown {
			k.bytes += usualBytes + len(event.Order)
		}
		if end.unusual != nil && known.unusual == nil {
			k.bytes += unusualBytes
		}
	}
	if k.bytes < mostHeldBytes {
		return nil
	}
	overflow = k.byKey
	k.byKey = map[string]keyEnd{}
	k.bytes = 0
	k.wasSplit = true
	return overflow
}

// compareEnds compares the rows of some keys. arePartial says that a key may have newer events in the scope.
func (p *rangeWork) compareEnds(ctx context.Context, tx pgx.Tx, ends map[string]keyEnd, keys []string, arePartial bool,
) error {
	// Sorted keys are mostly neighbours in the indexes, which makes the look-ups cheaper.
	for page := range slices.Chunk(keys, keysAtOnce) {
		newest := make([]projection.Event, len(page))
		for i, key := range page {
			newest[i] = ends[key].event(key)
		}
		if arePartial {
			versions, err := p.newestVersions(ctx, tx, p.Scope, page)
			if err != nil {
				return err
			}
			newest = slices.DeleteFunc(newest, func(e projection.Event) bool { return versions[e.Order] > e.Version })
		}
		rows, err := p.judgeEnds(ctx, tx, newest, p.compareEvents)
		if err != nil {
			return fmt.Errorf("compare state: %w", err)
		}
		for i := range rows {
			p.countRow(&rows[i])
		}
		if err := p.limitKeys(); err != nil {
			return err
		}
	}
	return nil
}

// newestVersions returns the version of each key's newest handled event in a scope.
func (p *rangeWork) newestVersions(ctx context.Context, tx pgx.Tx, scope record.Scope, keys []string,
) (map[string]int64, error) {
	return db.Pairs[string, int64](ctx, tx, projection.NewestSQL,
		scopesql.Args(scope, pgx.StrictNamedArgs{"keys": keys, "types": p.events.Types}))
}
