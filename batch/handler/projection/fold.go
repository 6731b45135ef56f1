package projection

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/scopesql"
	"reprise.dev/reprise/batch/replay"
)

// A handler whose table is a fold receives the events of a key in order, each with the state so far. Many keys are
// folded side by side: each call has one event of each key. Memory depends neither on the number of keys nor on the
// events of a key.
const (
	// foldedKeys is the number of keys that are folded side by side.
	foldedKeys = 256
	// foldedEvents is the number of events that are read at a time, for all these keys together.
	foldedEvents = 4096
)

// nextSQL reads the next events of some keys, sorted by version, and at most @most of each key. Up to the version of a
// key's snapshot, it returns only events in scope.
var nextSQL = `
	select thread.place, event.posicao, event.id, event.tipo, event.pedido_id, event.versao, event.payload,
		event.ocorrido_em, event.historico is true, event.metadados_origem, (` + scopesql.HasEvent + `)
	from unnest(@keys::text[], @above::bigint[], @until::bigint[], @openings::bigint[]) with ordinality
		as thread(pedido_id, acima, ate, snapshot, place)
	cross join lateral (
		select * from evento_arquivado event
		where event.pedido_id = thread.pedido_id and event.versao > thread.acima and event.versao <= thread.ate
			and event.tipo = any(@types::text[]) and event.posicao <= @last_position
			and (event.versao > thread.snapshot or ` + scopesql.HasEvent + `)
		order by event.versao limit @most) event
	order by thread.place, event.versao`

// Folder folds keys over their events.
type Folder struct {
	events *Reader
	// scope selects the events whose effects count.
	scope record.Scope
	// Last is the last position to read.
	Last int64
	// page is the number of events in one read.
	page int
	keep func(ctx context.Context, scoped []Event) error
	// scoped has the results that were not handed to keep yet.
	scoped []Event
	see    func(Event)
	// sparse says whether the source skips versions. It is nil until that is known.
	sparse *bool

	// Live repeats the work of a live consumer: a key without its first events starts where that consumer started.
	Live bool
}

// NewFolder returns a Folder that reads at most that many events at a time. keep receives the results of events in
// scope.
func NewFolder(handler replay.Handler, table *state.Table, scope record.Scope, most int,
	keep func(context.Context, []Event) error,
) *Folder {
	return &Folder{
		events: NewReader(handler, table), scope: scope, Last: record.MaxPosition,
		page: min(foldedEvents, most), keep: keep,
	}
}

// NewFolder returns a Folder of the reader's handler, which expects the values of the same accepted changes.
func (r *Reader) NewFolder(s record.Scope, most int, keep func(context.Context, []Event) error) *Folder {
	f := NewFolder(r.Handler, r.Table, s, most, keep)
	f.events.Accepted = r.Accepted
	return f
}

// foldStep is the next event of a key.
type foldStep struct {
	replay.Event
	scoped  bool
	history bool
	// reason says why the handler cannot process the event. It is empty otherwise.
	reason message.Message
}

// Fold applies all events of the keys, and passes the results of those in scope to keep.
func (f *Folder) Fold(ctx context.Context, q db.Querier, threads []*Thread) error {
	if err := f.events.readLabels(ctx, q); err != nil {
		return err
	}
	for group := range slices.Chunk(threads, foldedKeys) {
		if err := f.startFromSnapshots(ctx, q, group); err != nil {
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
		if err := f.foldGroup(ctx, q, group); err != nil {
			return err
		}
	}
	return nil
}

// Retrace returns a Folder like f that keeps no results, and passes the states of each key from its first event in
// scope on to see, unless that is nil.
func (f *Folder) Retrace(see func(Event)) *Folder {
	other := *f
	other.keep = func(context.Context, []Event) error { return nil }
	other.scoped = nil
	other.see = see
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
		// No event has applied an override of the snapshot's version.
		thread.applyOverrides(f.events.Table, thread.Until)
		if thread.isKnown() && thread.version <= thread.Until {
			state := thread.stateAsEvent(thread.at)
			states[thread.Order] = &state
		}
	}
	return states, nil
}

// foldGroup reads and applies the events of some keys page by page, until no key has any left.
func (f *Folder) foldGroup(ctx context.Context, q db.Querier, group []*Thread) error {
	for len(group) > 0 {
		most := max(f.page/len(group), 1)
		steps, err := f.readSteps(ctx, q, group, most)
		if err != nil {
			return err
		}
		if err := f.applySteps(ctx, group, steps); err != nil {
			return err
		}
		hasFailed := func(t *Thread) bool { return !t.lost.IsZero() }
		// A key may have failed only because a column was widened meanwhile; see [mayHaveMisfit].
		if slices.ContainsFunc(group, hasFailed) {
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

// startFromSnapshots starts threads from the snapshots of their keys, unless they are already past them.
func (f *Folder) startFromSnapshots(ctx context.Context, q db.Querier, group []*Thread) error {
	snapshot := f.events.Table.Snapshot
	if snapshot == nil {
		return nil
	}
	keys := make([]string, 0, len(group))
	byKey := make(map[string]*Thread, len(group))
	for _, thread := range group {
		if f.events.Table.CheckKey(thread.Order) == nil {
			keys = append(keys, thread.Order)
			byKey[thread.Order] = thread
		}
	}
	stored, err := db.Collect(ctx, q, pgx.RowToStructByName[state.Stored], snapshot.States, keys)
	if err != nil {
		return fmt.Errorf("read %s: %w", snapshot.Name, err)
	}
	for _, row := range stored {
		thread := byKey[row.Key]
		thread.opening = row.Version
		if thread.version >= row.Version {
			continue
		}
		integer, values, err := f.events.Table.FromStored(row.Image)
		if err != nil {
			thread.lost = message.BadSnapshot(snapshot.Name, message.Of(err))
		}
		thread.Resume(row.Version, integer, values)
		thread.read = min(row.Version, thread.Since-1)
	}
	return nil
}

// readSteps reads the next events of each thread.
func (f *Folder) readSteps(ctx context.Context, q db.Querier, group []*Thread, most int) ([][]foldStep, error) {
	orders := make([]string, len(group))
	above := make([]int64, len(group))
	until := make([]int64, len(group))
	openings := make([]int64, len(group))
	for place, thread := range group {
		orders[place] = thread.Order
		above[place] = thread.read
		until[place] = thread.Until
		openings[place] = thread.opening
	}
	rows, err := q.Query(ctx, nextSQL, scopesql.Args(f.scope, pgx.StrictNamedArgs{
		"keys": orders, "above": above, "until": until, "types": f.events.Types, "last_position": f.Last,
		"most": most, "openings": openings,
	}))
	if err != nil {
		return nil, fmt.Errorf("events of keys: %w", err)
	}
	defer rows.Close()
	steps := make([][]foldStep, len(group))
	var place int
	var scoped bool
	columns := append(append([]any{&place}, f.events.columns...), &scoped)
	for rows.Next() {
		if err := rows.Scan(columns...); err != nil {
			return nil, fmt.Errorf("events of keys: %w", err)
		}
		step := foldStep{Event: f.events.event, scoped: scoped, history: f.events.history}
		step.reason = f.events.reasonToRefuse(step.Event)
		step.OccurredAt = f.events.at.Time
		step.Payload = slices.Clone(jsonOf(f.events.payload))
		steps[place-1] = append(steps[place-1], step)
	}
	if err := rows.Err(); err != nil {
		return nil, fmt.Errorf("events of keys: %w", err)
	}
	return steps, nil
}

// applySteps passes one event of each thread at a time to the handler.
func (f *Folder) applySteps(ctx context.Context, group []*Thread, steps [][]foldStep) error {
	over := false
	for round := 0; !over; round++ {
		over = true
		var events []replay.Event
		var threads []*Thread
		var seen []foldStep
		for i, thread := range group {
			if round >= len(steps[i]) {
				continue
			}
			over = false
			step := steps[i][round]
			thread.read = step.Version
			if step.Version <= thread.opening {
				f.keepIfScoped(step, Event{Fate: Poison, Reason: message.InSnapshot(thread.opening), Unasked: true})
				continue
			}
			// An override may be at the version of an event that this handler does not take.
			thread.applyOverrides(f.events.Table, step.Version-1)
			thread.version = step.Version
			thread.decided = nil
			thread.inputs = mixDigest(thread.inputs, uint64(step.Position))
			thread.newest = eventArrival{step.Position, step.OccurredAt, step.history}
			if !thread.lost.IsZero() {
				step.reason = thread.lost
			}
			if !step.reason.IsZero() {
				thread.noteFailure(step)
				f.keepIfScoped(step, Event{Fate: Poison, Reason: step.reason, Unasked: true})
				continue
			}
			if thread.found {
				step.Before = f.events.Table.Object(thread.integer, thread.values)
			}
			events = append(events, step.Event)
			threads = append(threads, thread)
			seen = append(seen, step)
		}
		if len(events) == 0 {
			continue
		}
		results, err := Ask(ctx, f.events.Handler, events)
		if err != nil {
			return err
		}
		for i, r := range results {
			event := Event{Order: threads[i].Order, inputs: threads[i].inputs}
			event.setResult(r, f.events.Table, f.events.kinds)
			threads[i].applyResult(seen[i], &event)
			threads[i].applyOverrides(f.events.Table, seen[i].Version)
			if f.see != nil && threads[i].scoped && threads[i].isKnown() {
				f.see(threads[i].stateAsEvent(seen[i].Position))
			}
			f.keepIfScoped(seen[i], event)
		}
	}
	return nil
}

// keepIfScoped stores an event's result if the event is in scope.
func (f *Folder) keepIfScoped(step foldStep, event Event) {
	if step.scoped {
		event.Position = step.Position
		event.ID = step.ID
		event.Type = step.Type
		event.Order = step.OrderID
		event.Version = step.Version
		event.At = step.OccurredAt
		event.History = step.history
		f.scoped = append(f.scoped, event)
	}
}
