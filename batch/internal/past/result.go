package past

import (
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
)

// listed is how many keys a list of a result has.
const listed = 100

// Result is what a comparison found.
type Result struct {
	At                          time.Time // of its snapshot
	FirstPosition, LastPosition int64     // of the events in scope
	Poison                      int64
	States                      int64 // keys that were looked up

	// Days has the counts of each of the query's days. A query without days has one entry, for all of its scope.
	Days []Counts

	Effects     map[string]*Effects // by kind
	Wrong       []replay.DiffRow    // keys whose state contradicts their newest event, unless that is lag
	WrongN      int64
	Incomplete  []Incomplete
	IncompleteN int64

	// For a query with ListsKeys: all rows that differ, the keys that are lag, and the effects with other values.
	Rows    []replay.DiffRow
	Lagging []string
	Told    []ToldOtherwise

	digests    digester
	lacksTypes bool // the code has lost a type of event
}

// ToldOtherwise is an effect that was sent with other values than the expected ones.
type ToldOtherwise struct {
	Key, Effect string
	Members     []string
}

func (c *Comparer) newResult(q Query) Result {
	r := Result{Days: make([]Counts, max(len(q.Days), 1)), digests: c.newDigester(q), lacksTypes: len(q.LostTypes) > 0}
	for i, day := range q.Days {
		r.Days[i].digestedUpTo = day.DigestedUpTo
	}
	return r
}

// Effects says where the wanted effects of a kind stand in the ledger.
type Effects struct {
	Wanted, Done, Uncertain, InFlight, Missing, Differs, Unknown, Refused int64
}

// Incomplete is a key of a fold whose history the archive lacks.
type Incomplete struct {
	OrderID string
	Reason  message.Message
}

func (r *Result) effects(kind string) *Effects {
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
	r.States += more.States
	for i := range more.Days {
		r.Days[i].add(&more.Days[i])
	}
	for kind, m := range more.Effects {
		e := r.effects(kind)
		*e = Effects{
			e.Wanted + m.Wanted, e.Done + m.Done, e.Uncertain + m.Uncertain, e.InFlight + m.InFlight,
			e.Missing + m.Missing, e.Differs + m.Differs, e.Unknown + m.Unknown, e.Refused + m.Refused,
		}
	}
	r.Wrong, r.WrongN = firstOf(r.Wrong, more.Wrong...), r.WrongN+more.WrongN
	r.Incomplete, r.IncompleteN = firstOf(r.Incomplete, more.Incomplete...), r.IncompleteN+more.IncompleteN
	r.Rows = append(r.Rows, more.Rows...)
	r.Lagging = append(r.Lagging, more.Lagging...)
	r.Told = append(r.Told, more.Told...)
	r.digests.add(more.digests)
}

// firstOf appends to a list up to its limit.
func firstOf[T any](list []T, more ...T) []T {
	return append(list, more[:min(len(more), listed-len(list))]...)
}
