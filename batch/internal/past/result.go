package past

import (
	"time"

	"reprise.dev/reprise/batch/change"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
)

// listed is how many keys a list of a result has.
const listed = 100

// Result is what a comparison found.
type Result struct {
	At                          time.Time // of its snapshot
	FirstPosition, LastPosition int64     // of the events in scope
	Events, Poison              int64
	Compared                    int64 // the events for which the handler gave a result

	// Values are the results that both sides have, with other values. Presence are those that only one side has.
	Values, Presence change.Tally
	Omitted          change.Omitted
	Unsettled        int64 // of the effects that differ, those that wait for a call or for a reviewer
	States           int64 // keys that were looked up

	Effects     map[string]*Effects // by kind
	Wrong       []replay.DiffRow    // keys whose state contradicts their newest event, lag included
	WrongN      int64
	Incomplete  []Incomplete
	IncompleteN int64

	prints prints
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
	r.Events += more.Events
	r.Poison += more.Poison
	r.Compared += more.Compared
	r.Unsettled += more.Unsettled
	r.States += more.States
	r.Values.Add(more.Values)
	r.Presence.Add(more.Presence)
	r.Omitted.Add(more.Omitted)
	for kind, m := range more.Effects {
		e := r.effects(kind)
		*e = Effects{
			e.Wanted + m.Wanted, e.Done + m.Done, e.Uncertain + m.Uncertain, e.InFlight + m.InFlight,
			e.Missing + m.Missing, e.Differs + m.Differs, e.Unknown + m.Unknown, e.Refused + m.Refused,
		}
	}
	r.Wrong, r.WrongN = firstOf(r.Wrong, more.Wrong...), r.WrongN+more.WrongN
	r.Incomplete, r.IncompleteN = firstOf(r.Incomplete, more.Incomplete...), r.IncompleteN+more.IncompleteN
	r.prints.add(more.prints)
}

// firstOf appends to a list up to its limit.
func firstOf[T any](list []T, more ...T) []T {
	return append(list, more[:min(len(more), listed-len(list))]...)
}
