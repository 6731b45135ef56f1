package past

import (
	"cmp"
	"encoding/binary"
	"slices"
	"sort"
	"time"

	"github.com/cespare/xxhash/v2"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/change"
	"reprise.dev/reprise/batch/internal/accepted"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/state"
	"reprise.dev/reprise/ledger/canonical"
)

// Digest is a hash of a handler's results for a set of events, before any accepted values are applied. Old code cannot
// be run again, but its digests can be kept: two versions agree on a set of events if their digests are equal.
//
// A digest is a sum of hashes, which may wrap, so the sequence of the events does not matter. Digests are stored, so
// the way in which they are computed must never change.
type Digest struct {
	Events int64
	// Values covers all states and effects with their values.
	Values int64
	// Shape covers only which states and effects there are.
	Shape int64

	// Inputs covers what else the results of a fold depend on, such as earlier events. Digests of earlier releases lack
	// it.
	Inputs *int64
	// Members has a digest for each member. It is nil if they were not asked for, or are too many.
	Members map[MemberID]int64
}

// MemberID is the hash of a kind of effect and the name of a member. Names are not stored, because a content may use
// personal data as names.
type MemberID uint64

// IDOf returns the id of a member. The kind is empty for a column of the state.
func IDOf(kind, name string) MemberID {
	return MemberID(3*xxhash.Sum64String(kind) + xxhash.Sum64String(name))
}

// poisonMember is the name of a pseudo-member whose digest covers the poison events.
const poisonMember = "!"

// mostMembers limits the size of a stored digest.
const mostMembers = 256

func (d *Digest) add(more *digestSum) {
	d.Events += more.events
	d.Values += more.values
	d.Shape += more.shape
	*d.Inputs += more.inputs
	if more.tooMany {
		d.Members = nil
	}
	for id, sum := range more.members {
		if d.Members != nil {
			d.Members[id] += sum
		}
	}
}

// Probe asks for the digest of a set of events: those of a time window, up to a position.
type Probe struct {
	From, To time.Time
	UpTo     int64
}

// Digest returns the digest of a time window up to a position. The query must have asked for it in [Query.Probes].
func (r *Result) Digest(p Probe) Digest {
	sum := Digest{Inputs: new(int64)}
	if r.digests.byMember {
		sum.Members = map[MemberID]int64{}
	}
	for _, w := range r.digests.windows {
		for i, cut := range w.positions {
			if w.from.Equal(p.From) && w.to.Equal(p.To) && cut <= p.UpTo {
				sum.add(&w.sums[i])
			}
		}
	}
	if len(sum.Members) > mostMembers {
		sum.Members = nil
	}
	return sum
}

// digestBuilder computes all the digests that a query asks for, in one reading of the events.
type digestBuilder struct {
	// The windows are sorted by their ends.
	windows  []digestWindow
	byMember bool
	table    *state.Table
	rules    map[string]replay.Rule
}

// digestWindow computes several digests of one time window, each up to another position. It keeps a partial digest for
// the events between each two of those positions, so that no event is hashed twice.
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
			sum := &d.windows[i].sums[j]
			sum.events += other.events
			sum.values += other.values
			sum.shape += other.shape
			sum.inputs += other.inputs
			sum.tooMany = sum.tooMany || other.tooMany
			for id, value := range other.members {
				sum.addTo(id, value)
			}
		}
	}
}

// addToWindows adds an event's results to the windows that hold it. Windows overlap only after a change of the time
// zone.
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
	// add adds one state or effect, and returns a hash that identifies it without its values.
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
		kind := replay.StoredKind(d.rules, effect.Kind)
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

// addMembers adds the members of an object under the names that [accepted.OfContents] gives them.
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
