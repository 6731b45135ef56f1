package setup

import (
	"slices"
	"time"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/schema/bilingual"
)

// sameMoment is how far two times of one event may differ, as those of an application and of its database do.
const sameMoment = 5 * time.Minute

// longestDelay is how long a row may be written after its event, as after an outage over a weekend.
const longestDelay = 3 * day

const day = 24 * time.Hour

// ofOccurrence matches the names which say that a time is the event's, where values cannot: it lies long before the row,
// and no key has several events.
var ofOccurrence = lazy.Regexp(`(?i)(occur|happen|ocorr)[^.]*$`)

// otherTime is a time in nearly all rows, compared with the one that the events got.
type otherTime struct {
	*place
	micros       []int64 // 0 where an event has none
	apart, after int     // events in which it is another moment, and a later one
	longBefore   int     // events in which it is earlier than a delay explains
	widest       time.Duration
}

func (x *trial) otherTimes() (all []otherTime) {
	for _, p := range x.places {
		if o, isTime := x.timeIn(p); isTime {
			all = append(all, o)
		}
	}
	return all
}

func (x *trial) timeIn(p *place) (o otherTime, isTime bool) {
	o = otherTime{place: p, micros: make([]int64, len(x.rows))}
	unread := 0
	for i, v := range p.values {
		own := time.UnixMicro(x.rows[i].micros)
		at, read := timeNear(v, own)
		if !read {
			if unread++; !nearlyAll(len(x.rows)-unread, len(x.rows)) {
				return o, false
			}
			continue
		}
		o.micros[i] = at.UnixMicro()
		distance := at.Sub(own)
		if distance.Abs() > sameMoment {
			o.apart, o.widest = o.apart+1, max(o.widest, distance.Abs())
		}
		if distance > sameMoment {
			o.after++
		} else if distance < -longestDelay {
			o.longBefore++
		}
	}
	return o, true
}

// timeNear reads a time. A number since 1970 is one only within a year of the event's, since it may be anything else.
func timeNear(text string, own time.Time) (at time.Time, read bool) {
	if dayInFront().MatchString(text) {
		instant, fault := value.ParseInstant([]byte(text), time.UTC)
		return time.UnixMicro(instant.Micros), fault == nil
	}
	for _, unit := range []int64{value.UnitSeconds, value.UnitMillis, value.UnitMicros} {
		instant, fault := value.InstantOf([]byte(text), unit)
		if at = time.UnixMicro(instant.Micros); fault == nil && at.Sub(own).Abs() < 366*day {
			return at, true
		}
	}
	return at, false
}

// testTime compares the row's own times with those in its JSON. A payload often has the time of its order instead.
func (x *trial) testTime() {
	taken, times := x.place(x.Column("ocorrido_em").From), x.otherTimes()
	fromJSON := taken != nil && taken.nested
	var remedies []Remedy
	for _, o := range times {
		if o.nested == fromJSON {
			continue
		}
		agrees := nearlyAll(len(x.rows)-o.apart, len(x.rows))
		if agrees && fromJSON {
			x.Evidence = append(x.Evidence, bilingual.Errorf("the time agrees with the row's own %s",
				"o horário confere com o %s da própria linha", o.path))
			return
		}
		couldBeMeant := fromJSON || x.tellsOccurrence(o)
		if !agrees && couldBeMeant {
			remedies = append(remedies, Remedy{"--column", "time=" + o.path, bilingual.Errorf(
				"it differs in %d of %d rows, by up to %.1f hours", "difere em %d de %d linhas, em até %.1f horas",
				o.apart, len(x.rows), o.widest.Hours())})
		}
	}
	switch {
	case remedies == nil:
	case fromJSON:
		x.doubt(OfTime, bilingual.Errorf(
			"the events get their time from %s, and the row's own disagrees; a check reads the events of a day by that time",
			"os eventos recebem o horário de %s, e o da própria linha diverge; uma verificação lê os eventos de um dia por ele",
			taken.path), remedies)
	default:
		x.doubt(OfTime, bilingual.New(
			"the events get the row's own time, and one in its JSON disagrees; a check reads the events of a day by that time",
			"os eventos recebem o horário da própria linha, e um no JSON dela diverge; uma verificação lê os eventos de um dia por ele",
		), remedies)
	}
}

// tellsOccurrence reports whether a member behaves like an event's time. The time of an order is the same in all its
// events, a due date lies ahead, and a birthday long ago.
func (x *trial) tellsOccurrence(o otherTime) bool {
	pairs, rises, stays := 0, 0, 0
	for _, g := range x.byKey.groups {
		for at := 1; at < len(g); at++ {
			earlier, later := o.micros[g[at-1]], o.micros[g[at]]
			rowsAreApart := x.rows[g[at]].micros-x.rows[g[at-1]].micros > time.Second.Microseconds()
			if earlier == 0 || later == 0 {
				continue
			}
			if pairs++; later > earlier {
				rises++
			} else if later == earlier && rowsAreApart {
				stays++
			}
		}
	}
	events := len(x.rows)
	belongsToThing := stays*2 > pairs
	if belongsToThing || !o.hasHours() || !nearlyAll(events-o.after, events) {
		return false
	}
	risesWithEachEvent := rises > 0 && nearlyAll(rises, pairs)
	return nearlyAll(events-o.longBefore, events) || risesWithEachEvent || ofOccurrence().MatchString(o.path)
}

// hasHours reports whether the time of day varies, as that of a date does not, however it is written.
func (o otherTime) hasHours() bool {
	known := slices.DeleteFunc(slices.Clone(o.micros), func(micros int64) bool { return micros == 0 })
	return slices.ContainsFunc(known, func(micros int64) bool { return (micros-known[0])%day.Microseconds() != 0 })
}
