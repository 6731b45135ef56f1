package setup

import (
	"regexp"
	"slices"
	"time"

	"reprise.dev/reprise/batch/importer/value"
	"reprise.dev/reprise/schema/bilingual"
)

// sameMoment is how far two times of one event may differ, as those of an application and of its database do.
const sameMoment = 5 * time.Minute

// ofOccurrence matches the names which say that a time is the event's, where no key has several events to show it.
var ofOccurrence = regexp.MustCompile(`(?i)(occur|happen|ocorr)[^.]*$`)

// otherTime is a time in nearly all rows, compared with the one that the events got.
type otherTime struct {
	*place
	micros       []int64
	apart, after int // events in which it is another moment, and a later one
	widest       time.Duration
}

func (x *trial) otherTimes() (all []otherTime) {
	for _, p := range x.places {
		if !p.timed() {
			continue
		}
		o, read := otherTime{place: p, micros: make([]int64, len(x.rows))}, 0
		for i, v := range p.values {
			at, fault := value.ParseInstant([]byte(v), time.UTC)
			if fault != nil {
				continue
			}
			o.micros[i], read = at.Micros, read+1
			distance := time.UnixMicro(at.Micros).Sub(time.UnixMicro(x.rows[i].micros))
			if distance.Abs() > sameMoment {
				o.apart, o.widest = o.apart+1, max(o.widest, distance.Abs())
			}
			if distance > sameMoment {
				o.after++
			}
		}
		if nearlyAll(read, len(x.rows)) {
			all = append(all, o)
		}
	}
	return all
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
// events, and a due date lies ahead.
func (x *trial) tellsOccurrence(o otherTime) bool {
	rises := 0
	for _, g := range x.byKey.groups {
		for at := 1; at < len(g); at++ {
			if o.micros[g[at]] > o.micros[g[at-1]] {
				rises++
			}
		}
	}
	risesWithEachEvent := rises > 0 && nearlyAll(rises, x.byKey.size-len(x.byKey.groups))
	hasHours := slices.ContainsFunc(o.values, func(v string) bool { return len(v) > len(time.DateOnly) })
	return o.after == 0 && hasHours && (risesWithEachEvent || ofOccurrence.MatchString(o.path))
}
