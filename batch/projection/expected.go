package projection

import (
	"context"
	"math/bits"
	"slices"

	"github.com/cespare/xxhash/v2"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/accepted"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/state"
)

// decided says what the decisions of people changed in an event's results.
type decided struct {
	own    *encodedState // the handler's state; nil if it is the expected one
	byHand bool          // an override of this very key has changed the state

	effectsDone bool
	effects     map[effectName]Expectation
}

// encodedState is a state in the form of [state.Table.Encode].
type encodedState struct {
	integer int64
	values  string
	absent  bool // the key has no row
}

// OwnState returns the state that the handler gave, whatever was decided about it.
func (p *Event) OwnState() (integer int64, values string, deletes bool) {
	if p.decided == nil || p.decided.own == nil {
		return p.Value, p.Values, p.Delete
	}
	return p.decided.own.integer, p.decided.own.values, p.decided.own.absent
}

// StateDecided reports whether a decision has changed the handler's state, and whether that was an override of the key.
func (p *Event) StateDecided() (is, byHand bool) {
	if p.decided == nil {
		return false, false
	}
	return p.decided.own != nil, p.decided.byHand
}

// with returns a state with the values of an override.
func (s encodedState) with(table *state.Table, o accepted.Override) (_ encodedState, err error) {
	switch {
	case string(o.Values) == "null":
		return encodedState{absent: true}, nil
	case !s.absent:
		s.integer, s.values, err = table.Overlay(s.integer, s.values, o.Values)
	case o.ByHand:
		// An override of some columns cannot make a whole row, and then the handler's deletion holds.
		if integer, values, partial := table.FromStored(o.Values); partial == nil {
			s = encodedState{integer: integer, values: values}
		}
	}
	return s, err
}

// note records that an override has turned one state into another.
func (d *decided) note(before, after encodedState, o accepted.Override) *decided {
	if before == after {
		return d
	}
	if d == nil {
		d = &decided{own: &before}
	}
	d.byHand = d.byHand || o.ByHand
	return d
}

// expectStates lays the decided values over the states of a handler that does not fold. An override stands until the
// key's next event.
func (p *Reader) expectStates(ctx context.Context, q db.Querier, chunk []Event) error {
	if len(chunk) == 0 {
		return nil
	}
	decisions, err := p.Accepted.Read(ctx, q, p.Handler.Name(), p.Table, func() []string { return keysOf(chunk) })
	if err != nil || len(decisions.Overrides) == 0 {
		return err
	}
	for i := range chunk {
		e := &chunk[i]
		e.override(p.Table, decisions.Overrides[e.Order], e.Version)
	}
	return nil
}

// Raise gives states of a handler that does not fold a later version each, with the values that people have decided up
// to that version. The events in between must give no state.
func (p *Reader) Raise(ctx context.Context, q db.Querier, versions map[*Event]int64) error {
	if len(versions) == 0 {
		return nil
	}
	decisions, err := p.Accepted.Read(ctx, q, p.Handler.Name(), p.Table, func() (keys []string) {
		for e := range versions {
			keys = append(keys, e.Order)
		}
		return keys
	})
	for e, version := range versions {
		firstUndecided := e.Version + 1
		e.Version = version
		e.override(p.Table, decisions.Overrides[e.Order], firstUndecided)
	}
	return err
}

// override lays the values that were decided from one version up to the event's own over its state.
func (p *Event) override(table *state.Table, overrides []accepted.Override, from int64) {
	for _, o := range overrides {
		if !p.Leads() || o.Version < from || o.Version > p.Version || o.KeepsNoColumn() {
			continue
		}
		before := encodedState{p.Value, p.Values, p.Delete}
		after, err := before.with(table, o)
		if err != nil {
			p.Fate, p.Reason, p.Effects = Poison, message.DecidedMisfit(message.Of(err)), nil
			continue
		}
		p.Value, p.Values, p.Delete = after.integer, after.values, after.absent
		p.decided = p.decided.note(before, after, o)
	}
}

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
	for _, t := range group {
		t.overrides = decisions.Overrides[t.Order]
		if continuesFromRow := t.version > t.opening; continuesFromRow {
			// The row has the decided values, or a later edit that only a person may take back.
			isInRow := func(o accepted.Override) bool { return o.Version <= t.version }
			t.overrides = slices.DeleteFunc(t.overrides, isInRow)
		}
	}
	return err
}

// override gives a thread the decided values of the versions up to one, from which it then goes on. The values of an
// earlier version than its own are part of its state already.
func (t *Thread) override(table *state.Table, upTo int64) {
	passed := slices.IndexFunc(t.overrides, func(o accepted.Override) bool { return o.Version > upTo })
	if passed < 0 {
		passed = len(t.overrides)
	}
	for _, o := range t.overrides[:passed] {
		if o.Version < t.version || !t.lost.IsZero() || o.KeepsNoColumn() {
			continue
		}
		before := encodedState{t.integer, t.values, !t.found}
		after, err := before.with(table, o)
		if err != nil {
			t.lost = message.DecidedMisfit(message.Of(err))
			t.incomplete = true
			continue
		}
		t.integer, t.values, t.found = after.integer, after.values, !after.absent
		t.deleted = after.absent && (t.deleted || !before.absent)
		t.written = t.version
		t.decided = t.decided.note(before, after, o)
		t.inputs = mix(t.inputs, xxhash.Sum64(o.Values))
	}
	t.overrides = t.overrides[passed:]
}

// mix adds a number to a digest, so that the order counts. Digests are stored, so it never changes.
func mix(digest, number uint64) uint64 {
	const odd = 0x9e3779b97f4a7c15
	return (bits.RotateLeft64(digest, 27) ^ number + 1) * odd
}
