package past

import (
	"maps"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
)

// mostListed limits the lists of wrong and incomplete keys in a [Result].
const mostListed = 100

// Result is what a comparison found.
type Result struct {
	// At is the time of the comparison's snapshot.
	At time.Time
	// FirstPosition and LastPosition are the lowest and highest positions of the events in the scope.
	FirstPosition, LastPosition int64
	Poison                      int64
	// Counters has the events as a simulation counts them, without their effects. Types has them by type.
	Counters record.Counters
	Types    map[string]int64
	// RowCounts has each row in scope once, and RowsMet counts those that the table is known to have.
	RowCounts record.RowCounts
	RowsMet   int64
	// Days has the counts of each of the query's days. A query without days has one entry, for all of its scope.
	Days []Counts

	// Effects has the counts of each kind of effect.
	Effects map[string]*Effects
	// Wrong lists the state rows that differ from the result of their key's newest event, unless lag explains the
	// difference. It has at most [mostListed] entries, and WrongN is the full count.
	Wrong       []record.DiffRow
	WrongN      int64
	Incomplete  []Incomplete
	IncompleteN int64
	// Skipped lists rows that keep the values of an event that the handler skips. No replay can repair them, so they
	// are no [record.Fault].
	Skipped  []record.DiffRow
	SkippedN int64
	// Ahead lists the rows whose version no archived event has.
	Ahead []record.RowAhead

	// These lists are filled only if [Query.ListsKeys] is set. Rows has every row that differs. Lagging has every key
	// for which the live consumer is behind. Told has every effect that was sent with another value.
	Rows    []record.DiffRow
	Lagging []string
	Told    []ToldOtherwise

	// keys has each key for which a simulation would show more than that all is done.
	keys    map[string]bool
	digests digestBuilder
	// lacksTypes says that the compared code no longer takes a type of event that earlier code took.
	lacksTypes bool
}

// ToldOtherwise is an effect that was sent with other values than the expected ones.
type ToldOtherwise struct {
	Key, Effect string
	Members     []string
	// Kind is the one in the effect's key, and Version is that of its event.
	Kind    string
	Version int64
}

func (c *Comparer) newResult(q Query) Result {
	r := Result{
		Days: make([]Counts, max(len(q.Days), 1)), digests: c.newDigestBuilder(q), lacksTypes: len(q.LostTypes) > 0,
		Types: map[string]int64{}, keys: map[string]bool{},
	}
	for i, day := range q.Days {
		r.Days[i].digestedUpTo = day.DigestedUpTo
	}
	return r
}

// Effects counts the wanted effects of one kind by their state in the ledger.
type Effects struct {
	Wanted, Done, Uncertain, InFlight, Missing, Differs, Unknown, Refused int64
	Seeded, Discarded, Withdrawn, Superseded                              int64
}

// Incomplete names a key whose fold is incomplete, because some of the key's events are missing from the archive.
type Incomplete struct {
	OrderID string
	Reason  message.Message
}

func (r *Result) effectCounts(kind string) *Effects {
	e := r.Effects[kind]
	if e == nil {
		if r.Effects == nil {
			r.Effects = map[string]*Effects{}
		}
		e = &Effects{}
		r.Effects[kind] = e
	}
	return e
}

func (r *Result) add(more *Result) {
	r.Poison += more.Poison
	r.Counters.Add(more.Counters)
	r.RowCounts.Add(more.RowCounts)
	r.RowsMet += more.RowsMet
	maps.Copy(r.keys, more.keys)
	for name, events := range more.Types {
		r.Types[name] += events
	}
	for i := range more.Days {
		r.Days[i].add(&more.Days[i])
	}
	for kind, m := range more.Effects {
		e := r.effectCounts(kind)
		*e = Effects{
			e.Wanted + m.Wanted, e.Done + m.Done, e.Uncertain + m.Uncertain, e.InFlight + m.InFlight,
			e.Missing + m.Missing, e.Differs + m.Differs, e.Unknown + m.Unknown, e.Refused + m.Refused,
			e.Seeded + m.Seeded, e.Discarded + m.Discarded, e.Withdrawn + m.Withdrawn, e.Superseded + m.Superseded,
		}
	}
	r.Wrong = appendLimited(r.Wrong, more.Wrong...)
	r.WrongN += more.WrongN
	r.Incomplete = appendLimited(r.Incomplete, more.Incomplete...)
	r.IncompleteN += more.IncompleteN
	r.Skipped = appendLimited(r.Skipped, more.Skipped...)
	r.SkippedN += more.SkippedN
	r.Ahead = appendLimited(r.Ahead, more.Ahead...)
	r.Rows = append(r.Rows, more.Rows...)
	r.Lagging = append(r.Lagging, more.Lagging...)
	r.Told = append(r.Told, more.Told...)
	r.digests.add(more.digests)
}

// appendLimited appends to a list until it has [mostListed] elements.
func appendLimited[T any](list []T, more ...T) []T {
	return append(list, more[:min(len(more), mostListed-len(list))]...)
}
