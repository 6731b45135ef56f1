package past

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/change"
	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/accepted"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
)

// readAtOnce is how many events of a part are in memory at a time.
const readAtOnce = 10_000

// part compares a range of positions.
type part struct {
	*Comparer
	Query
	moment
	Result
	within      replay.Scope
	accepted    accepted.Changes
	after, last int64
	read        *atomic.Int64 // events of all parts

	events *projection.Reader
}

func (p *part) compare(ctx context.Context, tx pgx.Tx) error {
	p.events = projection.NewReader(p.Handler, p.Table)
	for after := p.after; after < p.last; {
		chunk, _, _, err := p.events.Read(ctx, tx, p.Scope, after, p.last, readAtOnce, func(int) bool { return false })
		if err != nil || len(chunk) == 0 {
			return err
		}
		after = chunk[len(chunk)-1].Position
		p.Result.Events += int64(len(chunk))
		if read := p.read.Add(int64(len(chunk))); p.Watch != nil {
			p.Watch(read)
		}
		if p.Table != nil && p.Table.Folds() {
			err = p.fold(ctx, tx, chunk)
		} else {
			err = p.take(ctx, tx, chunk, true)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// take compares events whose results are known. states: each has the final word on its own state.
func (p *part) take(ctx context.Context, tx pgx.Tx, chunk []projection.Event, states bool) error {
	for i := range chunk {
		if e := &chunk[i]; len(p.prints) > 0 && !e.Purged() {
			p.prints.take(e, p.Rules)
		}
	}
	if p.PrintsOnly {
		return nil
	}
	_, last := query.Bounds(p.within)
	chunk = slices.DeleteFunc(chunk, func(e projection.Event) bool { return e.Position > last })
	for i := range chunk {
		switch e := &chunk[i]; {
		case e.Purged():
			p.Omitted.Purged++
		case e.Fate == projection.Passed:
		case e.Fate == projection.Poison:
			p.failed(e)
		default:
			p.Compared++
		}
	}
	rule, err := p.accepted.For(ctx, tx, p.Table, chunk)
	if err != nil {
		return err
	}
	if states && p.Table != nil {
		if err := p.compareStates(ctx, tx, chunk, rule); err != nil {
			return fmt.Errorf("compare state: %w", err)
		}
		if err := p.countStateless(ctx, tx, chunk); err != nil {
			return fmt.Errorf("compare state: %w", err)
		}
	}
	if err := p.compareEffects(ctx, tx, chunk, rule); err != nil {
		return fmt.Errorf("compare effects: %w", err)
	}
	return nil
}

func (p *part) failed(e *projection.Event) {
	p.Poison++
	if e.Unasked {
		p.Omitted.Unreadable++
		return
	}
	p.Presence.Failures++
	p.Presence.Note(change.Example{At: e.At, Key: e.ID, Failure: excerpt(e.Reason.String())})
}

// lags reports whether the live consumer may still process an event.
func (p *part) lags(e *projection.Event) bool {
	if p.Checkpoint != nil {
		return e.Position > *p.Checkpoint && !e.History
	}
	return p.Now.Before(e.At.Add(cmp.Or(p.Query.Lag, time.Hour)))
}

// fold folds the keys whose newest event in scope is in the chunk over all of their events, and compares their results.
func (p *part) fold(ctx context.Context, tx pgx.Tx, chunk []projection.Event) error {
	threads, err := p.threads(ctx, tx, chunk)
	if err != nil {
		return err
	}
	f := projection.NewFolder(p.Handler, p.Table, p.Scope, readAtOnce,
		func(ctx context.Context, scoped []projection.Event) error { return p.take(ctx, tx, scoped, false) })
	if err := f.Fold(ctx, tx, threads); err != nil || p.PrintsOnly {
		return err
	}
	for _, t := range threads {
		if why, is := t.Incomplete(); is {
			p.Incomplete, p.IncompleteN = firstOf(p.Incomplete, Incomplete{t.Order, why}), p.IncompleteN+1
		}
	}
	ended := projection.Ended(threads)
	if p.Within != nil {
		ended, err = p.lastHere(ctx, tx, ended)
		if err != nil {
			return err
		}
	}
	rule, err := p.accepted.For(ctx, tx, p.Table, ended)
	if err != nil {
		return err
	}
	return p.compareStates(ctx, tx, ended, rule)
}

// threads returns a thread for each key whose newest event in scope is in the chunk.
func (p *part) threads(ctx context.Context, tx pgx.Tx, chunk []projection.Event) ([]*projection.Thread, error) {
	here := map[string]int64{}
	for i := range chunk {
		if e := &chunk[i]; e.Fate != projection.Passed {
			here[e.Order] = max(here[e.Order], e.Version)
		} else {
			p.prints.take(e, p.Rules)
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

// lastHere keeps the final states of the keys whose last compared event is in scope, so that each key counts once.
func (p *part) lastHere(ctx context.Context, tx pgx.Tx, ended []projection.Event) ([]projection.Event, error) {
	keys := make([]string, len(ended))
	for i := range ended {
		keys[i] = ended[i].Order
	}
	last, err := p.newest(ctx, tx, p.within, keys)
	if err != nil {
		return nil, err
	}
	mine := p.Scope
	mine.FirstPos, mine.LastPos = p.within.FirstPos, p.within.LastPos
	here, err := p.newest(ctx, tx, mine, keys)
	return slices.DeleteFunc(ended, func(e projection.Event) bool {
		version, compared := here[e.Order]
		return !compared || version != last[e.Order]
	}), err
}

// newest returns the newest version of some keys in a scope.
func (p *part) newest(ctx context.Context, tx pgx.Tx, s replay.Scope, keys []string) (map[string]int64, error) {
	first, last := query.Bounds(s)
	newest, err := db.Pairs[string, int64](ctx, tx, projection.NewestSQL,
		append(query.ScopeArgs(s, first, last), keys, p.events.Types)...)
	if err != nil {
		return nil, fmt.Errorf("newest versions: %w", err)
	}
	return newest, nil
}

// excerpt shortens a value for an example.
func excerpt(text string) string {
	const most = 60
	if len(text) <= most {
		return text
	}
	if runes := []rune(text); len(runes) > most {
		return string(runes[:most]) + "…"
	}
	return text
}
