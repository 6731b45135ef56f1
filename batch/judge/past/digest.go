package past

import (
	"cmp"
	"encoding/binary"
	"slices"
	"sort"
	"time"

	"github.com/cespare/xxhash/v2"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/handler/accepted"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/ledger/canonical"
)

// Digest is a hash of a handler's results for a set of events. It lets new code be compared with old code that can no
// longer be run: the two agree on those events if their digests are equal.
//
// After a change is accepted, a comparison replaces some of the handler's values with the old ones. The digest is
// computed before that replacement, from what the handler itself returned.
//
// A digest is a sum of hashes, so the sequence of the events does not matter. The sum may wrap around. Digests are
// stored, so the way in which they are computed must never change.
type Digest struct {
	Events int64
	// Values is a hash of all states and effects, including their values.
	Values int64
	// Shape is a hash of which states and effects exist, ignoring their values.
	Shape int64

	// Inputs is a hash of the other data that a fold's results depend on: each key's earlier events, snapshot and
	// overrides. It is nil if the digest was stored without this hash.
	Inputs *int64
	// Members has a digest for each member. It is nil if [Query.ByMember] was not set, or if the number of members
	// exceeds [mostMembers].
	Members map[MemberID]int64
}

// MemberID identifies a member by a hash of its name and of its effect's kind. The name itself is not stored, because
// the JSON keys of an effect's content may be personal data.
type MemberID uint64

// IDOf returns the id of a member. The kind is empty for a column of the state.
func IDOf(kind, name string) MemberID {
	return MemberID(3*xxhash.Sum64String(kind) + xxhash.Sum64String(name))
}

// poisonMember is the name of a pseudo-member. Its digest is a hash of which events are poison events.
const poisonMember = "!"

// mostMembers limits the size of a stored digest.
const mostMembers = 256

// Probe asks for the digest of a set of events: those of a time window, up to a position.
type Probe struct {
	From, To time.Time
	UpTo     int64
}

// Digest returns the digest of a time window up to a position. The query must have asked for it in [Query.Probes].
func (r *Result) Digest(p Probe) Digest {
	sum := digestSum{members: map[MemberID]int64{}}
	for _, w := range r.digests.windows {
		for i, cut := range w.positions {
			if w.from.Equal(p.From) && w.to.Equal(p.To) && cut <= p.UpTo {
				sum.add(w.sums[i])
			}
		}
	}
	if sum.tooMany || !r.digests.byMember {
		sum.members = nil
	}
	return Digest{Events: sum.events, Values: sum.values, Shape: sum.shape, Inputs: &sum.inputs, Members: sum.members}
}

// digestBuilder computes all the digests that a [Query] asks for. It needs to see each event only once.
type digestBuilder struct {
	// The windows are sorted by their ends.
	windows  []digestWindow
	byMember bool
	table    *state.Table
	rules    map[string]record.Rule
}

// digestWindow computes several digests of one time window. Each digest ends at a different position. The digests share
// partial sums, so that each event is hashed only once.
//
// For example, take the positions 100 and 250. One sum covers the events up to 100, and another covers 101 to 250. The
// digest for 250 adds both sums.
type digestWindow struct {
	from, to  time.Time
	positions []int64
	sums      []digestSum
}

type digestSum struct {
	events, values, shape, inputs int64
	members                       map[MemberID]int64
	tooMany                       bool
}

func (c *Comparer) newDigestBuilder(q Query) digestBuilder {
	d := digestBuilder{byMember: q.ByMember, table: c.Table, rules: c.Rules}
	sorted := slices.SortedFunc(slices.Values(q.Probes), func(a, b Probe) int {
		return cmp.Or(a.To.Compare(b.To), a.From.Compare(b.From), cmp.Compare(a.UpTo, b.UpTo))
	})
	for _, p := range sorted {
		n := len(d.windows)
		if n == 0 || !d.windows[n-1].from.Equal(p.From) || !d.windows[n-1].to.Equal(p.To) {
			d.windows = append(d.windows, digestWindow{from: p.From, to: p.To})
		}
		w := &d.windows[len(d.windows)-1]
		w.positions = append(w.positions, p.UpTo)
		w.sums = append(w.sums, digestSum{})
	}
	return d
}

func (d digestBuilder) add(more digestBuilder) {
	for i, w := range more.windows {
		for j, other := range w.sums {
			d.windows[i].sums[j].add(other)
		}
	}
}

func (s *digestSum) add(more digestSum) {
	s.events += more.events
	s.values += more.values
	s.shape += more.shape
	s.inputs += more.inputs
	s.tooMany = s.tooMany || more.tooMany
	for id, value := range more.members {
		s.addTo(id, value)
	}
}

// addToWindows adds an event's results to the digest of each window that contains the event's time. The windows are
// days, so normally only one contains it. After a change of the time zone, the days of digests that were stored earlier
// overlap the new days, and an event can be in several windows.
func (d digestBuilder) addToWindows(event *projection.Event) {
	const longestDay = 26 * time.Hour
	i := sort.Search(len(d.windows), func(i int) bool { return d.windows[i].to.After(event.At) })
	for ; i < len(d.windows) && d.windows[i].to.Sub(event.At) <= longestDay; i++ {
		w := &d.windows[i]
		at, _ := slices.BinarySearch(w.positions, event.Position)
		if at < len(w.positions) && !event.At.Before(w.from) {
			d.addEvent(&w.sums[at], event)
		}
	}
}

func (d digestBuilder) addEvent(sum *digestSum, e *projection.Event) {
	var room [256]byte
	sum.events++
	sum.inputs += int64(e.Inputs())
	event := binary.BigEndian.AppendUint64(room[:0], uint64(e.Position))
	// add hashes one state or effect into the sum. It returns the shape, a hash that identifies the state or effect
	// regardless of its values.
	add := func(kind string, result, value []byte) uint64 {
		shape := xxhash.Sum64(result)
		whole := xxhash.Sum64(append(append(result, 0), value...))
		sum.shape += int64(shape)
		sum.values += int64(whole)
		if d.byMember {
			sum.addTo(IDOf(kind, change.Whole), int64(shape))
			sum.addTo(IDOf(kind, change.Any), int64(whole))
		}
		return shape
	}
	integer, values, deletes := e.OwnState()
	switch {
	case e.Fate == projection.Poison:
		shape := add("", append(event, 'p'), nil)
		if d.byMember {
			sum.addTo(IDOf("", poisonMember), int64(shape))
		}
		return
	case deletes:
		add("", append(event, 'd'), nil)
	case e.Leads():
		var value [64]byte
		result := add("", append(event, 's'), append(binary.BigEndian.AppendUint64(value[:0], uint64(integer)), values...))
		if d.byMember {
			sum.addColumns(d.table, result, integer, values)
		}
	}
	for _, effect := range e.Effects {
		content, err := canonical.JSON(effect.Content)
		if err != nil {
			content = effect.Content
		}
		kind := record.StoredKind(d.rules, effect.Kind)
		result := add(kind, append(append(append(append(event, 'e'), kind...), '~'), effect.Part...), content)
		if d.byMember {
			sum.addMembers(kind, "", result, gjson.ParseBytes(content))
		}
	}
}

func (s *digestSum) addColumns(table *state.Table, result uint64, integer int64, values string) {
	if table.Integer() {
		s.addValue(IDOf("", table.Columns[0].Name), result, uint64(integer))
		return
	}
	column := 0
	gjson.Parse(values).ForEach(func(_, value gjson.Result) bool {
		s.addValue(IDOf("", table.Columns[column].Name), result, xxhash.Sum64String(value.Raw))
		column++
		return true
	})
}

// addMembers adds each member of a JSON object, including nested ones, to that member's digest. Members are named by
// dotted paths, as in the differences that [accepted.OfContents] returns.
func (s *digestSum) addMembers(kind, outer string, result uint64, object gjson.Result) {
	if !object.IsObject() {
		return
	}
	object.ForEach(func(key, value gjson.Result) bool {
		name := accepted.PathOf(outer, key.Str)
		s.addValue(IDOf(kind, name), result, xxhash.Sum64String(value.Raw))
		s.addMembers(kind, name, result, value)
		return true
	})
}

// addValue hashes a value together with the identity of its row or effect, so that the sum changes if two results swap
// their values.
func (s *digestSum) addValue(id MemberID, result, value uint64) {
	var both [16]byte
	binary.BigEndian.PutUint64(both[:8], result)
	binary.BigEndian.PutUint64(both[8:], value)
	s.addTo(id, int64(xxhash.Sum64(both[:])))
}

func (s *digestSum) addTo(id MemberID, value int64) {
	if s.tooMany {
		return
	}
	if s.members == nil {
		s.members = map[MemberID]int64{}
	}
	s.members[id] += value
	s.tooMany = len(s.members) > mostMembers
}
