package send

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/write"
	"reprise.dev/reprise/ledger"
)

// earlierPage bounds the earlier events that are evaluated at a time.
const earlierPage = 4096

// span is a half-open range of versions of one key.
type span struct {
	key      string
	from, to int64
	own      string // the keys of the tasks of version from, as JSON; "" if that is not in the chunk
	link     int    // the one at its end
}

func columnsOf(spans []span) (keys []string, from, to []int64, own []string) {
	for _, s := range spans {
		keys, from, to, own = append(keys, s.key), append(from, s.from), append(to, s.to), append(own, s.own)
	}
	return keys, from, to, own
}

// earlier is an event in a span; see [holdOfEvent].
type earlier struct {
	Span              int
	Position, Version int64
	Key               string
	Stuck, Maybe      bool
	Corrects, InChunk bool
}

func bySpan(found []earlier) map[int][]earlier {
	of := map[int][]earlier{}
	for _, e := range found {
		of[e.Span] = append(of[e.Span], e)
	}
	return of
}

// collect reads by index, also from a table that was empty when it was last analyzed.
func collect[T any](ctx context.Context, pool db.Beginner, sql string, args ...any) (rows []T, err error) {
	err = db.InTx(ctx, pool, func(tx pgx.Tx) error {
		if _, err = tx.Exec(ctx, byIndexSQL); err == nil {
			rows, err = db.Collect(ctx, tx, pgx.RowToStructByNameLax[T], sql, args...)
		}
		return err
	})
	return rows, err
}

const byIndexSQL = `select set_config('enable_seqscan', 'off', true), set_config('enable_bitmapscan', 'off', true)`

// orderArgs adds the arguments that all statements about order take: the handler's kinds of effect, types and names, its
// live checkpoint, and the checkpoint of the run that asks.
func (r *Run) orderArgs(more pgx.NamedArgs) pgx.NamedArgs {
	name, own := r.Handler.Name(), ""
	if r.Queue != nil {
		own = r.Queue.Checkpoint
	}
	args := pgx.NamedArgs{
		"kinds": r.kinds(), "types": r.Handler.Types(), "names": append([]string{name}, replay.LaterNames(r.Handler)...),
		"live": replay.LiveCheckpoint(name), "own": own,
		"blind": r.Live && len(r.Corrections) < len(replay.Corrections(r.Rules)),
	}
	maps.Copy(args, more)
	return args
}

func (w *work) version(t *task) int64 { return w.chunk[t.event].Version }

// takeUnplaced returns the tasks to send of an ordered handler, by key and version; none if it has returned all before.
func (w *work) takeUnplaced() map[string][]*task {
	if !replay.IsOrdered(w.Handler) {
		return nil
	}
	fresh, placed := map[string][]*task{}, true
	for i := range w.tasks {
		if t := &w.tasks[i]; t.outcome == undecided {
			key := w.chunk[t.event].Order
			fresh[key], placed, t.placed = append(fresh[key], t), placed && t.placed, true
		}
	}
	if placed {
		return nil
	}
	for _, tasks := range fresh {
		slices.SortFunc(tasks, func(a, b *task) int { return cmp.Compare(w.version(a), w.version(b)) })
	}
	return fresh
}

// linkUp lists the events of the keys that have something to send, and returns the span before each.
func (w *work) linkUp(fresh map[string][]*task) []span {
	w.links = nil
	for i := range w.chunk {
		// Of the other events only the database knows whether they hold anything.
		if p := &w.chunk[i]; fresh[p.Order] != nil && p.Fate != projection.Passed && p.Fate != projection.Poison {
			w.links = append(w.links, link{event: i})
		}
	}
	slices.SortFunc(w.links, func(a, b link) int {
		p, q := &w.chunk[a.event], &w.chunk[b.event]
		return cmp.Or(cmp.Compare(p.Order, q.Order), cmp.Compare(p.Version, q.Version))
	})
	spans := make([]span, len(w.links))
	for i := range w.links {
		p := &w.chunk[w.links[i].event]
		spans[i] = span{key: p.Order, from: math.MinInt64, to: p.Version, link: i}
		if w.links[i].first = i == 0 || spans[i-1].key != p.Order; w.links[i].first {
			continue
		}
		keys, before := []string{}, tasksAt(w.tasks, w.links[i-1].event)
		for j := range before {
			// A rule may keep a correction from leaving again. If it is uncertain, its row still holds the key.
			t := &before[j]
			isLeftInDoubt := t.outcome.clears() && t.status.Standing == ledger.AlreadyUncertain
			if !t.passive && !isLeftInDoubt {
				keys = append(keys, t.effect.Key())
			}
		}
		own, _ := json.Marshal(keys) // strings always encode
		spans[i].from, spans[i].own = spans[i-1].to, string(own)
	}
	return spans
}

// findEarlier finds the nearest event that holds each link. The answer cannot go stale in a harmful way: an effect that
// is cleared stays so, unless a person takes a decision back.
func (s *Sender) findEarlier(ctx context.Context, w *work) error {
	fresh := w.takeUnplaced()
	if len(fresh) == 0 {
		return nil
	}
	open, err := s.skipSettledPast(ctx, w, w.linkUp(fresh))
	if err != nil {
		return err
	}
	for most := 1; len(open) > 0; most = max(1, min(8*most, earlierPage/max(len(open), 1))) {
		keys, from, to, own := columnsOf(open)
		found, err := collect[earlier](ctx, s.Pool, earlierSQL,
			w.orderArgs(pgx.NamedArgs{"keys": keys, "from": from, "to": to, "own_keys": own, "most": most}))
		if err != nil {
			return fmt.Errorf("earlier effects of keys: %w", err)
		}
		unsure := slices.DeleteFunc(slices.Clone(found), func(e earlier) bool { return !e.Maybe })
		owed, err := s.findWanted(ctx, w.Run, unsure, func(t *task) bool { return !t.outcome.clears() })
		if err != nil {
			return err
		}
		var further []span
		for n, events := range bySpan(found) {
			l := &w.links[open[n].link]
			if l.behind = nearest(events, owed); l.behind == nil && len(events) == most {
				open[n].to = events[most-1].Version
				further = append(further, open[n])
			}
		}
		open = further
	}
	if w.Live && !w.resumed {
		return s.warnOfLate(ctx, w, fresh)
	}
	return nil
}

func nearest(events []earlier, owed map[int64]string) *hold {
	for _, e := range events {
		if key, owes := owed[e.Position]; owes || !e.Maybe {
			return &hold{position: e.Position, key: cmp.Or(e.Key, key), stuck: e.Stuck}
		}
	}
	return nil
}

// warnOfLate logs the effects of events that reached the archive after later versions of their keys were sent.
func (s *Sender) warnOfLate(ctx context.Context, w *work, fresh map[string][]*task) error {
	_, err := s.survey(ctx, w, fresh, func(key string) int64 { return w.version(fresh[key][0]) })
	for i := range w.tasks {
		if t := &w.tasks[i]; t.laterSent {
			s.Log.Warn("the effect is out of sequence: a later one of its key has already left", "effect", t.effect.Key())
		}
	}
	return err
}

// findWanted evaluates events, and returns by position the key of a wanted effect that matches; "" for an event that
// cannot be processed.
func (s *Sender) findWanted(ctx context.Context, r *Run, events []earlier, match func(*task) bool) (
	map[int64]string, error,
) {
	if len(events) == 0 {
		return nil, nil
	}
	judge, asked := &Run{Target: r.Target, Live: r.Live}, map[int64]earlier{}
	positions := make([]int64, len(events))
	for i, e := range events {
		positions[i], asked[e.Position] = e.Position, e
	}
	if slices.ContainsFunc(events, func(e earlier) bool { return e.Corrects }) {
		judge.Corrections = replay.Corrections(r.Rules)
	}
	chunk, err := s.recompute(ctx, r, positions)
	if err != nil {
		return nil, err
	}
	w, err := s.begin(ctx, judge, chunk)
	if err == nil {
		err = s.findOwed(ctx, w, (*Sender).look)
	}
	if err != nil {
		return nil, err
	}
	plan(r.Rules, chunk, w.tasks, nil) // what comes after a discarded effect is not wanted
	found := map[int64]string{}
	for _, p := range write.Poisoned(chunk) {
		found[p.Position] = ""
	}
	for i := range w.tasks {
		t := &w.tasks[i]
		e := asked[chunk[t.event].Position]
		if match(t) && (t.corrects == nil && !e.InChunk || t.corrects != nil && e.Corrects) {
			found[e.Position] = t.effect.Key()
		}
	}
	return found, nil
}

func (s *Sender) recompute(ctx context.Context, r *Run, positions []int64) ([]projection.Event, error) {
	target := r.Target
	if r.redeployed {
		target.Execution = "" // the apply has stored what the former handler folded
	}
	return write.New(s.Pool, s.Chunk, s.Log).Recompute(ctx, &target, positions, r.Live)
}
