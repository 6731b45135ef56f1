package projection

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/cespare/xxhash/v2"
	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/accepted"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/state"
)

// A handler whose table is a fold receives the events of a key in order, each with the state so far. Many keys are
// folded side by side: each call has one event of each key. Memory depends neither on the number of keys nor on the
// events of a key.
const (
	foldedKeys   = 256  // at a time
	foldedEvents = 4096 // read at a time, for all these keys together
)

// Thread is the fold of one key.
type Thread struct {
	Order string
	Since int64 // version of the first event whose effects count; earlier ones only build the state
	Until int64 // version of the last event to apply

	read    int64 // version up to which events were read
	version int64 // version of the last event in the state
	written int64 // version of the last event or decision that set the state
	opening int64 // version of the snapshot at the start
	integer int64 // the state, as encoded by [state.Table.Encode]
	values  string
	at      int64           // position of the last event in scope that led to its state
	when    time.Time       // and its time
	found   bool            // a state exists
	scoped  bool            // an event in scope was applied
	lost    message.Message // why the state is unknown since a failure; or empty

	deleted    bool // the last state was deleted
	incomplete bool // lost, because the archive lacks events

	overrides []accepted.Override // of versions that it has not passed
	decided   *decided            // what the overrides of its last version changed
	inputs    uint64              // see [Event.Inputs]
	newest    arrival             // its last event, in scope or not
}

// arrival says when an event reached the archive, and so whether a live consumer has had its turn.
type arrival struct {
	position int64
	at       time.Time
	history  bool
}

// Newest returns the last event of the key that was folded, without a result.
func (t *Thread) Newest() Event {
	return Event{
		Position: t.newest.position, Order: t.Order, Version: t.version, At: t.newest.at, History: t.newest.history,
	}
}

// NewThread starts before the first event of a key.
func NewThread(order string) *Thread {
	const before = math.MinInt64
	return &Thread{
		Order: order, Since: before + 1, Until: math.MaxInt64, read: before, version: before, opening: before,
	}
}

// Resume continues after an event's version, with the state at that version.
func (t *Thread) Resume(version, integer int64, values string) {
	t.read, t.version, t.integer, t.values, t.found = version, version, integer, values, true
	t.written = version
	t.inputs = mix(uint64(version)^uint64(integer), xxhash.Sum64String(values))
}

// nextSQL reads the next events of keys, in the order of their versions. $7: the keys; $8 and $9: the versions after
// which and up to which; $10: types that the handler takes; $11: the last position; $12: how many of each key; $13: the
// versions of their snapshots, up to which only events in scope are returned.
const nextSQL = `
	select u.i, e.posicao, e.id, e.tipo, e.pedido_id, e.versao, e.payload, e.ocorrido_em, e.historico is true,
		e.metadados_origem, (` + query.InScope + `)
	from unnest($7::text[], $8::bigint[], $9::bigint[], $13::bigint[]) with ordinality
		as u(pedido_id, acima, ate, snapshot, i)
	cross join lateral (
		select * from evento_arquivado e
		where e.pedido_id = u.pedido_id and e.versao > u.acima and e.versao <= u.ate
			and e.tipo = any($10::text[]) and e.posicao <= $11 and (e.versao > u.snapshot or ` + query.InScope + `)
		order by e.versao limit $12) e
	order by u.i, e.versao`

// Folder folds keys over their events.
type Folder struct {
	events *Reader
	scope  replay.Scope // events whose effects count
	Last   int64        // last position to read
	page   int          // events per read
	keep   func(ctx context.Context, scoped []Event) error
	scoped []Event // not handed to keep yet
	see    func(Event)
	sparse *bool // the source skips versions; nil: not known yet

	// Live repeats the work of a live consumer: a key without its first events starts where that consumer started.
	Live bool
}

// NewFolder returns a Folder that reads at most that many events at a time. keep receives the results of events in
// scope.
func NewFolder(h replay.Handler, t *state.Table, s replay.Scope, most int,
	keep func(context.Context, []Event) error,
) *Folder {
	return &Folder{
		events: NewReader(h, t), scope: s, Last: replay.MaxPosition,
		page: min(foldedEvents, most), keep: keep,
	}
}

// NewFolder returns a Folder of the reader's handler, which expects the values of the same accepted changes.
func (p *Reader) NewFolder(s replay.Scope, most int, keep func(context.Context, []Event) error) *Folder {
	f := NewFolder(p.Handler, p.Table, s, most, keep)
	f.events.Accepted = p.Accepted
	return f
}

// step is the next event of a key.
type step struct {
	replay.Event
	scoped  bool
	history bool
	reason  message.Message // why the handler cannot process it; or empty
}

// Fold applies all events of the keys, and passes the results of those in scope to keep.
func (f *Folder) Fold(ctx context.Context, q db.Querier, threads []*Thread) error {
	if err := f.events.readLabels(ctx, q); err != nil {
		return err
	}
	for group := range slices.Chunk(threads, foldedKeys) {
		if err := f.open(ctx, q, group); err != nil {
			return err
		}
		if err := f.readOverrides(ctx, q, group); err != nil {
			return err
		}
		if err := f.checkTwins(ctx, q, group); err != nil {
			return err
		}
		if err := f.checkHistory(ctx, q, group); err != nil {
			return err
		}
		if err := f.fold(ctx, q, group); err != nil {
			return err
		}
	}
	return nil
}

// Retrace returns a Folder like f that keeps no results, and passes the states of each key from its first event in
// scope on to see, unless that is nil.
func (f *Folder) Retrace(see func(Event)) *Folder {
	other := *f
	other.keep, other.scoped, other.see = func(context.Context, []Event) error { return nil }, nil, see
	return &other
}

// StatesAt returns the state of each key at a version, as far as it is known. A state may be just the key's snapshot.
func (f *Folder) StatesAt(ctx context.Context, q db.Querier, versions map[string]int64) (map[string]*Event, error) {
	var threads []*Thread
	for _, key := range slices.Sorted(maps.Keys(versions)) {
		thread := NewThread(key)
		thread.Until = versions[key]
		threads = append(threads, thread)
	}
	if err := f.Retrace(nil).Fold(ctx, q, threads); err != nil {
		return nil, err
	}
	states := map[string]*Event{}
	for _, thread := range threads {
		thread.override(f.events.Table, thread.Until) // No event has applied an override of the snapshot's version.
		if thread.known() && thread.version <= thread.Until {
			state := thread.state(thread.at)
			states[thread.Order] = &state
		}
	}
	return states, nil
}

func (f *Folder) fold(ctx context.Context, q db.Querier, group []*Thread) error {
	for len(group) > 0 {
		most := max(f.page/len(group), 1)
		steps, err := f.next(ctx, q, group, most)
		if err != nil {
			return err
		}
		if err := f.walk(ctx, group, steps); err != nil {
			return err
		}
		hasFailed := func(t *Thread) bool { return !t.lost.IsZero() }
		if slices.ContainsFunc(group, hasFailed) { // see [mayHaveMisfit]
			if err := f.events.Table.CheckUnaltered(ctx, q); err != nil {
				return err
			}
		}
		if err := f.keep(ctx, f.scoped); err != nil {
			return err
		}
		f.scoped = f.scoped[:0]
		var further []*Thread
		for i, t := range group {
			if len(steps[i]) == most {
				further = append(further, t)
			}
		}
		group = further
	}
	return nil
}

// open starts threads from the snapshots of their keys, unless they are already past them.
func (f *Folder) open(ctx context.Context, q db.Querier, group []*Thread) error {
	snapshot := f.events.Table.Snapshot
	if snapshot == nil {
		return nil
	}
	keys, of := make([]string, 0, len(group)), make(map[string]*Thread, len(group))
	for _, t := range group {
		if f.events.Table.CheckKey(t.Order) == nil {
			keys, of[t.Order] = append(keys, t.Order), t
		}
	}
	stored, err := db.Collect(ctx, q, pgx.RowToStructByName[state.Stored], snapshot.States, keys)
	if err != nil {
		return fmt.Errorf("read %s: %w", snapshot.Name, err)
	}
	for _, s := range stored {
		t := of[s.Key]
		if t.opening = s.Version; t.version >= s.Version {
			continue
		}
		integer, values, err := f.events.Table.FromStored(s.Image)
		if err != nil {
			t.lost = message.BadSnapshot(snapshot.Name, message.Of(err))
		}
		t.Resume(s.Version, integer, values)
		t.read = min(s.Version, t.Since-1)
	}
	return nil
}

// next reads the next events of each thread.
func (f *Folder) next(ctx context.Context, q db.Querier, group []*Thread, most int) ([][]step, error) {
	orders, above, until := make([]string, len(group)), make([]int64, len(group)), make([]int64, len(group))
	openings := make([]int64, len(group))
	for i, t := range group {
		orders[i], above[i], until[i], openings[i] = t.Order, t.read, t.Until, t.opening
	}
	first, last := query.Bounds(f.scope)
	rows, err := q.Query(ctx, nextSQL, append(query.ScopeArgs(f.scope, first, last), orders, above, until,
		f.events.Types, f.Last, most, openings)...)
	if err != nil {
		return nil, fmt.Errorf("events of keys: %w", err)
	}
	defer rows.Close()
	steps := make([][]step, len(group))
	var i int
	var scoped bool
	columns := append(append([]any{&i}, f.events.columns...), &scoped)
	for rows.Next() {
		if err := rows.Scan(columns...); err != nil {
			return nil, fmt.Errorf("events of keys: %w", err)
		}
		s := step{Event: f.events.event, scoped: scoped, history: f.events.history}
		s.reason = f.events.refuse(s.Event)
		s.OccurredAt, s.Payload = f.events.at.Time, slices.Clone(jsonOf(f.events.payload))
		steps[i-1] = append(steps[i-1], s)
	}
	if err := rows.Err(); err != nil {
		return nil, fmt.Errorf("events of keys: %w", err)
	}
	return steps, nil
}

// walk passes one event of each thread at a time to the handler.
func (f *Folder) walk(ctx context.Context, group []*Thread, steps [][]step) error {
	for n, over := 0, false; !over; n++ {
		over = true
		var events []replay.Event
		var threads []*Thread
		var seen []step
		for i, t := range group {
			if n >= len(steps[i]) {
				continue
			}
			over = false
			s := steps[i][n]
			if t.read = s.Version; s.Version <= t.opening {
				f.take(s, Event{Fate: Poison, Reason: message.InSnapshot(t.opening), Unasked: true})
				continue
			}
			t.override(f.events.Table, s.Version-1) // of versions whose events this handler does not take
			t.version, t.decided = s.Version, nil
			t.inputs = mix(t.inputs, uint64(s.Position))
			t.newest = arrival{s.Position, s.OccurredAt, s.history}
			if !t.lost.IsZero() {
				s.reason = t.lost
			}
			if !s.reason.IsZero() {
				t.fail(s)
				f.take(s, Event{Fate: Poison, Reason: s.reason, Unasked: true})
				continue
			}
			if t.found {
				s.Before = f.events.Table.Object(t.integer, t.values)
			}
			events, threads, seen = append(events, s.Event), append(threads, t), append(seen, s)
		}
		if len(events) == 0 {
			continue
		}
		results, err := Ask(ctx, f.events.Handler, events)
		if err != nil {
			return err
		}
		for i, r := range results {
			p := Event{Order: threads[i].Order, inputs: threads[i].inputs}
			p.set(r, f.events.Table, f.events.kinds)
			threads[i].apply(seen[i], &p)
			threads[i].override(f.events.Table, seen[i].Version)
			if f.see != nil && threads[i].scoped && threads[i].known() {
				f.see(threads[i].state(seen[i].Position))
			}
			f.take(seen[i], p)
		}
	}
	return nil
}

// apply takes the result of the thread's next event.
func (t *Thread) apply(s step, p *Event) {
	switch {
	case p.Fate == Poison:
		t.fail(s)
	case p.Leads():
		t.integer, t.values, t.found, t.deleted = p.Value, p.Values, !p.Delete, p.Delete
		t.written = s.Version
	}
	if s.scoped {
		t.scoped, t.at, t.when = true, s.Position, s.OccurredAt
	}
}

// known reports whether the events so far determine the key's row.
func (t *Thread) known() bool { return (t.found || t.deleted) && t.lost.IsZero() }

func (t *Thread) state(position int64) Event {
	return Event{
		Position: position, Order: t.Order, Version: t.version, Value: t.integer, Values: t.values, Delete: t.deleted,
		At: t.when, decided: t.decided, statelessVersions: t.version - t.written,
	}
}

// fail records the first event of a key that could not be processed.
func (t *Thread) fail(s step) {
	switch {
	case !t.lost.IsZero():
	case s.reason.OfPurge():
		t.lost = message.AfterPurge(s.ID)
	default:
		t.lost = message.AfterPoison(s.ID)
	}
}

// take stores an event's result if the event is in scope.
func (f *Folder) take(s step, p Event) {
	if s.scoped {
		p.Position, p.ID, p.Order, p.Version, p.At = s.Position, s.ID, s.OrderID, s.Version, s.OccurredAt
		p.History = s.history
		f.scoped = append(f.scoped, p)
	}
}

// Ended returns the final state of each key, as if from a single event. It leaves out keys whose events in scope are
// all older than their snapshot.
func Ended(threads []*Thread) []Event {
	var all []Event
	for _, t := range threads {
		if t.scoped && t.known() {
			all = append(all, t.state(t.at))
		}
	}
	return all
}
