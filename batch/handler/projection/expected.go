package projection

import (
	"context"
	"math/bits"
	"slices"

	"github.com/cespare/xxhash/v2"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/accepted"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/message"
)

// decidedResults says what the decisions of people changed in an event's results.
type decidedResults struct {
	// own is the handler's state. It is nil if that is the expected one.
	own *encodedState
	// byHand says that an override of this very key has changed the state.
	byHand bool

	effectsDone bool
	effects     map[effectName]Expectation
}

// encodedState is a state in the form of [state.Table.Encode].
type encodedState struct {
	integer int64
	values  string
	// absent says that the key has no row.
	absent bool
}

// OwnState returns the state that the handler gave, whatever was decided about it.
func (e *Event) OwnState() (integer int64, values string, deletes bool) {
	if e.decided == nil || e.decided.own == nil {
		return e.Value, e.Values, e.Delete
	}
	return e.decided.own.integer, e.decided.own.values, e.decided.own.absent
}

// StateDecided reports whether a decision has changed the handler's state, and whether that was an override of the key.
func (e *Event) StateDecided() (is, byHand bool) {
	if e.decided == nil {
		return false, false
	}
	return e.decided.own != nil, e.decided.byHand
}

// withOverride returns a state with the values of an override.
func (s encodedState) withOverride(table *state.Table, override accepted.Override) (_ encodedState, err error) {
	switch {
	case string(override.Values) == "null":
		return encodedState{absent: true}, nil
	case !s.absent:
		s.integer, s.values, err = table.Overlay(s.integer, s.values, override.Values)
	case override.ByHand:
		// An override of some columns cannot make a whole row, and then the handler's deletion holds.
		if integer, values, partial := table.FromStored(override.Values); partial == nil {
			s = encodedState{integer: integer, values: values}
		}
	}
	return s, err
}

// noteOverride records that an override has turned one state into another.
func (d *decidedResults) noteOverride(before, after encodedState, override accepted.Override) *decidedResults {
	if before == after {
		return d
	}
	if d == nil {
		d = &decidedResults{own: &before}
	}
	d.byHand = d.byHand || override.ByHand
	return d
}

// expectStates lays the decided values over the states of a handler that does not fold. An override stands until the
// key's next event.
func (r *Reader) expectStates(ctx context.Context, q db.Querier, chunk []Event) error {
	if len(chunk) == 0 {
		return nil
	}
	decisions, err := r.Accepted.Read(ctx, q, r.Handler.Name(), r.Table, func() []string { return keysOf(chunk) })
	if err != nil || len(decisions.Overrides) == 0 {
		return err
	}
	for i := range chunk {
		e := &chunk[i]
		e.applyOverrides(r.Table, decisions.Overrides[e.Order], e.Version)
	}
	return nil
}

// Raise gives states a later version each, with the values that people have decided up to that version. The events in
// between must give no state.
func (r *Reader) Raise(ctx context.Context, q db.Querier, versions map[*Event]int64) error {
	if len(versions) == 0 {
		return nil
	}
	decisions, err := r.Accepted.Read(ctx, q, r.Handler.Name(), r.Table, func() (keys []string) {
		for e := range versions {
			keys = append(keys, e.Order)
		}
		return keys
	})
	for event, version := range versions {
		firstUndecided := event.Version + 1
		event.statelessVersions += version - event.Version
		event.Version = version
		event.applyOverrides(r.Table, decisions.Overrides[event.Order], firstUndecided)
	}
	return err
}

// applyOverrides lays the values that were decided from one version up to the event's own over its state.
func (e *Event) applyOverrides(table *state.Table, overrides []accepted.Override, from int64) {
	for _, override := range overrides {
		if !e.Leads() || override.Version < from || override.Version > e.Version || override.KeepsNoColumn() {
			continue
		}
		before := encodedState{e.Value, e.Values, e.Delete}
		after, err := before.withOverride(table, override)
		if err != nil {
			e.Fate = Poison
			e.Reason = message.DecidedMisfit(message.Of(err))
			e.Effects = nil
			continue
		}
		e.Value = after.integer
		e.Values = after.values
		e.Delete = after.absent
		e.decided = e.decided.noteOverride(before, after, override)
	}
}

// keysOf returns the key of each event that has a result. A key may occur several times.
func keysOf(chunk []Event) []string {
	keys := make([]string, 0, len(chunk))
	for i := range chunk {
		if e := &chunk[i]; e.Fate != Passed && e.Fate != Poison {
			keys = append(keys, e.Order)
		}
	}
	return keys
}

// readOverrides gives each thread the overrides of its key.
func (f *Folder) readOverrides(ctx context.Context, q db.Querier, group []*Thread) error {
	decisions, err := f.events.Accepted.Read(ctx, q, f.events.Handler.Name(), f.events.Table, func() []string {
		keys := make([]string, len(group))
		for i, t := range group {
			keys[i] = t.Order
		}
		return keys
	})
	for _, thread := range group {
		thread.overrides = decisions.Overrides[thread.Order]
		if continuesFromRow := thread.version > thread.opening; continuesFromRow {
			// The row has the decided values, or a later edit that only a person may take back.
			isInRow := func(o accepted.Override) bool { return o.Version <= thread.version }
			thread.overrides = slices.DeleteFunc(thread.overrides, isInRow)
		}
	}
	return err
}

// applyOverrides gives a thread the decided values of the versions up to one, from which it then goes on. The values of
// an earlier version than its own are part of its state already.
func (t *Thread) applyOverrides(table *state.Table, upTo int64) {
	passed := slices.IndexFunc(t.overrides, func(o accepted.Override) bool { return o.Version > upTo })
	if passed < 0 {
		passed = len(t.overrides)
	}
	for _, override := range t.overrides[:passed] {
		if override.Version < t.version || !t.lost.IsZero() || override.KeepsNoColumn() {
			continue
		}
		before := encodedState{t.integer, t.values, !t.found}
		after, err := before.withOverride(table, override)
		if err != nil {
			t.lost = message.DecidedMisfit(message.Of(err))
			t.incomplete = true
			continue
		}
		t.integer = after.integer
		t.values = after.values
		t.found = !after.absent
		t.deleted = after.absent && (t.deleted || !before.absent)
		t.written = t.version
		t.decided = t.decided.noteOverride(before, after, override)
		t.inputs = mixDigest(t.inputs, xxhash.Sum64(override.Values))
	}
	t.overrides = t.overrides[passed:]
}

// mixDigest adds a number to a digest, so that the order counts. Digests are stored, so it never changes.
func mixDigest(digest, number uint64) uint64 {
	const odd = 0x9e3779b97f4a7c15
	return (bits.RotateLeft64(digest, 27) ^ number + 1) * odd
}
